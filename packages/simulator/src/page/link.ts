/** A story and a moment as the fragment of a link. */
import { formatDuration, durationMs } from "../scenario/duration.ts";
import { ScenarioError } from "../scenario/error.ts";
import type { StopHow } from "../scenario/types.ts";
import { type Act, ACTIONS, type Choices, type Click, FIRST_CHOICES, type Story } from "./story.ts";

export const LINK_MAX = 32_000;
const MEMBERS_MAX = 16;

export type Place = { readonly story: Story; readonly atUs: number };

/** Returns the fragment, without `#`. A scenario has its release in it. */
export function fragmentOf({ story: { choices, scenario, clicks, seed }, atUs }: Place): string {
  const { members, profile, electionTimerMs, how, downMs, wait, wipe, kick, ghosts = 0, silentIds } = choices;
  const planned = {
    members,
    ovs: profile,
    timer: formatDuration(electionTimerMs),
    how,
    down: formatDuration(downMs),
    wait: typeof wait === "number" ? formatDuration(wait) : wait,
    wipe: wipe ? "yes" : "no",
    kick: kick ? "yes" : "no",
    ...(ghosts > 0 && { ghosts }),
    ...(silentIds && { silent: silentIds.join("-") }),
  };
  const done = clicks.map(({ atMs, act, member, other }) => [atMs, act, member, ...(other ? [other] : [])].join("-"));
  const values = {
    ...(scenario === undefined ? planned : { scenario: JSON.stringify(scenario) }),
    ...(done.length > 0 && { did: done.join("_") }),
    seed,
    at: (atUs / 1e6).toFixed(6).replace(/\.?0+$/, ""),
  };
  return new URLSearchParams(
    Object.entries(values).map(([key, value]): [string, string] => [key, `${value}`]),
  ).toString();
}

function refuse(key: string, value: string, wanted: string): never {
  throw new ScenarioError(`"${key}" is "${value.slice(0, 40)}", but must be ${wanted}`);
}

const KEYS = "members ovs timer how down wait wipe kick ghosts silent scenario did seed at".split(" ");

/** Reads a fragment. Throws `ScenarioError` if it is too large or malformed; `scenarioOf` checks the rest. */
export function placeOf(fragment: string): Place {
  if (fragment.length > LINK_MAX)
    throw new ScenarioError(`it has ${fragment.length} characters, but the limit is ${LINK_MAX}`);
  const values = new URLSearchParams(fragment);
  for (const key of values.keys())
    if (!KEYS.includes(key)) throw new ScenarioError(`"${key.slice(0, 40)}" is not one of ${KEYS.join(", ")}`);
  const read = <T>(key: string, wanted: string, parse: (text: string) => T | undefined): T | undefined => {
    const text = values.get(key);
    return text === null ? undefined : (parse(text) ?? refuse(key, text, wanted));
  };
  const whole = (key: string, min: number, max: number): number | undefined =>
    read(key, `a whole number from ${min} to ${max}`, (text) =>
      /^\d+$/.test(text) && Number(text) >= min && Number(text) <= max ? Number(text) : undefined,
    );
  const time = (key: string): number | undefined => read(key, "a time such as 20s", durationMs);
  const flag = (key: string): boolean =>
    read(key, "yes or no", (text) => (text === "yes" ? true : text === "no" ? false : undefined)) ?? false;
  const wait = values.get("wait");
  const ghosts = whole("ghosts", 0, MEMBERS_MAX);
  const silentIds = read("silent", "server IDs such as 0996-52b7", (text) =>
    /^[0-9a-f]{4}(-[0-9a-f]{4}){0,15}$/.test(text) ? text.split("-") : undefined,
  );
  const choices: Choices = {
    members: whole("members", 1, MEMBERS_MAX) ?? FIRST_CHOICES.members,
    profile: values.get("ovs") ?? FIRST_CHOICES.profile,
    electionTimerMs: time("timer") ?? FIRST_CHOICES.electionTimerMs,
    how: (values.get("how") ?? FIRST_CHOICES.how) as StopHow,
    downMs: time("down") ?? FIRST_CHOICES.downMs,
    wait: wait === "healthy" || wait === "joined" ? wait : (time("wait") ?? FIRST_CHOICES.wait),
    wipe: flag("wipe"),
    kick: flag("kick"),
    ...(ghosts !== undefined && { ghosts }),
    ...(silentIds && { silentIds }),
  };
  const story: Story = {
    choices,
    scenario: read("scenario", "JSON; the link may have been truncated", jsonOf),
    clicks: (values.get("did")?.split("_") ?? []).map(clickOf),
    seed: whole("seed", 0, Number.MAX_SAFE_INTEGER) ?? 1,
  };
  const seconds = read("at", "seconds", (text) => (/^\d{1,9}(\.\d+)?$/.test(text) ? Number(text) : undefined));
  return { story, atUs: Math.round((seconds ?? 0) * 1e6) };
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function clickOf(text: string): Click {
  const [, atMs, act = "", member = "", other] = /^(\d{1,12})-([a-z]+)-(m\d+)(?:-(m\d+))?$/.exec(text) ?? [];
  if (!Object.hasOwn(ACTIONS, act)) refuse("did", text, "an action such as 12000-kill-m1");
  return { atMs: Number(atMs), act: act as Act, member, ...(other !== undefined && { other }) };
}
