import type { Json } from "@ovnha/client";
import { temporaryFolder } from "@ovnha/testkit";
import { fakeMember } from "@ovnha/testkit/fake-member";
import { expect, test } from "vitest";
import { takeBackup } from "../../src/index.ts";

const CID = "c1000000-0000-4000-8000-000000000000";
const ROWS: Json = [false, "00000000-0000-0000-0000-000000000000", {}];

test.each([Number.MAX_SAFE_INTEGER, 9_000])(
  "a member that reports log index %i, which no other member reaches, is not the only source left",
  async (index) => {
    await using liar = await fakeMember({ cid: CID, index, leader: true }, ROWS);
    await using first = await fakeMember({ cid: CID, index: 40 }, ROWS);
    await using second = await fakeMember({ cid: CID, index: 41 }, ROWS);
    const remote = [liar, first, second].map((member) => member.remote).join(",");
    const { backups, warnings } = await takeBackup({
      databases: [{ database: "Lab", remote }],
      into: temporaryFolder(),
      catchUpMs: 50,
    });
    expect(backups[0]!.manifest.source).toMatchObject({ place: second.remote, asked: 3, answered: 2 });
    expect(warnings.join("\n")).toContain(`${liar.remote} was skipped: the server reports log index ${index}`);
  },
);
