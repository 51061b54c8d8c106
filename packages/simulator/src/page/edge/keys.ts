/** The actions on the cluster, and the keys of the page. */
import type { MemberState } from "../members.ts";
import type { Act } from "../story.ts";
import type { Session } from "./session.ts";

export type Button = { readonly act: Act; readonly text: string; readonly key: string; readonly about: string };

export const FOR_MEMBER: readonly Button[] = [
  { act: "kill", text: "Kill", key: "k", about: "kills the server immediately (SIGKILL)" },
  { act: "stop", text: "Stop", key: "s", about: "stops the server gracefully; a leader transfers leadership first" },
  { act: "wipe", text: "Wipe", key: "w", about: "kills the server and empties its disk" },
  { act: "start", text: "Start", key: "u", about: "starts the server; after a wipe, it rejoins under a new server ID" },
  { act: "freeze", text: "Freeze", key: "f", about: "suspends the server process (SIGSTOP)" },
  { act: "thaw", text: "Thaw", key: "t", about: "resumes a frozen server" },
  { act: "isolate", text: "Cut off", key: "c", about: "cuts all of the member's network links" },
];

export const FOR_CLUSTER: readonly Button[] = [
  { act: "heal", text: "Heal links", key: "h", about: "restores all network links" },
  {
    act: "kick",
    text: "Kick stale IDs",
    key: "g",
    about: "removes server IDs that no running server uses from the Raft configuration",
  },
];

const isDown = (state: MemberState): boolean => state === "down" || state === "wiped";

/** Whether an action would change something at the moment that is shown. */
export function hasEffect({ shown, chosen }: Session, act: Act): boolean {
  const member = shown?.moment.members[chosen];
  if (shown === undefined || member === undefined) return false;
  const { members, cause } = shown.moment;
  const { state } = member;
  const effects: Record<Act, boolean> = {
    kill: !isDown(state),
    stop: !isDown(state),
    wipe: state !== "wiped",
    start: isDown(state),
    freeze: !isDown(state) && state !== "frozen",
    thaw: state === "frozen",
    isolate: members.length > 1,
    cut: true,
    heal: members.some(({ cutTo }) => cutTo.length > 0),
    kick: cause.ghosts > 0,
  };
  return effects[act];
}

/** While the worker computes, what is shown is old, so it cannot say that an action has no effect. */
export function press(session: Session, act: Act): void {
  if (session.story !== session.shown?.story || hasEffect(session, act)) session.act(act);
}

export function followKeys(session: Session): void {
  const steps = new Map<string, () => void>([
    ["b", () => session.step("backUs")],
    ["n", () => session.step("nextUs")],
    ["m", () => session.step("messageUs")],
  ]);
  const commands = new Map<string, () => void>([
    ["p", () => session.play(!session.isPlaying)],
    ["r", () => session.seek(0)],
    ["z", () => session.undo()],
    ["Escape", () => session.tour(-1)],
  ]);
  for (const { key, act } of [...FOR_MEMBER, ...FOR_CLUSTER]) commands.set(key, () => press(session, act));
  for (let place = 0; place < 9; place++) commands.set(`${place + 1}`, () => session.select(place));
  addEventListener("keydown", (event) => {
    const isTyping = event.target instanceof Element && event.target.matches("select,textarea,[type=number]");
    // Only a step repeats while its key is held.
    const command = steps.get(event.key) ?? (event.repeat ? undefined : commands.get(event.key));
    if (command === undefined || !session.hasKeys || isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    command();
  });
}
