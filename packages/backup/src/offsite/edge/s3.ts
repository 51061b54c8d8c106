/** A bucket in Amazon S3 or a compatible store. */
import { Routes } from "@ovnha/client/util/http/edge/routes";
import { type Bucket, type ListedObject, type ObjectBody, tooManyObjects } from "../bucket.ts";
import { refusalError, systemCodeOf } from "../s3-errors.ts";
import { s3Settings } from "../s3-settings.ts";
import { deletionXml, elementsOf, textOf } from "../s3-xml.ts";
import { getObject } from "./s3-download.ts";
import { type Connection, type S3Request, sendRequest } from "./s3-request.ts";
import { KEY_FILE } from "../s3-variables.ts";
import { bucketVariables } from "./key-file.ts";

export type BucketOptions = {
  /** The AWS_* variables. Default: `process.env`. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /** How long the server may stay silent during a request. Default: 20,000, and 120,000 for a page of a listing. */
  readonly timeoutMs?: number | undefined;
};

const TIMEOUT_MS = 20_000;
/** A versioned bucket may have to skip millions of delete markers for one page. */
const LISTING_TIMEOUT_MS = 120_000;
const PAGES_MAX = 10_000;
const DELETION_KEYS_MAX = 1_000;

/**
 * Returns the bucket at `s3://BUCKET/PREFIX`, without contacting it. It reads `AWS_ACCESS_KEY_ID`, `AWS_SECRET_ACCESS_KEY`,
 * `AWS_SESSION_TOKEN`, `AWS_REGION` or `AWS_DEFAULT_REGION`, `AWS_ENDPOINT_URL_S3` or `AWS_ENDPOINT_URL`, and `AWS_CA_BUNDLE`.
 * It also reads `OVNHA_S3_ADDRESSING_STYLE`, `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. Without `AWS_CA_BUNDLE`, it trusts the
 * CAs of Node.js and those of the host, or of `SSL_CERT_FILE`.
 * The address is the site's `offsite`, without `/continuous` or a file name.
 *
 * If `OVNHA_S3_KEY_FILE` names a file, the variables come from there. If `process.env` is used and has neither keys nor an
 * endpoint, they come from `/etc/ovnha/offsite.env`, the key file of a protected host.
 *
 * Requests fail with the BackupError `REFUSED` (keys, permissions, clock or region), `NOT_FOUND` (the bucket), `LIMIT`
 * (throttling or quota), `IO` or `ABORTED`.
 *
 * @throws BackupError `ARGUMENT` for an invalid address, or a missing or invalid variable
 */
export function openBucket(address: string, options: BucketOptions = {}): Bucket {
  const { env = process.env, timeoutMs = TIMEOUT_MS } = options;
  const { env: variables, keyFile } = bucketVariables(env, env === process.env ? KEY_FILE : undefined);
  // The keys stay in this closure, so that printing the bucket does not show them.
  const settings = s3Settings(address, variables, keyFile);
  const trust = settings.caPath === undefined ? { bundle: variables["SSL_CERT_FILE"] } : undefined;
  const connection = {
    ...settings,
    routes: new Routes({ url: settings.url, proxy: settings.proxy, trust }, systemCodeOf),
    signingKeys: new Map(),
    timeoutMs,
    listingTimeoutMs: options.timeoutMs ?? LISTING_TIMEOUT_MS,
  };
  const targetOf = (key: string): string => `/${encode(connection.prefix + key).replaceAll("%2F", "/")}`;
  return {
    address: connection.address,
    list: (prefix, signal) => listObjects(connection, prefix, signal),
    get: (key, signal) => getObject(connection, targetOf(key), signal),
    put: (key, body, signal) => putObject(connection, targetOf(key), body, signal),
    delete: (keys, signal) => deleteObjects(connection, keys, signal),
  };
}

async function* listObjects(
  connection: Connection,
  prefix: string,
  signal: AbortSignal | undefined,
): AsyncGenerator<ListedObject> {
  const fullPrefix = connection.prefix + prefix;
  const query = `?list-type=2&prefix=${encode(fullPrefix)}${prefix === "" ? "&delimiter=%2F" : ""}`;
  let token: string | undefined;
  for (let page = 0; page < PAGES_MAX; page++) {
    const target = token === undefined ? query : `${query}&continuation-token=${encode(token)}`;
    const xml = await requestXml(connection, { action: "list", method: "GET", target, signal });
    const next = textOf(xml, "NextContinuationToken");
    const isLast = textOf(xml, "IsTruncated") !== "true";
    // The page of a web server or a proxy must not pass for an empty bucket.
    if (!xml.includes("</ListBucketResult>") || (!isLast && (!next || next === token)))
      throw refusalError(connection, "list", { status: 200, xml });
    for (const object of elementsOf(xml, "Contents")) {
      // A substring would keep the whole page in memory.
      const key = structuredClone(textOf(object, "Key") ?? "");
      if (key.startsWith(fullPrefix))
        yield { key: key.slice(connection.prefix.length), bytes: Number(textOf(object, "Size")) };
    }
    if (isLast) return;
    token = next;
  }
  throw tooManyObjects(connection.address);
}

async function putObject(
  connection: Connection,
  target: string,
  body: ObjectBody,
  signal: AbortSignal | undefined,
): Promise<void> {
  const action = "upload to";
  const { xml = "", etag } = (await sendRequest(connection, { action, method: "PUT", target, body, signal })) ?? {};
  // A faulty gateway can send an error, or a page of its own, with the status 200.
  const isPage = xml.trim() !== "" && (etag === undefined || /<(Error|html)\b/i.test(xml));
  if (isPage) throw refusalError(connection, action, { status: 200, xml });
}

async function deleteObjects(
  connection: Connection,
  keys: readonly string[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const action = "delete from";
  for (let start = 0; start < keys.length; start += DELETION_KEYS_MAX) {
    const batch = keys.slice(start, start + DELETION_KEYS_MAX).map((key) => connection.prefix + key);
    const body = (): Buffer[] => [Buffer.from(deletionXml(batch))];
    const reply = await requestXml(connection, { action, method: "POST", target: "?delete=", body, signal });
    const xml = elementsOf(reply, "Error").find((error) => textOf(error, "Code") !== "NoSuchKey");
    if (xml !== undefined) throw refusalError(connection, action, { status: 200, xml });
  }
}

async function requestXml(connection: Connection, request: S3Request): Promise<string> {
  return (await sendRequest(connection, request))?.xml ?? "";
}

/** Encodes text as the signature does, which is stricter than `encodeURIComponent`. */
function encode(text: string): string {
  return encodeURIComponent(text).replace(/[!'()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`);
}
