/** Advice fits the situation: one cause is reported once, and nothing is advised that is already true or does not exist. */
import { noAnswer, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import {
  adviceOf,
  advised,
  recommends,
  renderAdvice,
  withoutSiteFile,
  type WithRemedy,
} from "../../src/advice/advice.ts";
import { assess, explainPaste, type MemberObservation } from "../../src/core.ts";
import { FINDINGS } from "../../src/findings/index.ts";
import { groupByCause } from "../../src/verdict/causes.ts";
import { NOTICES } from "../../src/notices/notices.ts";

import { adviceIn } from "../paste/samples.ts";
import { CASES } from "./cases.ts";

const logOf = (...texts: string[]): string =>
  texts.map((text, at) => `2026-03-02T11:00:1${at}.000Z|0001${at}|${text}\n`).join("");

/** Returns a cluster in which the client ports of some members do not answer. `#` stands for the member's number. */
function silent(remote: string, listener: string | undefined, members = [1, 2, 3]): SampleCluster {
  const built = new SampleCluster(3);
  for (const index of members) {
    built.at(index).server = { ...noAnswer, via: remote.replace("#", String(index)) };
    if (listener !== undefined) built.at(index).listeners = [listener.replace("#", String(index))];
    if (remote.includes("["))
      built.at(index).change((status) => JSON.parse(JSON.stringify(status).replace(/10\.0\.0\.(\d)/g, "[fd00::$1]")));
  }
  return built;
}

test.each([
  ["no network listener", "critical", "no network listener", silent("tcp:10.0.0.#:6642", "punix:/sb.sock")],
  ["an old IP address", "critical", "192.0.2.9", silent("tcp:10.0.0.#:6642", "ptcp:6642:192.0.2.9")],
  ["an IPv6 site", "critical", "only IPv4", silent("tcp:[fd00::#]:6642", "ptcp:6642")],
  ["one working member", "warning", "no network listener", silent("tcp:10.0.0.#:6642", "punix:/sb.sock", [1, 2])],
  ["a firewall", "warning", "firewall", silent("tcp:10.0.0.#:6642", "ptcp:6642")],
  ["unknown listeners", "warning", "firewall", silent("tcp:10.0.0.#:6642", undefined)],
  ["a translated address", "warning", "10.0.0.3", silent("tcp:192.0.2.#:6642", "ptcp:6642:10.0.0.#")],
  ["a mistyped port", "warning", "Correct the port", silent("tcp:10.0.0.#:6652", "ptcp:6642")],
])("silent client ports with %s are one %s cause", (_name, weight, text, built) => {
  const causes = groupByCause(assess(built.observation()).databases[0]?.findings ?? []);
  expect(causes.filter(({ finding }) => finding.code === "client-port-silent")).toMatchObject([
    { weight, finding: { remedy: { text: expect.stringContaining(text) } } },
  ]);
});

test("every remedy that advises a version has a text for servers that run it", () => {
  for (const { code, remedy } of Object.values(FINDINGS))
    expect(remedy.ifUpgraded?.version, code).toBe(/Open vSwitch ([\d.]+) or later/.exec(remedy.text)?.[1]);
});

test.each([
  ["2.17.9", true],
  ["unknown", true],
  ["3.1.0", false],
  ["3.10.0", false],
])("on version %s, an upgrade to 3.1 is advised: %s", (version, isAdvised) => {
  const transfers = Array.from({ length: 8 }, () => "raft|INFO|Transferring leadership to write a snapshot.");
  const advice = adviceIn(logOf(`ovsdb_server|INFO|ovsdb-server (Open vSwitch) ${version}`, ...transfers));
  expect([advice.includes("Upgrade"), advice.includes("rewriting rows")]).toEqual([isAdvised, true]);
});

test.each([
  [5, true],
  [60, false],
  [180, false],
])("after probe timeouts of %i s, an interval of 60 s is advised: %s", (seconds, isAdvised) => {
  const drop = `reconnect|ERR|tcp:192.0.2.1:6642: no response to inactivity probe after ${seconds} seconds`;
  const [notice] = explainPaste(logOf("ovn_northd|INFO|started", drop, drop, drop)).logs[0]?.notices ?? [];
  expect(notice?.command.join().includes("60000")).toBe(isAdvised);
});

const REMEDIES: readonly WithRemedy[] = [
  ...Object.values(FINDINGS).flatMap(({ remedy }) => [
    { remedy },
    { remedy: remedy.ifUpgraded },
    { remedy: remedy.untilConfirmed, advice: remedy.adviceUntilConfirmed },
  ]),
  ...NOTICES,
  ...CASES.flatMap(({ make, size = 3, expected }) => {
    const built = new SampleCluster(size);
    make(built);
    return assess(built.observation(), { expected }).databases[0]?.findings ?? [];
  }),
].filter(({ remedy }) => remedy !== undefined);

test("every remedy declares its commands, and its need for a site file", () => {
  for (const { text, command, needs } of REMEDIES.flatMap(adviceOf)) {
    expect(text).not.toMatch(/`ovnha |\[object /);
    expect(text.includes("{command}"), text).toBe(command !== undefined);
    expect(text.includes("site file"), text).toBe(needs === "site-file");
  }
});

test("every remedy still gives advice to a user without a site file", () => {
  for (const item of REMEDIES) {
    const text = renderAdvice(adviceOf(item));
    expect(withoutSiteFile(item), text).not.toEqual([]);
    expect(recommends(advised(withoutSiteFile(item)), "recover"), text).toBe(recommends(item, "recover"));
    expect(text).not.toMatch(/site file[^.]*\. Otherwise/);
  }
});

test("a text that a program has set takes precedence over the advice", () => {
  expect(adviceOf({ remedy: "Call us." })).toEqual([{ text: "Call us." }]);
  expect(adviceOf({ remedy: { ...FINDINGS["peer-down"].remedy, text: "Call us." } })).toEqual([{ text: "Call us." }]);
});

test("advice about a pasted log mentions no site file", () => {
  const advice = adviceIn("ovsdb-server: nb.db: record 7 shows that the server left the cluster");
  expect([advice.includes("ovnha recover"), advice.includes("site file")]).toEqual([true, false]);
});

test("a user without a site file is not told to stop a server that was only listed twice", () => {
  expect(renderAdvice(withoutSiteFile(FINDINGS["cloned-file"]))).toMatch(/twice.*Otherwise.*Stop only/);
});

test.each([
  ["control sockets", "local-tls-unusable", (seen: MemberObservation) => seen],
  ["only client addresses", "no-answer", ({ status: _status, ...seen }: MemberObservation) => seen],
])("with %s, a certificate that this machine lacks is not blamed on the cluster", (_name, code, limit) => {
  const built = new SampleCluster(3);
  for (const index of [1, 2, 3])
    built.at(index).server = {
      ...noAnswer,
      via: `ssl:10.0.0.${index}:6642`,
      error: { ...noAnswer.error, connectError: "unreadable" },
    };
  const observation = built.observation();
  const databases = observation.databases.map((each) => ({
    ...each,
    members: each.members.map(limit),
  }));
  const findings = assess({ ...observation, databases }).databases[0]?.findings ?? [];
  expect(findings.map((finding) => [finding.code, recommends(finding, "recover")])).toEqual([[code, false]]);
});
