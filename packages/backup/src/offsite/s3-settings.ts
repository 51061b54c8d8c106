/** Reads the endpoint and the keys from the usual AWS_* variables. No error repeats the value of a variable. */
import { type ProxyClient, type ProxySettings, proxySettings } from "@ovnha/client/util/http/proxy";
import { BackupError } from "../error.ts";
import { type BucketAddress, parseBucketAddress } from "./address.ts";

export type Variables = Readonly<Record<string, string | undefined>>;

/** AWS's own tools have this setting only in their profile files, so it has no AWS_* name. */
export const ADDRESSING_STYLE = "OVNHA_S3_ADDRESSING_STYLE";

export const BUCKET_PROXY: ProxyClient = {
  prefix: "OVNHA_S3_",
  name: "the off-site copy",
  invalid: (reason, remedy) => new BackupError("ARGUMENT", reason, { remedy }),
};

export type S3Settings = BucketAddress & {
  /** The URL of the bucket, without a trailing slash. */
  readonly url: string;
  readonly region: string;
  readonly keys: { readonly accessKeyId: string; readonly secretAccessKey: string; readonly sessionToken?: string };
  readonly caPath: string | undefined;
  readonly proxy: ProxySettings | undefined;
};

/** Returns the settings for a bucket. Errors name `keyFile` as the source of the variables. @throws BackupError `ARGUMENT` */
export function s3Settings(text: string, env: Variables, keyFile?: string): S3Settings {
  const bucket = parseBucketAddress(text);
  const source = keyFile === undefined ? "" : ` (the settings are from ${keyFile})`;
  const invalid = (reason: string, remedy: string): BackupError =>
    new BackupError("ARGUMENT", `cannot use ${bucket.address}: ${reason}${source}`, { path: bucket.address, remedy });
  const read = (name: string, form: RegExp = /^[ -~]+$/): string | undefined => {
    // A Secret that was made from a file often ends with a line feed.
    const value = env[name]?.trim() || undefined;
    if (value === undefined || form.test(value)) return value;
    throw invalid(`${name} contains invalid characters`, "correct the variable");
  };
  const readKey = (name: string): string => {
    const value = read(name);
    if (value !== undefined) return value;
    throw invalid(`${name} is not set`, "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  };

  const sessionToken = read("AWS_SESSION_TOKEN");
  const keys = {
    accessKeyId: readKey("AWS_ACCESS_KEY_ID"),
    secretAccessKey: readKey("AWS_SECRET_ACCESS_KEY"),
    ...(sessionToken !== undefined && { sessionToken }),
  };
  const region = read("AWS_REGION", /^[\w-]+$/) ?? read("AWS_DEFAULT_REGION", /^[\w-]+$/);
  const endpoint = read("AWS_ENDPOINT_URL_S3") ?? read("AWS_ENDPOINT_URL");
  if (endpoint !== undefined && !(/^https?:\/\/[^@?#]+$/.test(endpoint) && URL.canParse(endpoint)))
    throw invalid("the endpoint is not a valid URL", "set AWS_ENDPOINT_URL to https://HOST[:PORT], without keys");
  const server = endpoint?.replace(/\/+$/, "") ?? amazonEndpoint(region);
  if (server === undefined) throw invalid("no endpoint is set", "set AWS_ENDPOINT_URL, or AWS_REGION for Amazon S3");
  // Amazon prefers the bucket in the host name, but its certificate does not cover names with dots.
  const usualStyle = endpoint === undefined && /^[a-z0-9-]+$/.test(bucket.name) ? "virtual" : "path";
  const url = bucketUrl(server, bucket.name, read(ADDRESSING_STYLE) ?? usualStyle, invalid);
  const caPath = env["AWS_CA_BUNDLE"] || undefined;
  return { ...bucket, url, region: region ?? "us-east-1", keys, caPath, proxy: proxySettings(url, env, BUCKET_PROXY) };
}

function amazonEndpoint(region: string | undefined): string | undefined {
  return region && `https://s3.${region}.amazonaws.com${region.startsWith("cn-") ? ".cn" : ""}`;
}

function bucketUrl(
  endpoint: string,
  name: string,
  style: string,
  invalid: (reason: string, remedy: string) => BackupError,
): string {
  if (style === "path") return `${endpoint}/${name}`;
  if (style !== "virtual") throw invalid(`${ADDRESSING_STYLE} is not valid`, "set it to virtual or path");
  if (!/^[a-z0-9.-]+$/.test(name))
    throw invalid("the bucket's name is not valid in a host name", `set ${ADDRESSING_STYLE}=path`);
  const url = endpoint.replace("://", `://${name}.`);
  if (URL.canParse(url)) return url;
  throw invalid(
    "virtual addressing does not work with an IP address",
    `use a host name in AWS_ENDPOINT_URL, or set ${ADDRESSING_STYLE}=path`,
  );
}
