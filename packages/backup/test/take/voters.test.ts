/** Which addresses count as voters, when a server is a relay or has several addresses. */
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import type { ServerRow } from "@ovnha/cluster";
import { parseStoredSite } from "@ovnha/cluster/internal";
import type { Json } from "@ovnha/client";
import { temporaryFolder } from "@ovnha/testkit";
import { fakeMember } from "@ovnha/testkit/fake-member";
import { describe, expect, test } from "vitest";
import { checkpointOf } from "../../src/follow/progress.ts";
import { takeBackup } from "../../src/index.ts";
import { chooseMembers, memberFarAhead } from "../../src/take/choose-member.ts";
import { listedServers } from "../../src/take/listed-servers.ts";
import type { MemberAnswer } from "../../src/take/voters.ts";

const CID = "c1000000-0000-4000-8000-000000000000";
const ROWS: Json = [false, "00000000-0000-0000-0000-000000000000", {}];

/** A letter is the ID of a connected member, of which "a" leads. "-" does not answer, and "r" is a relay that does not. */
function answersOf(servers: string, indexOf: (sid: string) => number = () => 10): MemberAnswer[] {
  return [...servers].map((sid, position) => {
    const remote = `address ${position}`;
    if (sid === "-" || sid === "r") return { remote, problem: "down", role: sid === "r" ? "relay" : undefined };
    const row: ServerRow = { name: "Lab", model: "clustered", connected: true, hasSchema: true, leader: sid === "a" };
    return { remote, row: { ...row, cid: CID, sid, index: indexOf(sid) } };
  });
}

test.each([
  ["ab-rrr", true],
  ["aab-", true],
  ["aabbc--", true],
  ["a--rrr", false],
  ["aa-", false],
  ["aaa", false],
  ["aab---", false],
])("both kinds of backup agree on whether %s is a majority: %s", (servers, isMajority) => {
  const answers = answersOf(servers);
  expect(chooseMembers(answers).candidates.length > 0).toBe(isMajority);
  const reports = answers.map((answer) => ({ ...answer, askedMs: 5 }));
  expect(checkpointOf(reports, CID).currentMs).toBe(isMajority ? 5 : undefined);
});

test("a member with two addresses cannot outvote the member that is ahead", () => {
  const answers = answersOf("abb", (sid) => (sid === "a" ? 11 : 10));
  expect(memberFarAhead(answers, CID)).toBeUndefined();
});

test("a member's second address does not confirm its false log index", async () => {
  const sid = (digit: number): string => `${digit}0000000-0000-4000-8000-000000000000`;
  await using liar = await fakeMember({ cid: CID, sid: sid(1), index: 9_000, leader: true }, ROWS);
  await using first = await fakeMember({ cid: CID, sid: sid(2), index: 40 }, ROWS);
  await using second = await fakeMember({ cid: CID, sid: sid(3), index: 41 }, ROWS);
  const into = temporaryFolder();
  const alias = join(temporaryFolder(), "alias");
  symlinkSync(liar.remote.slice("unix:".length), alias);
  const remote = [liar.remote, `unix:${alias}`, first.remote, second.remote].join(",");
  const { backups } = await takeBackup({ databases: [{ database: "Lab", remote }], into, catchUpMs: 50 });
  expect(backups[0]?.manifest.source).toMatchObject({ place: second.remote, answered: 2 });
});

describe("the addresses of a site", () => {
  function serversOf(entries: readonly (string | object)[], remotes: readonly string[]): string[] {
    const members = entries.map((sb, index) => ({ name: `m${index}`, nb: false, sb }));
    const site = parseStoredSite(JSON.stringify({ members }), "site.yaml");
    return listedServers(remotes, site, "OVN_Southbound").map(({ remote, isRelay }) => (isRelay ? "relay" : remote));
  }
  const [a, b, c, d] = ["unix:/a", "unix:/b", "unix:/c", "unix:/d"] as const;

  test("are merged if they belong to one entry", () => {
    expect(serversOf([`${a},${d}`, b, c], [a, d, b, c])).toEqual([`${a},${d}`, b, c]);
  });

  test("stay apart if one entry lists a whole cluster", () => {
    expect(serversOf([`${a},${b},${c}`], [a, b, c])).toEqual([a, b, c]);
  });

  test("belong to a relay only if no member has them too", () => {
    const relays = [a, d].map((remote) => ({ relay: true, remote }));
    expect(serversOf([...relays, a, b], [a, b, c, d])).toEqual([a, b, c, "relay"]);
  });
});
