/** Random schedules: faults that overlap, an operator who acts without looking, and a site file that may be out of date. */
import { parseSite } from "@ovnha/cluster";
import type { Site } from "@ovnha/cluster/core";
import { drawsOf, readScenario, type Scenario } from "@ovnha/simulator/core";
import type { AgentOptions } from "./agent.ts";

export interface Schedule extends AgentOptions {
  readonly scenario: Scenario;
  /** The members at the beginning. */
  readonly members: readonly string[];
}

/** Faults begin until then, and have ended at `CALM`. Then an operator starts every server that has a file. In seconds. */
const [LAST_FAULT, CALM, END] = [110, 280, 310];
const RELEASES = ["2.17.12", "3.1.0", "3.3.9", "3.7.1"];

class Story {
  readonly draw: (range: number) => number;
  readonly steps: Record<string, unknown>[] = [];
  /** The hosts that faults can hit. */
  readonly hosts: string[];
  readonly edits: { readonly at: number; readonly add?: string; readonly retire?: string }[] = [];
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

export function scheduleOf(seed: number): Schedule {
  const story = new Story(seed);
  const { draw, hosts, edits } = story;
  const members = [...hosts];
  const episodes = Object.values(EPISODES);
  const times = Array.from({ length: 2 + draw(3) }, () => 12 + draw(LAST_FAULT * 1_000) / 1_000).sort((a, b) => a - b);
  for (const at of times)
    if (hosts.length > 0) episodes[draw(episodes.length)]?.(story, at, hosts[draw(hosts.length)] ?? "");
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
    return siteOf(wanted, retired);
  };
  return {
    scenario,
    members,
    siteAt,
    on: draw(3) === 0 ? members[draw(members.length)] : undefined,
    killedAtMs: draw(3) === 0 ? draw(CALM * 1_000) : undefined,
  };
}

const sites = new Map<string, Site>();
const addressOf = (name: string): string => `10.0.0.${name.slice(1)}`;

/** A keeper with all rights, which acts ten times sooner than by default. */
export function siteOf(members: readonly string[], retired: readonly string[] = []): Site {
  const text = JSON.stringify({
    members: members.map((name) => ({ name, address: addressOf(name), ssh: name, sb: false })),
    keeper: {
      may: ["start", "remove-ids", "rejoin", "hand-over"],
      retired: retired.map(addressOf),
      evidenceSeconds: 30,
    },
  });
  const site = sites.get(text) ?? parseSite(text, "site.yaml");
  sites.set(text, site);
  return site;
}
