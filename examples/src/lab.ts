/** Where an example runs: an `ovnha sandbox` that lives as long as the example, or the cluster that `--site` describes. */
import { randomUUID } from "node:crypto";
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { observe, readSite, type Site, unixctl } from "@ovnha/cluster";
import { hostRunners, serverRowOf, tlsOf } from "@ovnha/cluster/internal";
import { openNorthbound } from "@ovnha/ovn";
import type { OpenOptions } from "@ovnha/client";
import { endCommands, IS_SOURCE, OVNHA_COMMAND, ovnha } from "./ovnha.ts";

export interface Example {
  /** What follows `npm` in a clone. Default: `run example:NAME`. */
  readonly name?: string;
  readonly about: string;
  /** What the example does to the cluster of `--site`. Undefined: it accepts no `--site`. */
  readonly onSite?: string;
}

export const WRITES_ONE_SWITCH = "adds one switch named ovnha-example-…, and removes it";

/** Limit for an election, for a command of the sandbox, and for the copy of a file, in ms. */
export const WAIT_MS = 60_000;

/** Limit for each step at the end of an example, in ms. */
const END_MS = 15_000;

export class Lab {
  readonly site: Site;
  /** For files of the example. It is removed at the end. */
  readonly folder: string;
  readonly #control: string | undefined;
  readonly #added: string[] = [];

  constructor(site: Site, folder: string, control?: string) {
    this.site = site;
    this.folder = folder;
    this.#control = control;
  }

  /** False for the cluster of `--site`. */
  get isOwn(): boolean {
    return this.#control !== undefined;
  }

  get members(): string[] {
    return this.site.members.filter(({ serves }) => serves.includes("nb")).map(({ name }) => name);
  }

  /** What `openNorthbound` needs to reach all members of the Northbound database. */
  connection(): Pick<OpenOptions, "remote" | "tls"> {
    return { remote: this.site.members.flatMap(({ remotes }) => remotes.nb ?? []), tls: tlsOf(this.site) };
  }

  /** Waits until a member leads the Northbound database, and returns its name. */
  async leader(): Promise<string> {
    for (const endMs = performance.now() + WAIT_MS; performance.now() < endMs; await pause(50)) {
      const { databases } = await observe(this.site, { databases: ["nb"], extras: [] });
      const leader = databases[0]?.members.find((one) => serverRowOf(one)?.leader && serverRowOf(one)?.connected);
      if (leader !== undefined) return leader.member;
    }
    throw new Error(`the cluster has no leader after ${WAIT_MS / 1000} s; find the cause with: ovnha doctor`);
  }

  /** Copies the Northbound file of a member from its host, and returns the path of the copy. */
  async copyFile(member: string): Promise<string> {
    const file = this.site.members.find(({ name }) => name === member)?.databases.nb.file ?? "";
    const copy = join(this.folder, `${encodeURIComponent(member)}.db`);
    writeFileSync(copy, "");
    const onStdout = (chunk: Uint8Array): void => appendFileSync(copy, chunk);
    const result = await hostRunners(this.site)[member]?.run("cat", ["--", file], { onStdout, timeoutMs: WAIT_MS });
    if (result?.exitCode !== 0) throw new Error(`cannot read the database file of ${member}: ${result?.stderr.trim()}`);
    return copy;
  }

  /** Does something to a member of the sandbox. `kill` is a power cut; `wipe` also loses the disk. */
  async act(verb: "kill" | "wipe" | "start", member: string): Promise<void> {
    await unixctl(this.#ownControl(), { timeoutMs: WAIT_MS }).call(verb, [member]);
  }

  /** Gives the sandbox something to lose. */
  async addSwitches(count: number): Promise<void> {
    this.#ownControl();
    await using db = await openNorthbound({ ...this.connection(), retryWrites: true });
    await db.transact((tx) => {
      for (let number = 0; number < count; number++) tx.insert("Logical_Switch", { name: `sw${number}` });
    });
  }

  /** Returns the names of all switches, as a new client sees them. */
  async switches(): Promise<Set<string>> {
    await using db = await openNorthbound(this.connection());
    return new Set((await db.select("Logical_Switch", { columns: ["name"] })).map(({ name }) => name));
  }

  /** Has the switches of these names removed however the example ends. Call it before the insert, whose reply may be lost. */
  removeAtEnd(...names: readonly string[]): void {
    this.#added.push(...names);
  }

  /** Removes those switches. It waits for `running` first, because an insert could follow the removal. */
  async cleanUp(running: Promise<unknown>): Promise<void> {
    if (this.#added.length === 0) return;
    await Promise.race([running.catch(() => {}), pause(END_MS, undefined, { ref: false })]);
    try {
      const signal = AbortSignal.timeout(END_MS);
      await using db = await openNorthbound({ ...this.connection(), signal, retryWrites: true });
      for (const name of this.#added)
        await db.transact((tx) => void tx.where("Logical_Switch", { name }).delete(), { signal });
    } catch (error) {
      const commands = this.#added.map((name) => `--if-exists ls-del ${name}`).join(" -- ");
      console.error(
        `the example's switch may still exist: ${(error as Error).message}\nremove it with: ovn-nbctl ${commands}`,
      );
      process.exitCode = 1;
    }
  }

  #ownControl(): string {
    if (this.#control === undefined)
      throw new Error("this step is only allowed in a sandbox; run the example without --site");
    return this.#control;
  }
}

/** Returns a name for a row of an example, which no row of yours has. */
export function exampleName(): string {
  return `ovnha-example-${randomUUID().slice(0, 8)}`;
}

/** Starts a sandbox, and ends it when `run` has ended. */
export async function inSandbox(folder: string, run: (lab: Lab) => Promise<void>): Promise<void> {
  await using sandbox = ovnha(["sandbox", "--json"], "pipe");
  for await (const line of sandbox.lines) {
    const { site, control } = JSON.parse(line) as { readonly site?: string; readonly control?: string };
    if (site !== undefined) return await run(new Lab(await readSite(site), folder, control));
  }
  throw new Error(`the sandbox did not start; to see why, run: ${OVNHA_COMMAND} sandbox`);
}

/** Runs an example on a sandbox, or on the cluster of `--site`. */
export function inLab(example: Example, run: (lab: Lab) => Promise<void>): Promise<void> {
  return inFolder(example, (folder) => inSandbox(folder, run), run);
}

/** Runs an example to its end. Exit codes: 0 it worked, 1 it failed, 64 wrong arguments, 130 interrupted. */
export async function inFolder(
  example: Example,
  run: (folder: string) => Promise<void>,
  runOnSite?: (lab: Lab) => Promise<void>,
): Promise<void> {
  const file = basename(process.argv[1] ?? "");
  const { name = `run example:${basename(file, ".ts")}`, about, onSite } = example;
  const [command, separator] = IS_SOURCE ? [`npm ${name}`, " --"] : [`node ${file}`, ""];
  const usage = [
    `Usage: ${command}${onSite === undefined ? "" : `${separator} [--site FILE]`}\n`,
    about,
    "It starts its own servers on this machine, and needs no Open vSwitch.",
    ...(onSite === undefined ? [] : [`\n  --site FILE  use your cluster instead: the example ${onSite}`]),
  ].join("\n");
  let values: { readonly site?: string | boolean | undefined; readonly help?: boolean | undefined };
  try {
    const site = onSite === undefined ? {} : { site: { type: "string" } as const };
    ({ values } = parseArgs({ options: { ...site, help: { type: "boolean", short: "h" } } }));
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${usage}`);
    process.exitCode = 64;
    return;
  }
  if (values.help === true) return console.log(usage);
  const folder = mkdtempSync(join(tmpdir(), "ovnha-example-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  let ending: Promise<never> | undefined;
  let cleanUp = async (): Promise<void> => {};
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
    process.on(signal, () => {
      ending ??= endCommands()
        .then(() => cleanUp())
        .then(() => process.exit(130));
    });
  try {
    if (typeof values.site !== "string" || runOnSite === undefined) return await run(folder);
    const lab = new Lab(await readSite(values.site), folder);
    const running = runOnSite(lab);
    cleanUp = () => lab.cleanUp(running);
    await running.finally(() => ending ?? cleanUp());
  } catch (error) {
    await ending;
    console.error((error as Error).message);
    process.exitCode = 1;
  }
}
