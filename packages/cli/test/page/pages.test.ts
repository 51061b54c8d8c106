/** The status page and the one-page runbook as text. `browser.long.test.ts` opens them. */
import { readFileSync } from "node:fs";
import { diagnose, parseSite } from "@ovnha/cluster/internal";
import { assess } from "@ovnha/cluster/core";
import { PROFILES } from "@ovnha/cluster/internal/core";
import { CLUSTER_ID, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { describe, expect, test } from "vitest";
import { onePage } from "../../src/page/one-page.ts";
import { statusPage } from "../../src/page/status-page.ts";
import { run } from "../support/terminal.ts";
import { commandsOf, EVIL, hostileSnapshot, siteOf, snapshotOf } from "./samples.ts";

const linksOf = (page: string): string[] =>
  [...page.matchAll(/<title>(node\d and [^<]*)/g)].map(([, text = ""]) => text);

describe("the status page", () => {
  test("begins with the verdict and the next command, and has no script", () => {
    const page = statusPage(snapshotOf(new SampleCluster(3).kill(3).observation()));
    expect(page).toMatch(/<title>warning: [\s\S]*a member is down[\s\S]*<code>ovnha doctor<[\s\S]*<section/);
    expect(page).toContain("default-src 'none'; style-src 'unsafe-inline'; script-src 'none';");
    expect(statusPage(snapshotOf(new SampleCluster(3).observation()))).not.toContain("What to do");
  });

  test("draws links that are up, down, and up in one direction", () => {
    const cluster = new SampleCluster(4).kill(4);
    cluster.at(2).change(({ connections = [] }) => ({
      connections: connections.map((link) =>
        link.direction === "out" && link.nickname === "3333" ? { ...link, isConnected: false } : link,
      ),
    }));
    expect(linksOf(statusPage(snapshotOf(cluster.observation())))).toEqual([
      ...["node1 and node2: link up", "node1 and node3: link up", "node1 and node4: link down"],
      ...["node2 and node3: one way", "node2 and node4: link down", "node3 and node4: link down"],
    ]);
  });

  test("does not present the leader of another cluster as the leader", () => {
    const cluster = new SampleCluster(3).kill(2);
    const other = JSON.stringify(cluster.at(1)).replaceAll(CLUSTER_ID, CLUSTER_ID.replace("1111", "9999"));
    Object.assign(cluster.at(1), JSON.parse(other));
    cluster.at(3).change(() => ({ role: "candidate", leader: "unknown" }));
    const observation = cluster.observation();
    const verdict = assess(observation, { expected: { clusterIds: { OVN_Southbound: CLUSTER_ID } } });
    const page = statusPage({ ...snapshotOf(observation), verdict });
    expect(page).not.toContain("leader node1");
    expect(page).toMatch(/<th scope="row">node1<small>[^<]*<\/small><\/th><td[^>]*><span[^>]*>other cluster/);
    expect(linksOf(page).join()).not.toContain("node1");
  });

  test("has the command of each notice, but gives no advice while an operation is under way", () => {
    const notices = [
      { code: "backup-stale", severity: "warning", text: "old", remedy: "Take one.", command: "ovnha backup take" },
    ] as const;
    const snapshot = { ...snapshotOf(new SampleCluster(3).kill(3).observation()), notices };
    expect(commandsOf(statusPage(snapshot))).toEqual(["ovnha doctor", "ovnha backup take"]);
    const operations = [{ state: "running", text: "a restore runs", remedy: "wait until it ends" }] as const;
    const page = statusPage({ ...snapshot, ...diagnose(snapshot.verdict, [], true), operations });
    expect(page).toContain("Do not change");
    expect(page.match(/→[^<]*|<code>/g)).toEqual(["→ wait until it ends"]);
  });

  test("escapes and shortens hostile text", () => {
    const page = statusPage(hostileSnapshot(), { ageMs: 0, failure: EVIL });
    expect(page).toContain("&#60;img src=x");
    expect(page.match(/<img|<script|\u202E/g)).toEqual(["<script"]);
    expect(page).not.toContain("x".repeat(2_001));
  });
});

describe("the one-page runbook", () => {
  const commands = (profile: string): string[] => commandsOf(onePage(siteOf(profile, 3), "/etc/site.yaml", 0));

  test("has the commands of the layout, each once", () => {
    expect(commands("debian").join("\n")).toContain("systemctl start ovn-ovsdb-server-sb.service");
    expect(commands("debian")).toContain("ssh root@172.118.100.203");
    expect(commands("kube-ovn").filter((text) => /^kubectl (label|exec.*Northbound)/.test(text))).toEqual([
      "kubectl exec --namespace=kube-system POD -c ovn-central -- ovs-appctl -T 5 -t /var/run/ovn/ovnnb_db.ctl cluster/status OVN_Northbound",
      "kubectl label node MEMBER kube-ovn/role=master --overwrite",
    ]);
  });

  test.each(PROFILES.map(({ name }) => name))("%s: no command stops or removes anything", (profile) => {
    // On RPM hosts, a restart of the unit is what starts a server that has died.
    const lines = commands(profile).map((text) =>
      text.replace(/if grep -qsx ovsdb-server .*; else systemctl restart/, ""),
    );
    expect(lines.filter((text) => /\b(stop|restart|delete|rm|mv|kick)\b|replicas=0/.test(text))).toEqual([]);
  });

  test("reads files on a volume through the pod, and has the caution of the layout", () => {
    const page = onePage(siteOf("kube-ovn-hcp", 3), "/etc/site.yaml", 0);
    expect(commandsOf(page).filter((text) => /^kubectl exec .* POD -c ovn-central -- grep /.test(text))).toHaveLength(
      2,
    );
    expect(page).toContain("Do not scale the StatefulSet down");
  });

  test("names the members whose paths differ, and quotes the paths", () => {
    const members = [{ name: "one", nb: { file: "/a b/nb.db" } }, { name: "two" }];
    const found = commandsOf(onePage(parseSite(JSON.stringify({ members }), "site.yaml"), "/etc/site.yaml", 0));
    expect(found.filter((text) => text.startsWith("grep")).map((text) => text.split("*\"' ")[1])).toEqual([
      ...["'/a b/nb.db'  # one", "/var/lib/ovn/ovnnb_db.db  # two", "/var/lib/ovn/ovnsb_db.db"],
    ]);
  });

  test("uses only commands and options that ovnha has", () => {
    const sections = readFileSync(new URL("../../../../docs/reference/commands.md", import.meta.url), "utf8").split(
      "\n## ovnha ",
    );
    const lines = commands("debian").filter((text) => text.startsWith("ovnha "));
    expect(lines.length).toBeGreaterThan(4);
    for (const [, name, ...words] of lines.map((text) => text.split(" "))) {
      const known = sections.find((text) => text.startsWith(`${name}\n`))?.match(/(?<=`)--[\w-]+/g);
      expect(known).toEqual(expect.arrayContaining(["--site", ...words.filter((word) => word.startsWith("--"))]));
    }
  });

  test("needs a site file", async () => {
    const ran = await run("runbook", "--one-page", "--nb", "tcp:10.0.0.1:6641");
    expect(ran).toMatchObject({ code: 64, out: "", err: expect.stringContaining("ovnha init") });
  });
});
