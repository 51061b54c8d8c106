/** What a sandbox shows: commands to try, and its members. */
import { basename, isAbsolute } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { table } from "../terminal/text.ts";
import { wrap } from "../terminal/wrap.ts";
import type { Sandbox, Verb } from "./cluster.ts";

const SAMPLE_MS = 100;
const KEYS: Readonly<Record<string, Verb>> = {
  ...{ k: "kill", s: "stop", p: "pause", c: "cut" },
  ...{ w: "wipe", t: "start", h: "heal" },
};

/** Commands for another terminal. `program` is the path of this program; `tool` is an installed client of Open vSwitch. */
export function hintsText({ cluster, database, site }: Sandbox, program: string, tool: string | undefined): string {
  const isClone = program.endsWith(".ts");
  const typed = program.endsWith(".mjs") ? `node ${program}` : program;
  const ovnha = isClone ? "npm run ovnha --" : isAbsolute(program) && basename(program) === "ovnha" ? "ovnha" : typed;
  const isOvn = Object.values(DATABASE_NAMES).includes(database);
  const verbs = isOvn ? ["status", "restart", "backup take", "recover"] : ["status", "doctor"];
  const lines = [
    ...verbs.map((verb) => `${ovnha} ${verb} --site ${site}`),
    ...(isClone && database === DATABASE_NAMES.nb ? [`npm run example:watch-table -- --site ${site}`] : []),
    ...(tool === undefined ? [] : [tool.replace("REMOTE", cluster.remote)]),
  ];
  return `Try in another terminal:\n${lines.map((line) => `  ${line}\n`).join("")}\n`;
}

/** Shows the members and takes keys, until `q` is pressed or the signal is aborted. */
export async function showLive(sandbox: Sandbox, terminal: Terminal, signal: AbortSignal): Promise<void> {
  const { members } = sandbox.cluster;
  const quit = new AbortController();
  const view = { chosen: 0, note: "" };
  const act = (verb: Verb): void => {
    const name = members[view.chosen]?.name;
    view.note = verb === "heal" ? verb : `${verb} ${name}`;
    sandbox.act(verb, name).catch((error: Error) => {
      view.note = error.message;
    });
  };
  const screen = await terminal.openScreen({
    ...Object.fromEntries(Object.entries(KEYS).map(([key, verb]) => [key, () => act(verb)])),
    ...Object.fromEntries(members.map((_member, at) => [at, () => Object.assign(view, { chosen: at })])),
    q: () => quit.abort(),
  });
  try {
    await sample(AbortSignal.any([signal, quit.signal]), () => liveText(sandbox, terminal, view), screen.show);
  } finally {
    screen.close();
  }
}

/** Prints a line whenever the state of a member changes, until the signal is aborted. */
export function showLines(sandbox: Sandbox, terminal: Terminal, signal: AbortSignal): Promise<void> {
  return sample(
    signal,
    () => sandbox.cluster.members.map((member) => `${member.name} ${sandbox.stateOf(member)}`).join("; "),
    (text) => terminal.out(`${new Date().toISOString()} ${text}\n`),
  );
}

async function sample(signal: AbortSignal, read: () => string, onChange: (text: string) => void): Promise<void> {
  for (let last = ""; !signal.aborted; await pause(SAMPLE_MS, undefined, { signal }).catch(() => {})) {
    const text = read();
    if (text !== last) onChange(text);
    last = text;
  }
}

function liveText(sandbox: Sandbox, terminal: Terminal, { chosen, note }: { chosen: number; note: string }): string {
  const { bold, dim, green, red, yellow } = colours(terminal);
  const { members, leader } = sandbox.cluster;
  const rows = members.map((member, at) => {
    const state = sandbox.stateOf(member);
    const paint = state === "leader" ? green : state === "follower" ? String : yellow;
    const index = member.isRunning ? `${member.index}` : "";
    return [`${at === chosen ? ">" : " "} ${member.name}`, paint(state), index, member.remote];
  });
  const headline = leader === undefined ? red("no leader") : green(`leader: ${leader.name}`);
  const key = (letter: string, text: string): string => `${bold(letter)} ${dim(text)}`;
  const keys = [
    ...(members.length > 1 ? [key(`0-${members.length - 1}`, "select")] : []),
    ...Object.entries(KEYS).map(([letter, verb]) => key(letter, verb === "heal" ? "heal all" : verb)),
    key("q", "quit"),
  ];
  const lines = table(terminal, ["  member", "state", "index", "remote"], rows, { dispensable: ["remote"] });
  return wrap(terminal, `${bold(sandbox.database)}  ${headline}  ${dim(note)}\n${lines}\n${keys.join("  ")}`);
}
