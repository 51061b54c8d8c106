/** Reads the host's certificate authorities. Official builds of Node.js, and so the single executable, trust only their own. */
import { readFile, stat } from "node:fs/promises";

/** The bundles of Debian and Alpine, RHEL, SUSE, and macOS and the BSDs. */
const BUNDLES: readonly string[] = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/ssl/cert.pem",
];
const BUNDLE_BYTES_MAX = 8 * 2 ** 20;

/** The PEM files to trust if the authorities of Node.js do not know a certificate. */
export type HostTrust = {
  /** Replaces the distribution's bundle. It is the value of `SSL_CERT_FILE`. */
  readonly bundle: string | undefined;
  readonly extra?: string | undefined;
};

/** Returns the certificates in the files that can be read. It reads them each time, so that a service notices a new CA. */
export async function readHostCas({ bundle, extra }: HostTrust): Promise<Buffer[] | undefined> {
  const files = await Promise.all([readFirst(bundle ? [bundle] : BUNDLES), readFirst(extra ? [extra] : [])]);
  const found = files.filter((file) => file !== undefined);
  return found.length === 0 ? undefined : found;
}

async function readFirst(paths: readonly string[]): Promise<Buffer | undefined> {
  for (const path of paths) {
    const stats = await stat(path).catch(() => undefined);
    if (stats?.isFile() === true && stats.size <= BUNDLE_BYTES_MAX) return await readFile(path).catch(() => undefined);
  }
  return undefined;
}
