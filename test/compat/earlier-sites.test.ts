/** The members files and the `cluster.json` of abe56ec open as site files, with the meaning that they had. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parseSite } from "../../packages/cluster/src/site/parse.ts";
import { readSite } from "../../packages/cluster/src/index.ts";
import { copyOfStored } from "./folders.ts";

const parse = (content: object) => parseSite(JSON.stringify(content, undefined, 1), "old.json");
const described = (member: object, rest: object = {}) =>
  parse({ profile: "debian", ...rest, members: [{ name: "m1", runner: { kind: "local" }, ...member }] });

test("a members file keeps its layout and its runner, and a member serves only what it names", async () => {
  const { members, expected } = await readSite(join(copyOfStored("abe56ec"), "members-layout.yaml"));
  expect(expected).toEqual({ members: 3 });
  expect(members).toMatchObject([
    {
      host: { kind: "ssh", host: "127.0.0.1", port: 32801, user: "root" },
      serves: ["nb"],
      remotes: { nb: "tcp:127.0.0.1:32001" },
    },
  ]);
});

const SNAP = "/var/snap/microovn/common";
const POD = { kubectl: { pod: "db-0", namespace: "ovn", container: "db" } };

test.each([
  ["plain", "local", "/var/run/ovn", "/var/log/ovn", "/var/lib/ovn"],
  ["microovn", "local", `${SNAP}/run/ovn`, `${SNAP}/logs`, `${SNAP}/data/central/db`],
  ["kube-ovn", POD, "/var/run/ovn", "/var/log/ovn", "/etc/ovn"],
  ["kube-ovn", "local", "/var/run/ovn", "/var/log/ovn", "/etc/ovn"],
  ["ovn-kubernetes", POD, "/var/run/ovn", "/var/log/ovn", "/etc/ovn"],
  ["openshift", POD, "/var/run/ovn", "/var/log/ovn", "/etc/ovn"],
])("the layout %s with the runner %j has its paths", (layout, runner, run, logs, files) => {
  const [member] = parse({ layout, members: [{ name: "m1", runner }] }).members;
  expect(member).toMatchObject({
    serves: ["nb", "sb"],
    tools: runner === POD ? { kind: "pod", ...POD.kubectl } : { kind: "local" },
  });
  const { controlSocket, logFile, file } = member!.databases.sb;
  // /var/run is a link to /run.
  expect([controlSocket.replace(/^\/run/, "/var/run"), logFile, file]).toEqual([
    `${run}/ovnsb_db.ctl`,
    `${logs}/ovsdb-server-sb.log`,
    `${files}/ovnsb_db.db`,
  ]);
});

test("appctl becomes the prefix of the tools, and a pod gets no commands of a host", () => {
  const member = { name: "m1", nb: { remote: ["tcp:a:1"] }, runner: POD, appctl: ["nsenter", "-a", "ovs-appctl"] };
  expect(parse({ members: [member] }).members[0]).toMatchObject({
    remotes: { nb: "tcp:a:1" },
    databases: { nb: { toolPrefix: ["nsenter", "-a"], stop: [], start: [] } },
  });
});

test("cluster.json keeps every address, path and command", async () => {
  const path = join(copyOfStored("abe56ec"), "cluster.json");
  const { layout, members } = JSON.parse(readFileSync(path, "utf8"));
  const { identity, ...profile } = layout;
  expect(await readSite(path)).toMatchObject({
    identity,
    profile: { name: "debian", ...profile },
    members: members.map(({ runner, ...same }: { runner: object }) => ({ ...same, host: runner })),
  });
});

test("cluster.json keeps its runners, values, shared paths and keys", () => {
  const site = described(
    {
      runner: { kind: "ssh", host: "a", port: 2 },
      values: { unit: "db" },
      askedAt: "here",
      remotes: { nb: "ssl:a:1" },
    },
    {
      here: { kind: "ssh", host: "b" },
      clientArgs: ["--private-key=/k", "-c", "/c", "--ca-cert", "/a"],
      databases: { nb: { logFile: "/l", stop: [["halt", "{unit}"]] } },
    },
  );
  expect(site).toMatchObject({
    here: { kind: "ssh", host: "b" },
    tls: { key: "/k", certificate: "/c", ca: "/a", verifyHost: false },
    members: [
      { host: { kind: "ssh", host: "a", port: 2 }, databases: { nb: { logFile: "/l", stop: [["halt", "db"]] } } },
    ],
  });
});

test.each<[() => unknown, RegExp]>([
  [() => described({}, { clientArgs: ["--timeout=5"] }), /old.json:\d+:\d+: clientArgs .* --timeout/],
  [() => described({}, { here: { kind: "kubectl", pod: "p" } }), /here cannot be a pod/],
  [() => described({ adresses: {} }), /adresses/],
  [() => described({ databases: { nb: { logfile: "/l" } } }), /members\[0\]\.nb/],
  [
    () => described({ runner: { kind: "ssh", host: "a" }, remotes: { nb: "tcp:127.0.0.1:6641" } }),
    /remotes.nb .* a server on this machine/,
  ],
  [() => parse({ members: [{ name: "m1", nb: "tcp:a:1", appctl: ["ctl"] }] }), /appctl must end with ovs-appctl/],
  [() => parse({ members: [{ name: "m1", nb: { remote: ["tcp:a:1", "tcp:b:1"] } }] }), /several addresses/],
  [
    () => parse({ members: [{ name: "m1", databases: { IC: "tcp:a:1" }, appctl: ["nsenter", "ovs-appctl"] }] }),
    /members\[0\]\.appctl .*"databases"/,
  ],
  [() => parse({ layout: "suse", members: [{ name: "m1" }] }), /layout .*plain/],
])("what cannot be translated is refused with its place: %#", (read, message) => {
  expect(read).toThrow(message);
});
