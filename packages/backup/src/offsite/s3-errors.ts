/** Explains why an S3 request failed. A server's own text is never repeated, because it can contain the keys. */
import { BackupError, type BackupErrorCode } from "../error.ts";
import type { ProxySettings } from "../http/proxy.ts";
import { ADDRESSING_STYLE, type S3Settings } from "./s3-settings.ts";
import { textOf } from "./s3-xml.ts";

/** The permission that each action needs. */
const PERMISSIONS = {
  list: "s3:ListBucket",
  "read from": "s3:GetObject",
  "upload to": "s3:PutObject",
  "delete from": "s3:DeleteObject",
} as const;
/** S3 refuses a signature whose time is off by more than this. */
const SKEW_MS_MAX = 15 * 60_000;
const CERTIFICATE_CODES = /CERT|UNABLE_TO_VERIFY/;
const SLOW_LISTING = "If only listings are slow, expire the bucket's delete markers with a lifecycle rule";

export type Action = keyof typeof PERMISSIONS;

export type Refusal = {
  readonly status: number;
  readonly xml: string;
  /** The bucket's region, if a header names it. */
  readonly region?: string | undefined;
  /** How far this host's clock is ahead of the server's. */
  readonly skewMs?: number | undefined;
};

type Explanation = readonly [code: BackupErrorCode, reason: string, remedy: string];

/** Returns whether a refused request may succeed if it is repeated. */
export function isTemporary({ status, xml }: Refusal): boolean {
  return status === 408 || status === 429 || status >= 500 || textOf(xml, "Code") === "RequestTimeout";
}

/** Returns the error for a reply that is not the expected one. */
export function refusalError(settings: S3Settings, action: Action, refusal: Refusal): BackupError {
  const word = (text: string = ""): string | undefined =>
    /^[\w-]{1,50}$/.test(text) && !Object.values(settings.keys).includes(text) ? text : undefined;
  const s3Code = word(textOf(refusal.xml, "Code")) ?? `HTTP ${refusal.status}`;
  const region = word(refusal.region ?? textOf(refusal.xml, "Region"));
  const [code, reason, remedy] = explainRefusal(settings, action, s3Code, { ...refusal, region });
  return requestError(settings, action, [code, `${reason} (${s3Code})`, remedy]);
}

function explainRefusal(settings: S3Settings, action: Action, s3Code: string, refusal: Refusal): Explanation {
  const { status, region = settings.region, skewMs = 0 } = refusal;
  const { origin } = new URL(settings.url);
  if (status === 429 || s3Code.startsWith("SlowDown"))
    return ["LIMIT", `${origin} is throttling requests`, "try again later, or raise the bucket's request limit"];
  if (s3Code === "NoSuchBucket")
    return ["NOT_FOUND", `${origin} has no bucket ${settings.name}`, "create the bucket, or correct its name"];
  if (s3Code === "RequestTimeTooSkewed" || (status === 403 && Math.abs(skewMs) > SKEW_MS_MAX)) {
    const amount = skewMs ? ` by ${Math.round(Math.abs(skewMs) / 60_000)} min` : "";
    return ["REFUSED", `the clocks of this host and ${origin} differ${amount}`, "synchronize both clocks with NTP"];
  }
  if (/^(InvalidAccessKeyId|SignatureDoesNotMatch)$/.test(s3Code))
    return ["REFUSED", `${origin} rejected the keys`, "check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"];
  if (/^(Expired|Invalid)Token/.test(s3Code))
    return ["REFUSED", `${origin} rejected the session token`, "renew AWS_SESSION_TOKEN and its keys"];
  if (/Quota|StorageFull/.test(s3Code)) return ["LIMIT", "the bucket is full", "free some space, or raise its quota"];
  if (s3Code === "EntityTooLarge")
    return ["LIMIT", "the backup is too large for one object", "take compressed backups"];
  if (s3Code === "InvalidObjectState")
    return ["REFUSED", "an object is archived", "restore the archived objects, and keep backups out of Glacier"];
  if (s3Code === "SecondLevelDomainForbidden")
    return ["REFUSED", `${origin} requires the bucket's name in the host name`, `set ${ADDRESSING_STYLE}=virtual`];
  if (s3Code === "ObjectLockedByBucketPolicy")
    return ["REFUSED", "a bucket lock protects the object", "wait until the lock expires, or shorten its period"];
  if (status === 408 || s3Code === "RequestTimeout")
    return ["IO", `${origin} stopped waiting for the request`, "check the network, and try again"];
  if (status === 401 || status === 403 || s3Code === "AccessDenied")
    return ["REFUSED", "access is denied", `check the keys, and grant them ${PERMISSIONS[action]}`];
  if (status >= 500 || s3Code === "InternalError")
    return ["IO", `${origin} has failed`, "check the S3 server, and try again"];
  if (region !== settings.region)
    return ["REFUSED", `the bucket is in region ${region}, not ${settings.region}`, `set AWS_REGION=${region}`];
  const reply = status >= 300 && status < 400 ? "a redirect, which ovnha does not follow" : "an unexpected reply";
  return ["IO", `${origin} sent ${reply}`, "check AWS_ENDPOINT_URL and AWS_REGION"];
}

/** Returns the error for a connection that failed with a system code, such as `ECONNREFUSED`. */
export function connectionError(settings: S3Settings, action: Action, systemCode: string): BackupError {
  const { origin } = new URL(settings.url);
  const { proxy } = settings;
  const [reason, remedy] =
    proxy === undefined ? explainConnection(origin, systemCode) : explainProxy(origin, proxy, systemCode);
  const hint = action === "list" && systemCode === "ETIMEDOUT" ? `. ${SLOW_LISTING}` : "";
  return requestError(settings, action, ["IO", `${reason} (${systemCode})`, remedy + hint], { code: systemCode });
}

/** Returns the system code of an error from {@link connectionError}. */
export function systemCodeOf(error: unknown): string | undefined {
  return error instanceof BackupError ? (error.cause as { code?: string } | undefined)?.code : undefined;
}

/** Returns the error for an object that was replaced or deleted between two parts of its download. */
export function changedObjectError(settings: S3Settings): BackupError {
  return requestError(settings, "read from", ["IO", "an object has changed during its download", "try again"]);
}

function explainConnection(origin: string, systemCode: string): readonly [reason: string, remedy: string] {
  if (CERTIFICATE_CODES.test(systemCode))
    return [
      `the certificate of ${origin} is not trusted`,
      "check it, and add a private CA to the host's trust store or to AWS_CA_BUNDLE",
    ];
  if (systemCode === "ENOTFOUND" || systemCode === "EAI_AGAIN")
    return [
      `the name in ${origin} does not resolve`,
      "use an endpoint that works without cluster DNS, or set HTTPS_PROXY if you need a proxy",
    ];
  if (systemCode === "EPROTO")
    return [
      `the TLS handshake with ${origin} failed`,
      "if the server uses plain HTTP, start AWS_ENDPOINT_URL with http://",
    ];
  const reason = systemCode === "ETIMEDOUT" ? `${origin} does not respond` : `the connection to ${origin} failed`;
  return [reason, "check AWS_ENDPOINT_URL, the S3 server and the firewall, and HTTPS_PROXY if you need a proxy"];
}

function explainProxy(
  origin: string,
  proxy: ProxySettings,
  systemCode: string,
): readonly [reason: string, remedy: string] {
  if (systemCode === "HTTP 407" || systemCode === "HTTP 401")
    return [
      `the proxy ${proxy.origin} requires a valid user and password`,
      `set ${proxy.variable} to http://USER:PASSWORD@HOST:PORT`,
    ];
  const remedy = CERTIFICATE_CODES.test(systemCode)
    ? "check the certificate, and set AWS_CA_BUNDLE for a private CA of the server or the proxy"
    : `check ${proxy.variable} and AWS_ENDPOINT_URL, and that the proxy allows this host and port`;
  return [`the connection to ${origin} failed, both directly and through the proxy ${proxy.origin}`, remedy];
}

function requestError(
  { address }: S3Settings,
  action: Action,
  [code, reason, remedy]: Explanation,
  cause?: unknown,
): BackupError {
  return new BackupError(code, `cannot ${action} ${address}: ${reason}`, { path: address, remedy, cause });
}
