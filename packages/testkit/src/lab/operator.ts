/** An operator's machine. It knows the site only through ssh, the client ports and its own files. */
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Host } from "./host.ts";
import { type Child, finished, type Ran } from "./hub.ts";
import { codedIn, reportOf } from "./json-report.ts";
import { TLS_FILES } from "./tls.ts";

export const SITE_FILE = "/root/.config/ovnha/site.yaml";
export const BACKUPS = "/var/backups";
/** For one run of `ovnha`, in seconds. */
export const LIMIT_S = 400;

export type Step = { readonly title: string; readonly number: number; readonly count: number };

/** Something that happens while a command runs. */
export type Interruption = {
  /** The fault is made when the command reports the first step for which this is true. */
  readonly at: (step: Step) => boolean;
  readonly make: () => Promise<void>;
};

export class Operator {
  readonly host: Host;
  /** More environment variables for `ovnha`, as NAME=value. */
  variables: readonly string[] = [];
  readonly #report: (text: string) => void;

  constructor(host: Host, report: (text: string) => void) {
    this.host = host;
    this.#report = report;
  }

  /** Runs the `ovnha` of this working tree. `isInterrupted` is false if the command never came to the step. */
  async ovnha(
    args: readonly string[],
    interruption?: Interruption,
  ): Promise<Ran & { readonly isInterrupted: boolean }> {
    await this.host.powerOn();
    this.#report(`${this.host.name}$ ovnha ${args.join(" ")}`);
    // The faults of this lab last until the command has ended, so a longer wait for a host would only cost time.
    const script = 'echo $$ >/run/ovnha.pid; OVNHA_OUTAGE_SECONDS=1 exec ovnha "$@"';
    const child = this.host.start(["env", ...this.variables, "sh", "-c", script, "sh", ...args], LIMIT_S);
    let made: Promise<unknown> | undefined;
    const ran = await followSteps(child, this.#report, (step) => {
      if (made === undefined && interruption?.at(step)) made = interruption.make().catch((error: unknown) => error);
    });
    const error = await made;
    if (error !== undefined) throw error;
    this.#report(`  [exit code ${ran.code ?? "none"}, ${(ran.ms / 1_000).toFixed(1)} s]`);
    return { ...ran, isInterrupted: made !== undefined };
  }

  /** Sends SIGKILL to the last `ovnha`, if it still runs. */
  async kill(): Promise<void> {
    await this.host.run("sh", "-c", "kill -KILL $(cat /run/ovnha.pid); true");
  }

  /** Runs `ovnha`, and throws unless its exit code is 0. */
  async must(...args: readonly string[]): Promise<string> {
    const { code, output } = await this.ovnha(args);
    if (code !== 0) throw new Error(`ovnha ${args.join(" ")} ended with exit code ${code}:\n${output}`);
    return output;
  }

  /** Does what an operator does on the first day: `ovnha init`, a folder for backups, and `ovnha status`. */
  async meet(member: Host, user = "root"): Promise<void> {
    await this.must("init", "--ssh", `${user}@${member.networkName}`);
    if (member.hasTls) {
      const { ca, cert, key } = TLS_FILES;
      this.siteText = this.siteText.replace(/^tls: .*/m, `tls: { ca: ${ca}, certificate: ${cert}, key: ${key} }`);
    }
    appendFileSync(this.host.path(SITE_FILE), `backups: ${BACKUPS}\n`);
    const { code } = await finished(this.host.start(["ovnha", "status"]));
    this.#report(`${this.host.name}$ ovnha status [exit code ${code}]`);
  }

  /** Writes a site file by hand. ovnha then has never seen the healthy site. */
  describe(members: readonly Host[]): void {
    const lines = members.map(
      ({ name, address }) => `  - { name: ${name}, address: ${address}, ssh: root@${address} }`,
    );
    this.siteText = ["profile: debian", "members:", ...lines, `backups: ${BACKUPS}`, ""].join("\n");
  }

  get siteText(): string {
    return readFileSync(this.host.path(SITE_FILE), "utf8");
  }

  set siteText(text: string) {
    mkdirSync(dirname(this.host.path(SITE_FILE)), { recursive: true });
    writeFileSync(this.host.path(SITE_FILE), text, { mode: 0o600 });
  }

  /** Replaces an address in the site file. */
  replaceAddress(old: string, address: string): void {
    this.siteText = this.siteText.replace(/\d+\.\d+\.\d+\.\d+/g, (found) => (found === old ? address : found));
  }
}

/** Reports each line that `ovnha` prints, but of its JSON only a summary. Calls `onStep` when a step starts. */
export async function followSteps(
  child: Child,
  report: (text: string) => void,
  onStep?: (step: Step) => void,
): Promise<Ran> {
  child.stdin.end();
  let reported = 0;
  const isJson = child.spawnargs.includes("--json");
  const ran = await finished(child, (both, stderr) => {
    const output = isJson ? stderr : both;
    const end = output.lastIndexOf("\n");
    for (const line of end < reported ? [] : output.slice(reported, end).split("\n")) {
      report(`  ${line}`);
      const step = stepOf(line);
      if (step !== undefined) onStep?.(step);
    }
    reported = end + 1;
  });
  if (isJson && ran.code !== undefined) {
    const json = reportOf(ran);
    const parts = json.parts?.map(({ name, state }) => `${name} ${state}`) ?? [];
    report(`  JSON: ${[...new Set(codedIn(json).map(({ code }) => code)), ...parts].join(", ")}`);
  }
  return ran;
}

/** The printed plan has the same titles, but only the line of a running step starts with a counter such as "[3/9]". */
export function stepOf(line: string): Step | undefined {
  const [, number, count, title] = /^\s*\[\s*(\d+)\/(\d+)\]\s+(.*)/.exec(line) ?? [];
  return title === undefined ? undefined : { title, number: Number(number), count: Number(count) };
}
