/** Snapshots and sites for the tests of pages. */
import type { Site } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { assess, type Observation } from "@ovnha/cluster/core";
import { findProfile } from "@ovnha/cluster/internal/core";
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import type { Snapshot } from "../../src/page/status-page.ts";

export const EVIL = `"'><img src=x onerror=alert(1)></pre></title><script>alert(1)</script>\u202E`;

export function snapshotOf(observation: Observation): Snapshot {
  const verdict = assess(observation);
  const commands = verdict.health === "ok" ? [] : ["ovnha doctor"];
  return { source: "site.yaml", observation, verdict, health: verdict.health, operations: [], notices: [], commands };
}

/** A broken cluster with hostile text wherever a member or a file can put some. */
export function hostileSnapshot(): Snapshot {
  const cluster = new SampleCluster(3).kill(3);
  cluster.at(1).logText = `${EVIL}\n${"x".repeat(100_000)}`;
  const hostile = JSON.stringify(EVIL).slice(1, -1);
  const text = JSON.stringify(cluster.observation()).replace(/node\d|:6643|follower|ECONN|OVN_S/g, `$&${hostile}`);
  return { ...snapshotOf(JSON.parse(text)), source: EVIL, commands: [EVIL] };
}

/** Names and addresses are as long as those of a large installation. */
export function siteOf(profile: string, size: number): Site {
  const set = findProfile(profile).pods?.statefulSets?.nb;
  const members = Array.from({ length: size }, (_, index) => {
    if (set !== undefined) return { name: `${set}-${index}` };
    const address = `172.118.100.20${index + 1}`;
    return { name: `prod-control-plane-${index + 1}`, address, ssh: `root@${address}` };
  });
  return parseSite(JSON.stringify({ profile, members, backups: "/var/backups/ovn" }), "site.yaml");
}

/** Returns the text of each `code` element. */
export function commandsOf(page: string): string[] {
  return [...page.matchAll(/<code>([^<]*)<\/code>/g)].map(([, text = ""]) =>
    text.replace(/&#(\d+);/g, (_, code) => String.fromCharCode(Number(code))),
  );
}
