/** Finds out from a server's log whether it could load its TLS files. */
import { linesOf, ofLastProcess } from "./log-lines.ts";

/** Open vSwitch 3.7.2 and 4.0.1 name other OpenSSL functions than earlier versions, and also check the pair. */
export const LOAD_ERROR: RegExp =
  /\|stream_ssl\|ERR\|((?:SSL_(?:CTX_)?(?:use_PrivateKey|use_certificate|check_private_key|load_verify)\w{0,20}:|failed to load client certificates from) [ -~]{1,400})/;

/** Returns the error with which the current process rejected its key or a certificate. Such a server keeps running without TLS. */
export function keyErrorOf(logText = ""): string | undefined {
  const line = ofLastProcess(linesOf(logText)).findLast(({ text, isQuoted }) => !isQuoted && LOAD_ERROR.test(text));
  return LOAD_ERROR.exec(line?.text ?? "")?.[1];
}
