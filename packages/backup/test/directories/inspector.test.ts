import { createHash } from "node:crypto";
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { createCluster } from "@ovnha/dbfile";
import { formatRecord } from "@ovnha/dbfile/core";
import { temporaryFolder } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { localInspector } from "../../src/directories/edge/inspector.ts";

const sha1 = (bytes: Uint8Array): string => createHash("sha1").update(bytes).digest("hex");

test("the index of an older term is not part of a file's identity, because a new leader may remove the entry", async () => {
  const path = join(temporaryFolder(), "member.db");
  const schema = { name: "Lab", tables: { T: { columns: { n: { type: "integer" } } } } };
  await createCluster({ path, schema, localAddress: "tcp:10.0.0.1:6643" });
  expect(await localInspector().identity(path)).toMatchObject({ term: 1, lastIndex: 1 });
  appendFileSync(path, formatRecord("CLUSTER", '{"term":2}', sha1));
  const { term, lastIndex } = await localInspector().identity(path);
  expect([term, lastIndex]).toEqual([2, undefined]);
});
