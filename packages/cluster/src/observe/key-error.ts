/** Finds out from a server's log whether it could load its TLS files. */
import { linesOf, ofLastProcess } from "./log-lines.ts";

const LOAD_ERROR = /\|stream_ssl\|ERR\|(SSL_(?:use_PrivateKey|use_certificate|CTX_load_verify)\w{0,20}: [ -~]{1,200})/;

/** Returns the error with which the current process rejected its key or a certificate. Such a server keeps running without TLS. */
export function keyErrorOf(logText = ""): string | undefined {
  const line = ofLastProcess(linesOf(logText)).findLast(({ text, isQuoted }) => !isQuoted && LOAD_ERROR.test(text));
  return LOAD_ERROR.exec(line?.text ?? "")?.[1];
}
