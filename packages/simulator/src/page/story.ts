/** What the page plays: the reader's choices or a scenario, what the reader did to the cluster, and a seed. */
import { DEFAULT_VERSION } from "@ovnha/raft/internal";
import type { HeatMap } from "../plan/heat-map.ts";
import { type RestartPlan, type Wait, whatIf } from "../plan/what-if.ts";
import { readScenario, writeScenario } from "../scenario/file.ts";
import type { Scenario, Step } from "../scenario/scenario.ts";
import type { StopHow } from "../scenario/types.ts";
import type { StepAction } from "../verbs/table.ts";

/** The answers to the opening question. */
export type Choices = {
  readonly members: number;
  readonly profile: string;
  readonly electionTimerMs: number;
  readonly how: StopHow;
  readonly downMs: number;
  readonly wait: Wait;
  readonly wipe: boolean;
  /** Old ids are kicked: those of wiped members, and `ghosts`. */
  readonly kick: boolean;
  /** Configured ids that no server has when the plan begins. Default: 0. */
  readonly ghosts?: number | undefined;
  /** The real IDs of the first ghosts, whose servers may be only down. Any further ghosts are stale. */
  readonly silentIds?: readonly string[] | undefined;
};

export const FIRST_CHOICES: Choices = {
  members: 3,
  profile: DEFAULT_VERSION,
  electionTimerMs: 1000,
  how: "kill",
  downMs: 20_000,
  wait: 10_000,
  wipe: false,
  kick: false,
};

export const IF_ONLY_DOWN =
  "If an unresponsive server is only down or unreachable, bring it back before any restart. Remove its server ID only if the server is permanently gone.";

/** Returns the restart plan that the choices describe. */
export function planOf(choices: Choices): RestartPlan {
  const { kick, wipe, ghosts = 0 } = choices;
  return { ...choices, kick: kick && wipe, kickGhosts: kick && ghosts > 0 };
}

export type Act = "kill" | "stop" | "start" | "freeze" | "thaw" | "wipe" | "isolate" | "cut" | "heal" | "kick";

/** Something that the reader did. `other` is the second end of a link that is cut or healed. */
export type Click = {
  readonly atMs: number;
  readonly act: Act;
  readonly member: string;
  readonly other?: string | undefined;
};

export const ACTIONS: Readonly<Record<Act, (target: string, other: string) => StepAction>> = {
  kill: (target) => ({ do: "stop", target, how: "kill" }),
  stop: (target) => ({ do: "stop", target, how: "exit" }),
  start: (target) => ({ do: "start", target, boot: undefined }),
  freeze: (target) => ({ do: "pause", target, forMs: undefined }),
  thaw: (target) => ({ do: "resume", target }),
  wipe: (target) => ({ do: "wipe", target, what: "all" }),
  isolate: (target) => ({ do: "isolate", target, forMs: undefined }),
  cut: (target, other) => ({ do: "cut", between: [target, other], oneWay: false, forMs: undefined }),
  heal: () => ({ do: "heal" }),
  kick: () => ({ do: "kick", target: "ghosts" }),
};

export type Story = {
  readonly choices: Choices;
  /** The plain value of a scenario file. If there is one, it is played in place of the choices. */
  readonly scenario?: unknown;
  readonly clicks: readonly Click[];
  readonly seed: number;
};

/** What a file of the page has in it besides the script. */
export type Opening = { readonly scenario?: unknown; readonly seed: number; readonly map?: HeatMap | undefined };

/** The run goes on for this long after a click, so that its result can be seen. */
const AFTER_CLICK_MS = 60_000;

/**
 * Returns the place of the click that has cut this link, if it is still cut by that click. Only such a link can be healed
 * alone. For any other, a heal is one of all links.
 */
export function ownCut(clicks: readonly Click[], link: Omit<Click, "act">): number | undefined {
  const keyOf = ({ member, other }: Omit<Click, "act">): string => [member, other].sort().join();
  const open = new Map<string, number>();
  for (const [place, click] of clicks.entries()) {
    if (click.atMs > link.atMs) continue;
    if (click.act === "cut") open.set(keyOf(click), place);
    else if (click.act === "heal" && !open.delete(keyOf(click))) open.clear();
  }
  return open.get(keyOf(link));
}

/** The silent servers of a real cluster keep their disks, unless the reader kicks them. */
function plannedBy(choices: Choices): Scenario {
  const planned = whatIf(planOf(choices));
  if (choices.silentIds === undefined || choices.kick) return planned;
  const onlyDown = choices.silentIds.map((_, i) => `m${choices.members + i + 1}`);
  return {
    ...planned,
    steps: planned.steps.filter(({ action }) => action.do !== "wipe" || !onlyDown.includes(action.target)),
  };
}

/** Returns the scenario that is simulated and exported. Throws `ScenarioError` if there can be none. */
export function scenarioOf({ choices, scenario, clicks }: Story): Scenario {
  // Choices take the way through the file format too, which checks them and makes them equal to the exported YAML.
  const base = readScenario(scenario ?? writeScenario(plannedBy(choices)));
  if (clicks.length === 0) return base;
  // A step heals a single link by the name of the step that has cut it.
  const healed = clicks.map((click, i) => (click.act === "heal" ? ownCut(clicks.slice(0, i), click) : undefined));
  const nameOf = (place: number): string => `cut-${place + 1}-at-${clicks[place]?.atMs}`;
  const steps = clicks.map(({ atMs, act, member, other = "" }, i): Step => {
    const cut = healed[i];
    const action: StepAction = cut === undefined ? ACTIONS[act](member, other) : { do: "heal", what: nameOf(cut) };
    return { at: { ms: atMs }, action, line: undefined, ...(healed.includes(i) && { as: nameOf(i) }) };
  });
  // What the scenario expects and explains is not true of the changed one.
  const changed: Scenario = {
    ...base,
    reason: "",
    expect: {},
    found: undefined,
    steps: [...base.steps.filter(({ action }) => action.do !== "expect"), ...steps],
    forMs: Math.max(base.forMs, ...clicks.map(({ atMs }) => atMs + AFTER_CLICK_MS)),
  };
  return readScenario(writeScenario(changed));
}

/** Returns the story with one more click. Later clicks are dropped, because the reader went back to try something else. */
export function withClick(story: Story, click: Click): Story {
  return { ...story, clicks: [...story.clicks.filter(({ atMs }) => atMs <= click.atMs), click] };
}

/** Returns the story with other choices. It keeps the clicks on members that still exist, unless they were made in a scenario. */
export function withChoices({ choices: before, scenario, clicks, seed }: Story, change: Partial<Choices>): Story {
  const choices = { ...before, ...change };
  const exists = (name = "m1"): boolean => Number(name.slice(1)) <= choices.members + (choices.ghosts ?? 0);
  const kept = scenario === undefined ? clicks.filter(({ member, other }) => exists(member) && exists(other)) : [];
  return { choices, clicks: kept, seed };
}

/** Returns the story of the same cluster, to which nothing happens. */
export function calmStory({ choices, scenario, seed }: Story): Story {
  const planned = scenarioOf({ choices: { ...choices, ghosts: 0 }, scenario, clicks: [], seed });
  const about = { name: "calm", title: "A healthy cluster to experiment with", reason: "", found: undefined };
  const calm: Scenario = { ...planned, ...about, steps: [], expect: {}, forMs: 120_000 };
  return { choices, scenario: writeScenario(calm), clicks: [], seed };
}
