/** Explains why an S3 request failed. A server's own text is never repeated, because it can contain the keys. */
import type { ProxySettings } from "@ovnha/client/util/http/proxy";
import { BackupError, type BackupErrorCode } from "../error.ts";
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
/** An error code can have a namespace, as in Amazon's `KMS.DisabledException` and MinIO's `kms:KeyNotFound`. */
const WORD = /^[\w.:-]{1,64}$/;
/** The codes with which a store answers a request that was sent to the wrong URL or region. */
const MISDIRECTED_CODES =
  /Region|Location|Redirect|Endpoint|^(AuthorizationHeaderMalformed|Invalid(Argument|BucketName|URI)|NoSuchKey|MethodNotAllowed)$/;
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
  const s3Code = textOf(xml, "Code") ?? "";
  return status === 408 || status >= 500 || s3Code === "RequestTimeout" || isThrottled(status, s3Code);
}

function isThrottled(status: number, s3Code: string): boolean {
  return status === 429 || /^SlowDown|Throttling/.test(s3Code);
}

/** Returns the error for a reply that is not the expected one. */
export function refusalError(settings: S3Settings, action: Action, refusal: Refusal): BackupError {
  const isKey = (text: string): boolean => Object.values(settings.keys).includes(text);
  const word = (text: string = ""): string | undefined =>
    WORD.test(text) && ![text, ...text.split(/[.:]/)].some(isKey) ? text : undefined;
  const s3Code = word(textOf(refusal.xml, "Code"));
  const region = word(refusal.region ?? textOf(refusal.xml, "Region"));
  const [code, reason, remedy] = explainRefusal(settings, action, s3Code ?? "", { ...refusal, region });
  return requestError(settings, action, [code, `${reason} (${s3Code ?? `HTTP ${refusal.status}`})`, remedy]);
}

/** `s3Code` is empty for a reply without one, which may not come from an S3 server at all. */
function explainRefusal(settings: S3Settings, action: Action, s3Code: string, refusal: Refusal): Explanation {
  const { status, region = settings.region, skewMs = 0 } = refusal;
  const { origin } = new URL(settings.url);
  if (isThrottled(status, s3Code))
    return ["LIMIT", `${origin} is throttling requests`, "try again later, or raise the bucket's request limit"];
  if (s3Code === "NoSuchBucket")
    return ["NOT_FOUND", `${origin} has no bucket ${settings.name}`, "create the bucket, or correct its name"];
  if (s3Code === "RequestTimeTooSkewed" || (status === 403 && Math.abs(skewMs) > SKEW_MS_MAX)) {
    const amount = skewMs ? ` by ${Math.round(Math.abs(skewMs) / 60_000)} min` : "";
    return ["REFUSED", `the clocks of this host and ${origin} differ${amount}`, "synchronize both clocks with NTP"];
  }
  if (/^(InvalidAccessKeyId|SignatureDoesNotMatch)$/.test(s3Code)) {
    const hasComment = Object.values(settings.keys).some((key) => /\s#/.test(key));
    const hint = hasComment ? ". A comment after a value has become part of a key" : "";
    return ["REFUSED", `${origin} rejected the keys`, `check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY${hint}`];
  }
  if (/^(Expired|Invalid)Token/.test(s3Code))
    return ["REFUSED", `${origin} rejected the session token`, "renew AWS_SESSION_TOKEN and its keys"];
  if (/Quota|StorageFull/.test(s3Code)) return ["LIMIT", "the bucket is full", "free some space, or raise its quota"];
  if (s3Code === "EntityTooLarge")
    return ["LIMIT", "the backup is too large for one object", "take compressed backups"];
  if (s3Code === "InvalidObjectState")
    return ["REFUSED", "an object is archived", "restore the archived objects, and keep backups out of Glacier"];
  if (s3Code === "SecondLevelDomainForbidden")
    return ["REFUSED", `${origin} requires the bucket's name in the host name`, `set ${ADDRESSING_STYLE}=virtual`];
  if (s3Code === "PublicEndpointForbidden")
    return [
      "REFUSED",
      `this account may not use the public endpoint ${origin}`,
      `bind the domain ${settings.name}.YOUR-DOMAIN to the bucket, and set AWS_ENDPOINT_URL=https://YOUR-DOMAIN and ${ADDRESSING_STYLE}=virtual`,
    ];
  if (s3Code === "ObjectLockedByBucketPolicy")
    return ["REFUSED", "a bucket lock protects the object", "wait until the lock expires, or shorten its period"];
  if (status === 408 || s3Code === "RequestTimeout")
    return ["IO", `${origin} stopped waiting for the request`, "check the network, and try again"];
  const isDenied = status === 401 || status === 403 || s3Code === "AccessDenied";
  if (/^kms[.:]/i.test(s3Code))
    return [
      isDenied ? "REFUSED" : "IO",
      `${origin} cannot use the bucket's encryption key`,
      "check that the KMS key exists and is enabled, and grant kms:GenerateDataKey and kms:Decrypt for it",
    ];
  const lookUp = "look up this error code in the store's documentation";
  const grant = `check the keys, and grant them ${PERMISSIONS[action]}`;
  if (isDenied)
    return ["REFUSED", "access is denied", /^(AccessDenied)?$/.test(s3Code) ? grant : `${lookUp}, or ${grant}`];
  if (status >= 500 || s3Code === "InternalError")
    return ["IO", `${origin} has failed`, "check the S3 server, and try again"];
  if (region !== settings.region)
    return ["REFUSED", `the bucket is in region ${region}, not ${settings.region}`, `set AWS_REGION=${region}`];
  const isRedirect = status >= 300 && status < 400;
  if (s3Code !== "" && !isRedirect && !MISDIRECTED_CODES.test(s3Code))
    return ["IO", `${origin} refused the request`, lookUp];
  const reply = isRedirect ? "a redirect, which ovnha does not follow" : "an unexpected reply";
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
  // Node.js verifies the proxy itself only with the CAs of the whole process.
  const certificateRemedy = proxy.origin.startsWith("https:")
    ? "check the certificates, and set NODE_EXTRA_CA_CERTS for a private CA of the proxy, or AWS_CA_BUNDLE for one of the server"
    : "check the certificate, and set AWS_CA_BUNDLE for a private CA of the server, or of a proxy that inspects TLS";
  const remedy = CERTIFICATE_CODES.test(systemCode)
    ? certificateRemedy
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
