/** A cluster of embedded members in a temporary folder, with a site file and a control socket. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ClusterMember, type RunningCluster, startCluster, type StartClusterOptions } from "@ovnha/server";
import { explainError, UsageError } from "../terminal/errors.ts";
import { serveControl } from "./control.ts";
import { siteText } from "./site-file.ts";

/** What can be done to one member. `heal` concerns all of them. */
const VERBS = ["kill", "stop", "start", "pause", "cut", "wipe"] as const;
export type Verb = (typeof VERBS)[number] | "heal";

export class Sandbox implements AsyncDisposable {
  readonly cluster: RunningCluster;
  readonly database: string;
  readonly folder: string;
  readonly site: string;
  /** Takes the verbs, in the protocol of `ovs-appctl`. */
  readonly control: string;
  readonly #cutOff = new Set<ClusterMember>();
  readonly #remove: () => void;
  #listener: AsyncDisposable | undefined;

  private constructor(cluster: RunningCluster, database: string, folder: string, remove: () => void) {
    this.#remove = remove;
    this.cluster = cluster;
    this.database = database;
    this.folder = folder;
    this.site = join(folder, "site.yaml");
    this.control = join(folder, "ctl");
  }

  /** Resolves when a member leads and all others follow. After an error, nothing is left behind. */
  static async start(options: Omit<StartClusterOptions, "folder"> & { readonly members: number }): Promise<Sandbox> {
    const folder = mkdtempSync(join(tmpdir(), "ovnha-"));
    const remove = (): void => {
      process.off("exit", remove);
      rmSync(folder, { recursive: true, force: true });
    };
    // A second Ctrl-C ends the process at once.
    process.on("exit", remove);
    let cluster: RunningCluster | undefined;
    try {
      // Every local user can connect to a port, so the rows of a backup are served only in the private folder.
      const sockets = Array.from({ length: options.members }, (_, at) => `punix:${join(folder, `member${at}.sock`)}`);
      const listen = options.listen ?? (options.from === undefined ? undefined : sockets);
      cluster = await startCluster({ ...options, listen, folder });
      const names = (await cluster.member(0).appctl("ovsdb-server/list-dbs")).split("\n");
      const sandbox = new Sandbox(cluster, names.find((name) => name !== "_Server") ?? "", folder, remove);
      mkdirSync(join(folder, "backups"));
      writeFileSync(sandbox.site, siteText(cluster.members, sandbox), { mode: 0o600 });
      sandbox.#listener = await serveControl(sandbox.control, (verb, name) => sandbox.act(verb, name));
      return sandbox;
    } catch (error) {
      await cluster?.[Symbol.asyncDispose]();
      remove();
      // The error of a member that cannot start has no code; its cause has one, such as for a port that is taken.
      throw explainError(error) === undefined ? ((error as Error).cause ?? error) : error;
    }
  }

  /** What a member does, in a few words. */
  stateOf(member: ClusterMember): string {
    const { isRunning, isPaused, isConnected, isLeader } = member;
    const role = !isConnected ? "disconnected" : isLeader ? "leader" : "follower";
    return `${!isRunning ? "stopped" : isPaused ? "paused" : role}${this.#cutOff.has(member) ? ", cut off" : ""}`;
  }

  /** Every verb can be repeated. @throws Error if the verb or the member is unknown, or a member cannot start. */
  async act(verb: string, name: string | undefined): Promise<void> {
    const { cluster } = this;
    if (verb === "heal") return this.#heal();
    const known = VERBS.find((each) => each === verb);
    if (known === undefined) throw new UsageError(`"${verb}" is not a command; use ${VERBS.join(", ")} or heal`);
    const at = cluster.members.findIndex((member) => member.name === name);
    if (at === -1)
      throw new UsageError(
        `${verb} needs a member name; use one of ${cluster.members.map((one) => one.name).join(", ")}`,
      );
    const member = cluster.member(at);
    if (known === "start") member.resume();
    if (known !== "cut") return member[known]();
    const others = [...cluster.members.keys()].filter((other) => other !== at);
    cluster.cut(at, others);
    this.#cutOff.add(member);
  }

  async #heal(): Promise<void> {
    this.cluster.heal();
    this.#cutOff.clear();
    await Promise.all(this.cluster.members.map(({ name }) => this.act("start", name)));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#listener?.[Symbol.asyncDispose]();
    await this.cluster[Symbol.asyncDispose]();
    this.#remove();
  }
}
