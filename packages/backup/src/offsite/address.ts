/** Parses the address of an off-site copy. */
import { BackupError } from "../error.ts";

/** `prefix` is empty, or ends with a slash. `address` does not. */
export type BucketAddress = { readonly address: string; readonly name: string; readonly prefix: string };

/** Parses `s3://BUCKET/PREFIX`. The error does not repeat the text, which may contain keys. @throws BackupError `ARGUMENT` */
export function parseBucketAddress(text: string): BucketAddress {
  const [, name, path = ""] = /^s3:\/\/(\w[\w.-]*)(\/[^\s?#]*)?$/.exec(text) ?? [];
  const parts = path.split("/").filter((part) => part !== "");
  if (name === undefined || parts.includes(".") || parts.includes(".."))
    throw new BackupError("ARGUMENT", "the address of the bucket is not valid", {
      remedy: "use s3://BUCKET/PREFIX, and put the endpoint and the keys in the AWS_* variables",
    });
  return { address: `s3://${[name, ...parts].join("/")}`, name, prefix: parts.map((part) => `${part}/`).join("") };
}
