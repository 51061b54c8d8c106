/** The file with the settings of the off-site copy, and when a bucket uses it. */
import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { listBucket, openBucket } from "../../src/index.ts";
import { bucketVariables } from "../../src/offsite/edge/key-file.ts";
import { s3Settings, type Variables } from "../../src/offsite/s3-settings.ts";
import { parseKeyFile } from "../../src/offsite/s3-variables.ts";
import { ADDRESS, EMPTY, KEYS, serve } from "./mock-server.ts";

function keyFile(content: string | Buffer): string {
  const path = join(temporaryFolder(), "offsite.env");
  writeFileSync(path, content, { mode: 0o600 });
  return path;
}

test("the key file may have comments and quotes", () => {
  expect(parseKeyFile(`# keys\n\nA=a/b+c=\r\nB='$ "'\nC="c d"\nD=`)).toEqual({
    A: "a/b+c=",
    B: '$ "',
    C: "c d",
    D: "",
  });
});

test.each([
  ["export A=secret", "export"],
  ["secret", "NAME=value"],
  ["A=secret # note", "comment"],
  ["A='secret' # note", "comment"],
  ["A= # note", "comment"],
  ["A = secret", "space beside"],
  ["A= secret", "space beside"],
  ["A='secret", "closing quote"],
  ["A=secret\\", "single quotes"],
  ["A=$secret", "single quotes"],
])("the line %s is refused with its cause, and not repeated", (line, cause) =>
  expect(() => parseKeyFile(`B=b\n${line}\n`)).toThrow(new RegExp(`^line 2 (?!.*secret).*${cause}`)),
);

/** As in the Secret that `kubectl --from-env-file` creates: a value is the rest of its line. */
const verbatim = (lines: readonly string[]) => Object.fromEntries(lines.map((line) => line.split(/=(.*)/, 2)));

test("a key file means the same after kubectl has copied its values", () => {
  const lines = [
    "AWS_ACCESS_KEY_ID='a b' ",
    `AWS_SECRET_ACCESS_KEY='$"=c'`,
    'AWS_SESSION_TOKEN=""',
    'AWS_ENDPOINT_URL="https://a.invalid"',
    "AWS_REGION='eu-1'",
    "AWS_CA_BUNDLE=/ca.crt ",
    "OVNHA_S3_ADDRESSING_STYLE='virtual'",
    "HTTPS_PROXY='http://user:$pass@proxy.invalid:1'",
  ];
  const settingsOf = (env: Variables) => s3Settings(ADDRESS, bucketVariables(env, undefined).env);
  // The chart gives the proxy its prefix.
  const ofPod = verbatim(lines.map((line) => line.replace(/^HTTPS/, "OVNHA_S3_$&")));
  expect(settingsOf(ofPod)).toEqual(settingsOf({ OVNHA_S3_KEY_FILE: keyFile(lines.join("\n")) }));
});

test("a comment that kubectl has copied into a key is named when the store rejects the key", async () => {
  const env = await serve((_, reply) => reply.writeHead(403).end("<Code>SignatureDoesNotMatch</Code>"));
  const bucket = openBucket(ADDRESS, { env: { ...env, ...verbatim(["AWS_SECRET_ACCESS_KEY=a # note"]) } });
  await expect(listBucket(bucket)).rejects.toThrow("comment");
});

test.each(["utf8", "utf16le"] as const)("a key file that Windows has saved as %s works", async (encoding) => {
  const { AWS_ENDPOINT_URL } = await serve((_, reply) => reply.end(EMPTY));
  const text = `\uFEFFAWS_ENDPOINT_URL=${AWS_ENDPOINT_URL}\r\nAWS_ACCESS_KEY_ID=a\r\nAWS_SECRET_ACCESS_KEY=b\r\n`;
  const env = { OVNHA_S3_KEY_FILE: keyFile(Buffer.from(text, encoding)) };
  expect((await listBucket(openBucket(ADDRESS, { env }))).entries).toEqual([]);
});

test("the default file is used only without keys and endpoint, and is not mixed with other AWS variables", () => {
  const path = keyFile("AWS_ACCESS_KEY_ID=file\nHTTPS_PROXY=own\n");
  for (const env of [{ AWS_ACCESS_KEY_ID: "own" }, { AWS_ENDPOINT_URL: "http://a.invalid" }])
    expect(bucketVariables(env, path)).toEqual({ env });
  expect(bucketVariables({}, `${path}.absent`)).toEqual({ env: {} });
  expect(bucketVariables({ AWS_REGION: "other", https_proxy: "general" }, path).env).toEqual({
    AWS_ACCESS_KEY_ID: "file",
    OVNHA_S3_HTTPS_PROXY: "own",
    https_proxy: "general",
  });
});

test("a named file replaces a service's keys, which are used again if the file is lost", () => {
  const path = keyFile("AWS_ACCESS_KEY_ID=file\n");
  const keyWith = (named: string) =>
    bucketVariables({ ...KEYS, OVNHA_S3_KEY_FILE: named }, undefined).env["AWS_ACCESS_KEY_ID"];
  expect([keyWith(path), keyWith(`${path}.absent`)]).toEqual(["file", "hidden-id"]);
});

test("an error names the key file", () => {
  const opening = (path: string) => () => openBucket(ADDRESS, { env: { OVNHA_S3_KEY_FILE: path } });
  const path = keyFile("AWS_ACCESS_KEY_ID=a\n");
  expect(opening(path)).toThrow(/AWS_SECRET_ACCESS_KEY is not set.*offsite.env/);
  expect(opening(`${path}.absent`)).toThrow(`${path}.absent does not exist`);
  expect(opening(keyFile("export A=b"))).toThrow(/offsite.env: line 1/);
  expect(opening(temporaryFolder())).toThrow("small text file");
  chmodSync(path, 0o666);
  expect(opening(path)).toThrow(`chmod 600 ${path}`);
});
