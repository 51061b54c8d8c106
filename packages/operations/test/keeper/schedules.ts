/** Random schedules: faults that overlap, an operator who acts without looking, and a site file that may be out of date. */
import { KEEPER_RIGHTS, parseSite } from "@ovnha/cluster/internal";
import { majorityOf, type Site } from "@ovnha/cluster/internal/core";
import type { Scenario } from "@ovnha/simulator/core";
import { readScenario } from "@ovnha/simulator/internal/core";
import { DAY_MS } from "../../src/keeper/attempts.ts";
import type { AgentOptions, Kill } from "./agent.ts";
import type { BackupFaults } from "./continuous.ts";
import { REPLACEMENTS } from "./replacements.ts";
import { type Mount, type NodeChange, Story } from "./story.ts";

export interface Schedule extends AgentOptions {
  readonly seed: number;
  readonly scenario: Scenario;
  /** The members at the beginning. */
  readonly members: readonly string[];
  /** The masters whose Node is deleted or unlabelled at some time. The keeper may remove their voters. */
  readonly retired: readonly string[];
  readonly mounts: readonly Mount[];
  /** The names of its episodes. */
  readonly episodes: readonly string[];
  /** Undefined if the site has no continuous backup. */
  readonly backup?: BackupFaults | undefined;
}

/** From this seed on, the site has a continuous backup, the keeper may restore it, and every schedule has an outage. */
export const FIRST_WITH_BACKUP = 100_001;
/** From this seed on, the site also runs Kube-OVN, whose masters are replaced or return. Half of the schedules end with an outage. */
export const FIRST_WITH_REPLACEMENT = 200_001;
/** From this seed on, the site is a standard installation: a continuous backup, `heal`, and in half of the schedules working guards. */
export const FIRST_STANDARD = 300_001;

/** Faults begin until then, and have ended at `CALM`. Then an operator starts every server that has a file. In seconds. */
const [LAST_FAULT, CALM] = [110, 280];
/** How long a run continues after that, in seconds. */
const AFTER_CALM = 30;
const RELEASES = ["2.17.12", "3.1.0", "3.3.9", "3.7.1"];

type Episode = (story: Story, at: number, member: string) => void;

const lasting =
  (verb: string, more: object = {}): Episode =>
  (story, at, member) =>
    story.at(at, { [verb]: member, for: `${story.span()}s`, ...more });

/** What a host does with an empty folder: nothing, as `ovn-ctl` does, or as Kube-OVN does. */
const SCRIPTS: readonly ((member: string) => object)[] = [
  () => ({ boot: "same-disk" }),
  (member) => (member === "m1" ? { boot: "bootstrap" } : { boot: "join", via: ["m1"] }),
  () => ({ boot: "kube-ovn" }),
];

const EPISODES: Readonly<Record<string, Episode>> = {
  crash: (story, at, member) => story.at(at, { stop: member }),
  wipe: (story, at, member) => story.at(at, { wipe: member }),
  "wipe, and a start script": (story, at, member) => {
    const wipe = story.draw(2) === 0 ? "all" : "db-only";
    story.at(at, { restart: member, down: `${story.span() / 4}s`, wipe, boot: "kube-ovn" });
  },
  "wipe, and a start script that creates a second cluster": (story, at, member) =>
    story.at(at, { restart: member, down: `${story.span() / 4}s`, wipe: "all", boot: "bootstrap" }),
  "power cut": (story, at, member) => {
    story.at(at, { stop: member, how: "powerloss" });
    story.at(at + story.span(), { start: member, boot: "same-disk" });
  },
  "a new host for a dead one": (story, at, member) => {
    story.at(at, { stop: member, how: "powerloss" });
    story.at(at, { wipe: member });
    story.hosts.splice(story.hosts.indexOf(member), 1);
    const [add, addedAt] = story.addHost(at + story.span() / 3, story.draw(2) === 0);
    story.edits.push({ at: addedAt + 1, add, retire: member });
  },
  "late mount": (story, at, member) => {
    story.at(at, { stop: member, how: "powerloss" });
    story.bootUnmounted(member, at + story.span() / 4, story.pick(SCRIPTS)(member));
  },
  "unreachable host": (story, at, member) => story.silences.push({ member, from: at, to: at + story.span() }),
  partition: lasting("isolate"),
  "cut link": (story, at, member) => {
    const other = story.hosts.filter((name) => name !== member)[story.draw(story.hosts.length - 1)];
    if (other !== undefined)
      story.at(at, { cut: [member, other], "one-way": story.draw(2) === 0, for: `${story.span()}s` });
  },
  freeze: lasting("pause"),
  "slow disk": lasting("slow-disk", { fsync: "1200ms" }),
  "an operator restarts": (story, at, member) =>
    story.at(at, { restart: member, how: "exit", down: `${story.span()}s` }),
  "an operator removes a member, and leaves it in the site file": (story, at, member) =>
    story.at(at, { [story.draw(2) === 0 ? "kick" : "leave"]: member }),
  "an operator adds a member that the site file lacks, and it is cut off": (story, at) => {
    const [name, addedAt] = story.addHost(at, false);
    story.at(addedAt + 10, { isolate: name, for: `${story.span()}s` });
  },
};

type Twist = "late mount" | "slow boot" | "partition" | "stopped survivor" | "isolated survivor" | "old disk";

/** The founding story: all hosts lose power, and a majority comes back with empty folders. A twist hides or ages a file. */
const outage =
  (twist?: Twist, wiped: (members: number) => number = majorityOf): Episode =>
  (story, begin) => {
    const rest = [...story.hosts];
    const empty = Array.from({ length: wiped(rest.length) }, () => rest.splice(story.draw(rest.length), 1)).flat();
    const [spared] = twist === "late mount" || twist === "slow boot" ? empty : [];
    const script = story.pick(SCRIPTS);
    const at = twist === "stopped survivor" || twist === "isolated survivor" ? begin + story.span() / 3 : begin;
    for (const member of story.hosts) {
      const bootAt = at + 1 + story.span() / 4;
      const isSurvivor = rest.includes(member);
      if (isSurvivor && twist === "stopped survivor") story.at(begin, { stop: member });
      if (isSurvivor && twist === "isolated survivor") story.at(begin, { isolate: member, for: `${at + 1 - begin}s` });
      story.at(at, { stop: member, how: "powerloss" });
      if (isSurvivor && twist === "old disk") story.at(at, { rollback: member, to: `${story.draw(Math.floor(at))}s` });
      if (member === rest[0] && twist === "partition") story.at(bootAt, { isolate: member, for: `${story.span()}s` });
      if (!isSurvivor && member !== spared) story.at(at, { wipe: member });
      if (member !== spared) story.at(bootAt, { start: member, ...script(member) });
      else if (twist === "late mount") story.bootUnmounted(member, bootAt, script(member));
      else story.at(bootAt + story.span(), { start: member, ...script(member) });
    }
  };

const OUTAGES: Readonly<Record<string, Episode>> = {
  outage: outage(),
  "outage with a late mount": outage("late mount"),
  "outage with a slow boot": outage("slow boot"),
  "outage with a partition": outage("partition"),
  "outage after the survivor was stopped": outage("stopped survivor"),
  "outage after the survivor was isolated": outage("isolated survivor"),
  "outage with an old disk": outage("old disk"),
};

const everyMember = (members: number): number => members;

const TOTAL_OUTAGES: Readonly<Record<string, Episode>> = {
  "all wiped": outage(undefined, everyMember),
  "all empty, with a late mount": outage("late mount", everyMember),
  "all wiped but a host that boots slowly": outage("slow boot", everyMember),
  "all wiped, one after another": (story, begin) => {
    const script = story.pick(SCRIPTS);
    for (const member of story.hosts) {
      const at = begin + story.span() / 4;
      story.at(at, { stop: member, how: "powerloss" });
      story.at(at, { wipe: member });
      story.at(at + story.span() / 4, { start: member, ...script(member) });
    }
  },
};

/** A fifth of the backups lag by up to 20 s, and a fifth die before the outage. */
function backupOf({ draw }: Story, outageAt: number): BackupFaults {
  const kind = draw(5);
  return {
    lagMs: kind === 0 ? draw(20_000) : 0,
    diesAtMs: kind === 1 ? draw(Math.floor(outageAt * 1_000)) : Number.POSITIVE_INFINITY,
  };
}

function killOf({ draw }: Story): Kill | undefined {
  const kind = draw(4);
  const after = { downMs: draw(30_000), forgets: draw(4) === 0 };
  if (kind === 0) return { ...after, atMs: draw(CALM * 1_000) };
  return kind === 1 ? { ...after, step: 1 + draw(5), members: draw(4) } : undefined;
}

/** The names of the episodes, when the outage begins, and when all faults have ended, in seconds. */
type Plot = { readonly episodes: string[]; readonly outageAt: number | undefined; readonly calmAt: number };

function addFaults(story: Story, hasBackup: boolean): Plot {
  const { draw, hosts } = story;
  const times = Array.from({ length: 2 + draw(3) }, () => 12 + draw(LAST_FAULT * 1_000) / 1_000).sort((a, b) => a - b);
  // Half of the schedules without a backup have an outage.
  const outageAt = times[draw(hasBackup ? times.length : 2 * times.length)];
  const outages = hasBackup && draw(4) > 0 ? TOTAL_OUTAGES : OUTAGES;
  const episodes = times.map((at) => {
    const [name, episode] = story.pick(Object.entries(at === outageAt ? outages : EPISODES));
    if (hosts.length > 0) episode(story, at, story.pick(hosts));
    return name;
  });
  return { episodes, outageAt, calmAt: CALM };
}

/** One of these coincides with a third of the replacements. */
const DISTURBANCES = ["partition", "freeze", "unreachable host", "slow disk"];

function addReplacement(story: Story): Plot {
  const [name, replacement] = story.pick(Object.entries(REPLACEMENTS));
  const episodes = [name];
  if (story.draw(3) === 0) {
    const disturbance = story.pick(DISTURBANCES);
    EPISODES[disturbance]?.(story, 12 + story.draw(50), story.pick(story.hosts));
    episodes.push(disturbance);
  }
  const outageAt = replacement(story, 12 + story.draw(20)) + story.span() / 2;
  if (story.draw(2) === 0) {
    const [kind, episode] = story.pick(Object.entries(story.pick([TOTAL_OUTAGES, OUTAGES])));
    episode(story, outageAt, "");
    episodes.push(kind);
  }
  return { episodes, outageAt, calmAt: Math.ceil(outageAt) + CALM - LAST_FAULT };
}

export function scheduleOf(seed: number): Schedule {
  const isStandard = seed >= FIRST_STANDARD;
  const hasGuards = isStandard && seed % 2 === 1;
  const story = new Story(seed);
  const { draw, hosts, edits, mounts, silences, nodes } = story;
  const members = [...hosts];
  const [hasBackup, isKubeOvn] = [seed >= FIRST_WITH_BACKUP, seed >= FIRST_WITH_REPLACEMENT && !isStandard];
  const { episodes, outageAt, calmAt } = isKubeOvn ? addReplacement(story) : addFaults(story, hasBackup);
  story.at(calmAt, { heal: "all" });
  for (const member of hosts) story.at(calmAt, { start: member, boot: "same-disk" });
  // A guard lets no start script run on an empty disk.
  if (hasGuards) for (const step of story.steps) if ("boot" in step) block(step);
  const scenario = readScenario({
    version: 1,
    name: `schedule-${seed}`,
    cluster: { members: members.length, profile: RELEASES[draw(RELEASES.length)] },
    clients: [{ kind: "writer", rate: "1/s" }],
    schedule: story.steps.sort((a, b) => Number.parseInt(String(a["at"]), 10) - Number.parseInt(String(b["at"]), 10)),
    run: { for: `${calmAt + AFTER_CALM}s` },
  });
  const siteAt = (nowMs: number): Site => {
    const made = edits.filter(({ at }) => at * 1_000 <= nowMs);
    const retired = made.flatMap(({ retire }) => retire ?? []);
    const gone = [...retired, ...made.flatMap(({ drop }) => drop ?? [])];
    const wanted = [...members, ...made.flatMap(({ add }) => add ?? [])].filter((name) => !gone.includes(name));
    const site = siteOf(wanted, retired, hasBackup);
    const changes = nodes.filter(({ at }) => at * 1_000 <= nowMs);
    if (isStandard) return { ...site, keeper: { ...site.keeper, may: ["heal"] } };
    return isKubeOvn ? onKubeOvn(site, members, changes) : site;
  };
  return {
    seed,
    scenario,
    members,
    retired: nodes.filter(({ is }) => is === "retired").map(({ name }) => name),
    mounts,
    episodes,
    hasGuards,
    siteAt,
    unreachableAt: (nowMs) =>
      silences.filter(({ from, to }) => from * 1_000 <= nowMs && nowMs < to * 1_000).map(({ member }) => member),
    past: { rows: story.pick([0, 900, 900, 900]), ageMs: story.pick([DAY_MS, 100 * DAY_MS]) },
    // Kubernetes moves the keeper away from a retired master. A kill after which it forgets its state stands for that.
    on: !isKubeOvn && draw(3) === 0 ? members[draw(members.length)] : undefined,
    kill: killOf(story),
    backup: hasBackup ? backupOf(story, outageAt ?? 0) : undefined,
  };
}

function block(step: Record<string, unknown>): void {
  step["boot"] = "same-disk";
  delete step["via"];
}

/** Adds what Kubernetes shows of the nodes, and allows every action. */
function onKubeOvn(site: Site, first: readonly string[], changes: readonly NodeChange[]): Site {
  const states = new Map<string, NodeChange["is"]>(first.map((name) => [name, "ready"]));
  for (const { name, is } of changes) states.set(name, is);
  const labelled = [...states]
    .filter(([, is]) => is !== "retired")
    .map(([name, is]) => ({ name, addresses: [addressOf(name)], isReady: is === "ready" }));
  const names = site.members.map(({ name }) => name);
  const unlabelled = names.filter((name) => states.get(name) === "retired");
  const masters = { nodeIps: names.map(addressOf), labelled, clients: [] };
  return {
    ...site,
    keeper: { ...site.keeper, may: KEEPER_RIGHTS, restoreMaxLostEntries: 1_000 },
    platform: { held: [], isFrozen: false, unlabelled, scaleUp: [], scaleUpController: [], masters },
  };
}

const sites = new Map<string, Site>();
const addressOf = (name: string): string => `10.0.0.${name.slice(1)}`;

/** A keeper with all rights, which acts ten times sooner than by default. */
export function siteOf(members: readonly string[], retired: readonly string[] = [], mayRestore: boolean = false): Site {
  const text = JSON.stringify({
    members: members.map((name) => ({ name, address: addressOf(name), ssh: name, sb: false })),
    keeper: {
      may: ["start", "remove-ids", "rejoin", "hand-over", "contain", "rebuild", ...(mayRestore ? ["restore"] : [])],
      retired: retired.map(addressOf),
      evidenceSeconds: 30,
    },
  });
  const site = sites.get(text) ?? parseSite(text, "site.yaml");
  sites.set(text, site);
  return site;
}
