/** Keys and certificates for `ssl:` and `pssl:` connections. */
import { readFile, stat } from "node:fs/promises";
import { createSecureContext } from "node:tls";
import { textOfBytes } from "../../util/text.ts";
import { TlsError } from "../../error/index.ts";
import { publishWarning } from "../../runtime/edge/diagnostics.ts";

export type TlsVersion = "TLSv1.2" | "TLSv1.3";

/** Certificates and key of one new connection, as PEM text. */
export type TlsMaterial = {
  /** Authorities that the peer's chain must end in. Without it, those that Node.js ships. */
  readonly ca?: string | undefined;
  /** The client's certificate, followed by intermediate ones. */
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
};

export type TlsOptions = {
  /**
   * The name or IP address that the server's certificate must have. It is also sent to the server (SNI). Default: the
   * host of the remote.
   */
  readonly serverName?: string | undefined;
  /**
   * False accepts any certificate of the authority in `ca` or `bootstrapCa`, with any name, as the tools of Open
   * vSwitch do. The chain is always verified. Default: true.
   */
  readonly verifyHost?: boolean | undefined;
  /**
   * True skips the check of the name only for certificates that `ovs-pki` made with an authority in `ca`, because they
   * seldom name a host. Default: false.
   */
  readonly acceptOvsPki?: boolean | undefined;
  /** The oldest version of TLS to accept. Default: TLSv1.2. */
  readonly minVersion?: TlsVersion | undefined;
  /** The newest version of TLS to use. Default: that of Node.js. */
  readonly maxVersion?: TlsVersion | undefined;
  /** OpenSSL cipher list; default Node.js's own. */
  readonly ciphers?: string | undefined;
  /**
   * Trust on first use, as with `ovsdb-client --bootstrap-ca-cert`: if this file does not exist, the client takes the
   * authority's certificate from the first server that it reaches, writes it to this file and trusts it from then on.
   * An attacker who intercepts that first connection is trusted too. Replaces `ca`; only for {@link filesTls}.
   */
  readonly bootstrapCa?: string | undefined;
};

export interface TlsSource {
  readonly options: TlsOptions;
  /**
   * Called before each new connection.
   *
   * @throws TlsError
   */
  load(): Promise<TlsMaterial>;
}

/** Keys and certificates from memory: PEM text. */
export function memoryTls(material: TlsMaterial & Omit<TlsOptions, "bootstrapCa">): TlsSource {
  const { ca, cert, key, ...options } = material;
  checkTrust(options, ca);
  checkPair({ cert, key }, "cert and key", options);
  return { options, load: () => Promise.resolve({ ca, cert, key }) };
}

export type TlsFiles = TlsOptions & {
  /** Path of the authorities' certificates (PEM). */
  readonly ca?: string | undefined;
  /** Path of the client's certificate (PEM). It needs `key` too. */
  readonly cert?: string | undefined;
  /** Path of the client's private key (PEM). */
  readonly key?: string | undefined;
};

/**
 * Keys and certificates from files. Each new connection reads them again if they have changed: a renewed certificate
 * needs no restart. While the files don't fit together (only one of a pair replaced, a file half written or missing),
 * the last good ones stay in use, and channel `ovnha:ovsdb:warning` says why.
 */
export function filesTls(files: TlsFiles): TlsSource {
  const { ca, cert, key, ...options } = files;
  if ((cert === undefined) !== (key === undefined)) {
    throw new TlsError(
      "bad-key",
      `filesTls has ${cert === undefined ? "a key without cert" : "a cert without key"}; give both or neither`,
      { origin: "local" },
    );
  }
  const paths = { ca: ca ?? options.bootstrapCa, cert, key };
  checkTrust(options, paths.ca);
  let good: { readonly stamps: string; readonly material: TlsMaterial } | undefined;
  const load = async (): Promise<TlsMaterial> => {
    // Once the authority is known, its file may not be missing any more: the client would trust the next server that it
    // reaches.
    const optional = good?.material.ca === undefined ? options.bootstrapCa : undefined;
    try {
      const stamps = await stampsOf(paths, optional);
      if (good?.stamps === stamps) return good.material;
      const material = await readAll(paths, optional, options);
      // If the files were replaced during the read, they may not belong together. They are read again next time.
      const isSettled = (await stampsOf(paths, optional)) === stamps;
      good = { stamps: isSettled ? stamps : "", material };
      return material;
    } catch (cause) {
      const error = cause instanceof TlsError ? cause : unreadable(cause);
      if (good === undefined) throw error;
      publishWarning(`could not reload the TLS files, so the previous versions remain in use: ${error.message}`, error);
      return good.material;
    }
  };
  return { options, load };
}

type Paths = { readonly [name in keyof TlsMaterial]: string | undefined };

/** Changes whenever a file is written or replaced. */
async function stampsOf(paths: Paths, optional: string | undefined): Promise<string> {
  const stamps = await Promise.all(
    Object.values(paths).map(async (path) => {
      if (path === undefined) return "-";
      try {
        const { mtimeNs, size, ino } = await stat(path, { bigint: true });
        return `${mtimeNs}/${size}/${ino}`;
      } catch (error) {
        if (path === optional && isMissing(error)) return "missing";
        throw error;
      }
    }),
  );
  return stamps.join(" ");
}

async function readAll(paths: Paths, optional: string | undefined, options: TlsOptions): Promise<TlsMaterial> {
  const read = async (path: string | undefined): Promise<string | undefined> => {
    if (path === undefined) return undefined;
    try {
      return textOfBytes(await readFile(path));
    } catch (error) {
      if (path === optional && isMissing(error)) return undefined;
      throw error;
    }
  };
  const [ca, cert, key] = await Promise.all([read(paths.ca), read(paths.cert), read(paths.key)]);
  checkCertificates(ca, paths.ca);
  checkCertificates(cert, paths.cert);
  checkPair({ cert, key }, `${paths.cert} and ${paths.key}`, options);
  if (paths.key !== undefined) await warnOfOpenKey(paths.key);
  return { ca, cert, key };
}

async function warnOfOpenKey(path: string): Promise<void> {
  const { mode } = await stat(path);
  if ((mode & 0o004) === 0) return;
  publishWarning(
    `every user of this machine can read the private key ${path} (mode 0${(mode & 0o777).toString(8)}); run chmod 600 on it`,
  );
}

function checkCertificates(pem: string | undefined, path: string | undefined): void {
  if (pem === undefined) return;
  const begun = pem.match(/-----BEGIN [A-Z0-9 ]*CERTIFICATE-----/g)?.length ?? 0;
  const ended = pem.match(/-----END [A-Z0-9 ]*CERTIFICATE-----/g)?.length ?? 0;
  if (begun > 0 && begun === ended) return;
  throw new TlsError(
    "bad-certificate",
    `${path} ${begun === 0 ? "contains no PEM certificate" : "contains a truncated PEM certificate"}; check the path, or copy the file again`,
    { origin: "local" },
  );
}

/**
 * Public authorities sign certificates for anyone, so without the check of the host name they identify no server.
 *
 * @throws TlsError
 */
export function checkTrust(options: TlsOptions, ca: string | undefined): void {
  if (options.verifyHost !== false || ca !== undefined || options.bootstrapCa !== undefined) return;
  throw new TlsError(
    "no-authority",
    "verifyHost is false and no ca is given, so any certificate of any public CA would be accepted; pass ca or bootstrapCa, or leave verifyHost on",
    { origin: "local" },
  );
}

const WEAK =
  "are too weak for OpenSSL's security level; use a key of at least 2048 bits and a SHA-256 signature, " +
  'or lower the level with the TLS option ciphers: "DEFAULT@SECLEVEL=1"';

/** The cipher list also sets OpenSSL's security level, which decides how small a key may be. */
function checkPair({ cert, key }: TlsMaterial, names: string, { ciphers }: TlsOptions): void {
  if (cert === undefined && key === undefined) return;
  if (cert === undefined || key === undefined)
    throw new TlsError("bad-key", "only one of the TLS options cert and key is set; set both or neither", {
      origin: "local",
    });
  try {
    createSecureContext({ cert, key, ...(ciphers === undefined ? {} : { ciphers }) });
  } catch (cause) {
    const { code = "", message } = cause as NodeJS.ErrnoException;
    const problem = /KEY_TOO_SMALL|MD_TOO_WEAK/.test(code) ? WEAK : `can't be used together: ${message}`;
    throw new TlsError("bad-key", `${names} ${problem}`, { origin: "local", cause });
  }
}

function unreadable(cause: unknown): TlsError {
  const { path, code, message } = cause as NodeJS.ErrnoException;
  return new TlsError("unreadable", `${path ?? "a TLS file"} can't be read: ${code ?? message}`, {
    origin: "local",
    cause,
  });
}

function isMissing(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === "ENOENT";
}
