/** `ovnha keep`: watches the cluster, proposes repairs, and carries out those that the site file allows. */
import { setTimeout as pause } from "node:timers/promises";
import type { Site } from "@ovnha/cluster";
import { databasesOf } from "@ovnha/cluster/core";
import type { KeeperDecision } from "@ovnha/operations/core";
import { Keeper } from "@ovnha/operations/watch";
import type { Command } from "commander";
import { memoryOf } from "../site/memory.ts";
import type { CommandContext } from "../command.ts";
import type { KubernetesFlags } from "../site/kubernetes.ts";
import { readSiteFor, resolveSite, siteArguments } from "../site/site.ts";
import { option, time } from "../terminal/arguments.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJsonLine } from "../terminal/json.ts";
import { visibleLine } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { Alertmanager } from "./alertmanager.ts";
import { Webhook } from "./webhook.ts";

type Flags = KubernetesFlags & { readonly site?: string; readonly interval: number; readonly json?: boolean };

const HELP = `
It only proposes, unless the site file allows more:
  keeper: { may: [start, remove-ids, rejoin, hand-over, contain, rebuild] }
Only with "rebuild" does it make a new cluster, and never from a backup.`;

const INTERVAL_MS = { least: 100, most: 30_000 };

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .option("--site <file>", "the site file; it is read again in each round")
    .addOption(option("--interval <time>", "between two rounds", time, "10s"))
    .option("--json", "one JSON object for each event")
    .addHelpText("after", HELP)
    .action(async (flags: Flags) => {
      if (flags.interval < INTERVAL_MS.least || flags.interval > INTERVAL_MS.most)
        throw new UsageError("--interval must be from 100ms to 30s");
      const site = await resolveSite(flags, terminal);
      if (site.path === undefined || databasesOf(site).length === 0)
        throw new UsageError("keep needs a site file with the members of OVN's databases; write one with: ovnha init");
      await keep(site, site.path, flags, terminal);
      end(EXIT.good);
    });
}

async function keep(first: Site, path: string, flags: Flags, terminal: Terminal): Promise<void> {
  const { signal } = terminal;
  let site = first;
  const log = new Log(flags, terminal);
  const memory = memoryOf(site, terminal);
  const keeper = new Keeper({
    workFolder: memory.folder,
    stateFolder: memory.folder,
    signal,
    onDecision: async (decision, budget) => {
      const { state, text } = decision;
      log.decision(decision);
      void log.flush(site);
      await memory
        .recordDecision({ atMs: Date.now(), state, text, ...budget })
        .catch((error: Error) =>
          log.error(`the decision cannot be stored for ovnha metrics: ${error.message}; set XDG_STATE_HOME`),
        );
    },
    onQuorum: (database, hasQuorum) => {
      log.quorum(database, hasQuorum);
      void log.flush(site);
    },
    onProgress: (progress) => {
      if (progress.type === "step") log.line("step", progress.step.title);
    },
  });
  let rights: string | undefined;
  while (!signal.aborted) {
    try {
      // The wanted members may have changed. While the file is not valid, nothing is decided.
      site = await readSiteFor(path, flags).catch((error: Error) => {
        throw new Error(log.blind(error.message), { cause: error });
      });
      if (rights !== rightsOf(site)) log.line("limits", rightsOf(site));
      rights = rightsOf(site);
      const result = await keeper.round(site);
      if (result !== undefined) log.result(result.outcome, result.text);
    } catch (error) {
      if (!signal.aborted) log.error((error as Error).message);
    }
    void log.flush(site);
    await pause(flags.interval, undefined, { signal }).catch(() => {});
  }
  // A keeper that has ended no longer sees a repair, so its last request for one must not outlive it.
  const last = await memory.lastDecision().catch(() => undefined);
  if (last !== undefined && last.state !== "idle")
    await memory.recordDecision({ ...last, state: "waiting", text: "the keeper has ended" }).catch(() => {});
  await log.flush(site);
}

function rightsOf({ keeper }: Site): string {
  const { may = [] } = keeper ?? {};
  return may.length === 0 ? "the keeper only proposes" : `the keeper may: ${may.join(", ")}`;
}

/** An error that lasts is printed again after this time, in ms. */
const REPEAT_MS = 600_000;

/** Prints each event once. The webhook and the Alertmanager get those that a person should know of. */
class Log {
  readonly #onFailure = (text: string): void => {
    if (this.#isNew(text)) this.line("error", text);
  };
  readonly #webhook = new Webhook(this.#onFailure);
  readonly #alertmanager = new Alertmanager(this.#onFailure);
  readonly #flags: Flags;
  readonly #terminal: Terminal;
  #decided: string | undefined;
  #posted: string | undefined;
  readonly #errors = new Map<string, number>();

  constructor(flags: Flags, terminal: Terminal) {
    this.#flags = flags;
    this.#terminal = terminal;
  }

  decision(decision: KeeperDecision): void {
    const { state } = decision;
    const text = decision.text + nextOf(decision, siteArguments(this.#flags));
    const needsPerson = state === "needs-person" || state === "stopped";
    this.#alertmanager.set({ alertname: "OvnKeeperNeedsPerson" }, needsPerson ? text : undefined);
    // A reason may contain a count or an age that changes in every round.
    const gist = state + ("key" in decision ? decision.key : text.replace(/ \d+ /g, " "));
    if (this.#decided !== gist) this.line(state, text);
    this.#decided = gist;
    const isQuiet = state === "waiting" || (state === "idle" && this.#posted === undefined);
    if (isQuiet || this.#posted === this.#decided) return;
    this.#posted = this.#decided;
    this.#post(state, text);
  }

  /** Without its site file the keeper sees no outage, so this is an alert too. The next decision ends it. Returns its text. */
  blind(reason: string): string {
    const text = `the keeper watches and repairs nothing until you correct the site file: ${reason}`;
    this.#alertmanager.set({ alertname: "OvnKeeperNeedsPerson" }, text);
    this.#decided = undefined;
    return text;
  }

  quorum(database: string, hasQuorum: boolean): void {
    const event = hasQuorum ? "quorum" : "no-quorum";
    const text = hasQuorum ? `${database} has a quorum again` : `${database} has no quorum, and commits no write`;
    this.line(event, text);
    this.#post(event, text);
    this.#alertmanager.set({ alertname: "OvnClusterNoQuorum", database }, hasQuorum ? undefined : text);
  }

  async flush({ keeper, members }: Site): Promise<void> {
    const names = members.map(({ name }) => name).sort();
    await Promise.all([
      this.#webhook.flush(keeper?.webhook),
      this.#alertmanager.flush(keeper?.alertmanager, names.join(",")),
    ]);
  }

  result(outcome: string, what: string): void {
    const next = `. A server may be left stopped; run: ovnha recover${siteArguments(this.#flags)}`;
    const text = outcome === "failed" ? what + next : what;
    this.#posted = outcome;
    this.line(outcome, text);
    this.#post(outcome, text);
  }

  error(text: string): void {
    if (!this.#isNew(text)) return;
    this.line("error", text);
    this.#post("error", text);
  }

  line(event: string, text: string): void {
    const at = new Date().toISOString();
    if (this.#flags.json === true) printJsonLine(this.#terminal, { at, event, text });
    else print(this.#terminal, `${at} ${event}: ${visibleLine(text)}\n`);
  }

  #post(event: string, text: string): void {
    this.#webhook.add({ at: new Date().toISOString(), event, text: `ovnha keep, ${event}: ${text}` });
  }

  #isNew(error: string): boolean {
    for (const [text, atMs] of this.#errors) if (performance.now() - atMs > REPEAT_MS) this.#errors.delete(text);
    if (this.#errors.has(error)) return false;
    this.#errors.set(error, performance.now());
    return true;
  }
}

function nextOf(decision: KeeperDecision, site: string): string {
  if (decision.state === "stopped") return `. Find the cause with: ovnha doctor${site}`;
  if (decision.state === "needs-person") return `. Run: ovnha recover${site}`;
  if (decision.state !== "proposing") return "";
  const other = decision.right === "hand-over" ? "" : `, or run: ovnha recover${site}`;
  return `. To allow it, add ${decision.right} to keeper.may in the site file${other}`;
}
