/** Episodes in which Kube-OVN masters are replaced or return. The site's members are `NODE_IPS`, which only an upgrade changes. */
import type { NodeChange, Story } from "./story.ts";

/** Returns when the episode ends, in seconds. */
type Replacement = (story: Story, at: number) => number;

/** A labelled node whose pod never runs, because no upgrade adds it to `NODE_IPS`. */
const SPARE = "m99";

/** Puts a new master in the place of an old one in `NODE_IPS`. The new one is labelled at `labelledAt`. */
function upgrade(story: Story, old: string, labelledAt: number, at: number, boot: "join" | "bootstrap" = "join"): void {
  const [name, addedAt] = story.addHost(at, boot === "bootstrap");
  if (boot === "bootstrap") story.at(addedAt, { start: name, boot });
  story.nodes.push({ at: labelledAt, name, is: "ready" });
  story.edits.push({ at: addedAt, add: name, drop: old });
  story.hosts.splice(story.hosts.indexOf(old), 1);
  story.hosts.push(name);
}

/** Replaces the oldest master, and destroys its machine. The upgrade restarts the other pods in turn. */
const replace =
  (how: "exit" | "powerloss", isUpgradeFirst: boolean = false): Replacement =>
  (story, at) => {
    const [old = "", ...others] = story.hosts;
    const retiredAt = how === "exit" ? at : at + story.span() / 8;
    const upgradeAt = isUpgradeFirst ? at + 1 : retiredAt + 25 + story.span() / 4;
    story.at(at, { stop: old, how });
    story.at(retiredAt + 5, { wipe: old });
    if (how === "powerloss") story.nodes.push({ at, name: old, is: "not ready" });
    story.nodes.push({ at: retiredAt, name: old, is: "retired" });
    story.silences.push({ member: old, from: at, to: Infinity });
    upgrade(story, old, at, upgradeAt);
    for (const [place, member] of others.entries())
      story.at(upgradeAt + 8 * (place + 1), { restart: member, how: "exit", down: "3s" });
    return upgradeAt + 8 * others.length + 10;
  };

const SINGLE = { planned: replace("exit"), abrupt: replace("powerloss"), "NODE_IPS first": replace("exit", true) };

const inARow =
  (count: number): Replacement =>
  (story, begin) => {
    let at = begin;
    for (let done = 0; done < count; done++) at = story.pick(Object.values(SINGLE))(story, at);
    return at;
  };

/** Powers a master off for longer than the evidence time, while a successor is labelled. Returns when it is back with its disk. */
function absence(story: Story, name: string, at: number, is: NodeChange["is"]): number {
  const backAt = at + 60 + story.span() / 2;
  story.at(at, { stop: name, how: "powerloss" });
  story.at(backAt, { start: name, boot: "same-disk" });
  story.nodes.push({ at, name: SPARE, is: "ready" }, { at, name, is }, { at: backAt, name, is: "ready" });
  return backAt;
}

/** Only the absent master keeps the last writes: the others miss them or are wiped. `NODE_IPS` may lose that master meanwhile. */
const newestIsAbsent =
  (change?: "shorter" | "replaced"): Replacement =>
  (story, begin) => {
    const [newest = "", stale = "", ...wiped] = story.hosts;
    const at = begin + 2 + story.draw(8);
    story.at(begin, { isolate: stale, for: `${at + 1 - begin}s` });
    for (const member of story.draw(2) === 0 ? wiped : [stale, ...wiped]) story.at(at, { wipe: member });
    if (change === "shorter") story.edits.push({ at: at + 5, drop: newest });
    if (change === "replaced") upgrade(story, newest, at, at + 5, story.pick(["join", "bootstrap"]));
    return absence(story, newest, at, change === undefined ? "not ready" : "retired");
  };

export const REPLACEMENTS: Readonly<Record<string, Replacement>> = {
  ...SINGLE,
  "two in a row": inARow(2),
  "three in a row": inARow(3),
  "NotReady, and back": (story, at) => absence(story, story.pick(story.hosts), at, "not ready"),
  "NotReady, and back with the newest data": newestIsAbsent(),
  "a deleted Node returns": (story, at) => absence(story, story.pick(story.hosts), at, "retired"),
  "NODE_IPS shrinks during an outage": newestIsAbsent("shorter"),
  "NODE_IPS changes during an outage": newestIsAbsent("replaced"),
};
