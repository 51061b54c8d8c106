/** Random schedules: faults that overlap, an operator who acts without looking, and a site file that may be out of date. */
import { parseSite } from "@ovnha/cluster";
import { majorityOf, type Site } from "@ovnha/cluster/core";
import { drawsOf, readScenario, type Scenario } from "@ovnha/simulator/core";
import { DAY_MS } from "../../src/keeper/attempts.ts";
import type { AgentOptions, Kill } from "./agent.ts";
import type { BackupFaults } from "./continuous.ts";

export interface Schedule extends AgentOptions {
  readonly seed: number;
  readonly scenario: Scenario;
  /** The members at the beginning. */
  readonly members: readonly string[];
  readonly mounts: readonly Mount[];
  /** The names of its episodes. */
  readonly episodes: readonly string[];
  /** Undefined if the site has no continuous backup. */
  readonly backup?: BackupFaults | undefined;
}

/** From this seed on, the site has a continuous backup, the keeper may restore it, and every schedule has an outage. */
export const FIRST_WITH_BACKUP = 100_001;

type Mount = { readonly atMs: number; readonly member: string; readonly isMounted: boolean };

/** Faults begin until then, and have ended at `CALM`. Then an operator starts every server that has a file. In seconds. */
const [LAST_FAULT, CALM, END] = [110, 280, 310];
const RELEASES = ["2.17.12", "3.1.0", "3.3.9", "3.7.1"];

class Story {
  readonly draw: (range: number) => number;
  readonly steps: Record<string, unknown>[] = [];
  /** The hosts that faults can hit. */
  readonly hosts: string[];
  readonly edits: { readonly at: number; readonly add?: string; readonly retire?: string }[] = [];
  readonly mounts: Mount[] = [];
  readonly silences: { readonly member: string; readonly from: number; readonly to: number }[] = [];
  #count: number;
  #addedAt = 0;

  constructor(seed: number) {
    this.draw = drawsOf(seed);
    this.#count = this.draw(5) === 0 ? 5 : 3;
    this.hosts = Array.from({ length: this.#count }, (_, index) => `m${index + 1}`);
  }

  at(seconds: number, step: Record<string, unknown>): void {
    this.steps.push({ at: `${Math.round(seconds * 1_000)}ms`, ...step });
  }

  /** From 3 s to 2 minutes, so that some faults end before the keeper acts, some while it does, and some after it. */
  span(): number {
    return 3 + this.draw(117_000) / 1_000;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.draw(choices.length)]!;
  }

  /** The host boots without its disk, and its start script finds an empty folder. */
  bootUnmounted(member: string, seconds: number, start: object): void {
    this.mounts.push({ atMs: seconds * 1_000 - 1, member, isMounted: false });
    this.at(seconds, { start: member, ...start });
    this.mounts.push({ atMs: (seconds + this.span()) * 1_000, member, isMounted: true });
  }

  /** Adds a host, which joins through its start script or has no file. Hosts are numbered in the order of their arrival. */
  addHost(seconds: number, isBare: boolean): [name: string, seconds: number] {
    const name = `m${++this.#count}`;
    this.#addedAt = Math.max(seconds, this.#addedAt + 1);
    this.at(this.#addedAt, { join: name });
    if (isBare) this.at(this.#addedAt, { wipe: name });
    return [name, this.#addedAt];
  }
}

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

export function scheduleOf(seed: number): Schedule {
  const story = new Story(seed);
  const { draw, hosts, edits, mounts, silences } = story;
  const members = [...hosts];
  const times = Array.from({ length: 2 + draw(3) }, () => 12 + draw(LAST_FAULT * 1_000) / 1_000).sort((a, b) => a - b);
  const hasBackup = seed >= FIRST_WITH_BACKUP;
  // Half of the schedules without a backup have an outage.
  const outageAt = times[draw(hasBackup ? times.length : 2 * times.length)];
  const outages = hasBackup && draw(4) > 0 ? TOTAL_OUTAGES : OUTAGES;
  const episodes = times.map((at) => {
    const [name, episode] = story.pick(Object.entries(at === outageAt ? outages : EPISODES));
    if (hosts.length > 0) episode(story, at, story.pick(hosts));
    return name;
  });
  story.at(CALM, { heal: "all" });
  for (const member of hosts) story.at(CALM, { start: member, boot: "same-disk" });
  const scenario = readScenario({
    version: 1,
    name: `schedule-${seed}`,
    cluster: { members: members.length, profile: RELEASES[draw(RELEASES.length)] },
    clients: [{ kind: "writer", rate: "1/s" }],
    schedule: story.steps.sort((a, b) => Number.parseInt(String(a["at"]), 10) - Number.parseInt(String(b["at"]), 10)),
    run: { for: `${END}s` },
  });
  const siteAt = (nowMs: number): Site => {
    const made = edits.filter(({ at }) => at * 1_000 <= nowMs);
    const retired = made.flatMap(({ retire }) => retire ?? []);
    const wanted = [...members, ...made.flatMap(({ add }) => add ?? [])].filter((name) => !retired.includes(name));
    return siteOf(wanted, retired, hasBackup);
  };
  return {
    seed,
    scenario,
    members,
    mounts,
    episodes,
    siteAt,
    unreachableAt: (nowMs) =>
      silences.filter(({ from, to }) => from * 1_000 <= nowMs && nowMs < to * 1_000).map(({ member }) => member),
    past: { rows: story.pick([0, 900, 900, 900]), ageMs: story.pick([DAY_MS, 100 * DAY_MS]) },
    on: draw(3) === 0 ? members[draw(members.length)] : undefined,
    kill: killOf(story),
    backup: hasBackup ? backupOf(story, outageAt ?? 0) : undefined,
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
