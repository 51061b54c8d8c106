/** The verdict and the causes are ranked by what is lost or at risk. */
import { assess, type Observation, type Verdict } from "@ovnha/cluster/core";
import { NOTICES, parseSite, withRelayStarts, worstCauses } from "@ovnha/cluster/internal";
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, it } from "vitest";
import { printHeadline } from "../../src/report/headline.ts";
import { memberRows } from "../../src/report/member-rows.ts";
import { fakeTerminal } from "../support/terminal.ts";

const FILE = { path: "/db", format: "clustered", sizeBytes: 1_000 } as const;
const stalePid = { path: "/run/db.pid", pid: 812 };

function headlineOf(verdict: Verdict): string {
  const terminal = fakeTerminal();
  printHeadline(terminal, { health: verdict.health, verdict, notices: [], operations: [] });
  return terminal.text();
}

const codesOf = (verdict: Verdict): string[] => worstCauses(verdict).map(({ finding }) => finding.code);

function withDeadRelays(observation: Observation, ...names: string[]): Observation {
  const error = { code: "UNREACHABLE", message: "connection refused" } as const;
  const relays = names.map((member) => ({
    member,
    asked: { remote: "tcp:10.0.0.9:16641", isRelay: true },
    server: { ok: false, error, via: "tcp:10.0.0.9:16641", atMs: observation.endedMs, tookMs: 1 } as const,
  }));
  const databases = observation.databases.map(({ members }) => ({
    database: "OVN_Southbound",
    members: [...members, ...relays],
  }));
  return { ...observation, databases };
}

it.each([
  ["file-missing", {}],
  ["peer-down", { file: FILE }],
])("a stale PID file neither outranks nor explains %s", (code, disk) => {
  const judge = (more: object): Verdict =>
    assess(
      new SampleCluster(3)
        .kill(3)
        .disk(3, { process: "stopped", ...disk, ...more })
        .observation(),
    );
  const verdict = judge({ stalePid });
  expect(codesOf(verdict)).toEqual([code, "stale-pid-file"]);
  expect(worstCauses(verdict)[1]?.consequences).toEqual([]);
  expect(headlineOf(verdict)).toBe(headlineOf(judge({})));
});

it("lost data in the second database outranks a stopped member in the first", () => {
  const judge = (disk: object): Verdict["databases"] =>
    assess(
      new SampleCluster(3)
        .kill(3)
        .disk(3, { process: "stopped", ...disk })
        .observation(),
    ).databases;
  const causes = worstCauses({ databases: [...judge({ file: FILE }), ...judge({})] });
  expect(causes.map(({ finding }) => finding.code)).toEqual(["file-missing", "peer-down"]);
});

it("servers are called stopped only if every host says so, and the health stays unknown", () => {
  const built = new SampleCluster(3).kill(1).kill(2).kill(3);
  for (const index of [1, 2]) built.disk(index, { process: "stopped", file: FILE });
  expect(assess(built.observation()).databases[0]?.isStopped).toBeUndefined();
  const verdict = assess(built.disk(3, { process: "stopped", file: FILE }).observation());
  expect(verdict).toMatchObject({ health: "unknown", databases: [{ isStopped: true }] });
  expect(headlineOf(verdict)).toMatch(/^DOWN: /);
});

it("the loss of all relays outranks a stopped member, and names Kolla's unit", () => {
  const observation = withDeadRelays(new SampleCluster(3).kill(3).observation(), "a-relay1", "b-relay1");
  const relay = (name: string, host: string): object => ({
    name,
    nb: false,
    sb: { relay: true, remote: `tcp:${host}:16641` },
  });
  const members = [{ name: "a", address: "10.0.0.1" }, relay("a-relay1", "10.0.0.8"), relay("b-relay1", "10.0.0.9")];
  const remedyFor = (profile: string): string | undefined => {
    const site = parseSite(JSON.stringify({ profile, members }), "site.yaml");
    return worstCauses(withRelayStarts(site, assess(observation)))[0]?.finding.remedy.text;
  };
  expect(assess(observation).health).toBe("warning");
  expect(codesOf(assess(observation))).toEqual(["no-working-relay", "peer-down"]);
  expect(remedyFor("kolla")).toContain("systemctl start kolla-ovn_sb_db_relay_1-container.service");
  // The profile's own command would start a Raft member.
  expect(remedyFor("debian")).not.toContain("systemctl");
  expect(remedyFor("debian")).toMatch(/To start a-relay1, b-relay1, use the service .* add it as "start"/);
});

it("a member whose host refuses the login is not called hung", () => {
  const built = new SampleCluster(3).line(3, () => ({ lastMessageMs: 9_000, matchIndex: 90 }));
  const error = { code: "UNREACHABLE", message: "Host key verification failed.", isDenied: true } as const;
  const denied = { ok: false, error, via: "ssh", atMs: 0, tookMs: 1 } as const;
  Object.assign(built.at(3), { server: denied, status: denied, storage: undefined });
  expect(codesOf(assess(built.observation()))).toEqual(["peer-down"]);
});

it("a member that this leader has never heard is not shown as behind by the whole log", () => {
  const observation = new SampleCluster(3)
    .kill(3)
    .line(3, () => ({ matchIndex: 0 }))
    .observation();
  const [seen] = observation.databases;
  expect(seen && memberRows(seen, assess(observation).databases[0]).map(({ behind }) => behind)).toEqual(["", "0", ""]);
});

it("a silent keeper leads to the check that names its unit, and not to a second keeper", () => {
  expect(NOTICES.find(({ code }) => code === "keeper-silent")?.command).toEqual(["ovnha", "protect", "--check"]);
});
