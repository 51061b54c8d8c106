/** Reads the endpoint and the keys from the usual AWS_* variables. No error repeats the value of a variable. */
import { BackupError } from "../error.ts";
import { type BucketAddress, parseBucketAddress } from "./address.ts";

export type Variables = Readonly<Record<string, string | undefined>>;

export type S3Settings = BucketAddress & {
  /** The URL of the bucket, without a trailing slash. */
  readonly url: string;
  readonly region: string;
  readonly keys: { readonly accessKeyId: string; readonly secretAccessKey: string; readonly sessionToken?: string };
  readonly caPath: string | undefined;
};

/** Returns the settings for a bucket. @throws BackupError `ARGUMENT` */
export function s3Settings(text: string, env: Variables): S3Settings {
  const bucket = parseBucketAddress(text);
  const invalid = (reason: string, remedy: string): BackupError =>
    new BackupError("ARGUMENT", `cannot use ${bucket.address}: ${reason}`, { path: bucket.address, remedy });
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
  const url =
    endpoint === undefined ? amazonUrl(bucket.name, region) : `${endpoint.replace(/\/+$/, "")}/${bucket.name}`;
  if (url === undefined) throw invalid("no endpoint is set", "set AWS_ENDPOINT_URL, or AWS_REGION for Amazon S3");
  return { ...bucket, url, region: region ?? "us-east-1", keys, caPath: env["AWS_CA_BUNDLE"] || undefined };
}

/** Amazon prefers the bucket in the host name, but its certificate does not cover names with dots. */
function amazonUrl(name: string, region: string | undefined): string | undefined {
  if (region === undefined) return undefined;
  const host = `s3.${region}.amazonaws.com${region.startsWith("cn-") ? ".cn" : ""}`;
  return /^[a-z0-9-]+$/.test(name) ? `https://${name}.${host}` : `https://${host}/${name}`;
}
