/** Clusters of both databases on which incidents are made, looked at, judged, and healed by executing the plan. */
import { readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { localRunner, type Runner, type RunResult } from "@ovnha/runner";
import {
  createJoiningFile,
  fileFact,
  type OvsdbCluster,
  ovsdbTransact,
  rawCall,
  SCHEMAS,
  startCluster,
  waitFor,
} from "@ovnha/testkit";
import {
  type DatabaseVerdict,
  type Expected,
  type Finding,
  type FindingCode,
  type History,
  type Observation,
  track,
  type Verdict,
} from "@ovnha/cluster/core";
import { type DatabaseKey, emptyHistory, type MemberAccess, type Site } from "@ovnha/cluster/internal/core";
import { observe } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import {
  execute,
  type ExecuteOptions,
  type Plan,
  planRecovery,
  type RecoveryPlan,
  type Result,
  surveyRecovery,
  surveyRestore,
} from "../../../src/index.ts";
import { databasesIn } from "../../../src/plan/scope.ts";

export const [NB, SB] = ["OVN_Northbound", "OVN_Southbound"] as const;

const result = (exitCode: number, stderr = ""): RunResult => ({
  exitCode,
  signal: undefined,
  stdout: "",
  stderr,
  durationMs: 0,
});

/** With the address of a network namespace, a member would count as another machine. */
const ifLoopback = (address = ""): string | undefined => (address.includes(":127.") ? address : undefined);

/** From the first sighting of a finding to the look that can confirm it. By then a dead server is silent for an election timer. */
const CONFIRM_MS = 1_100;

/** A look asks every server three questions, and may start a process for each. */
const betweenLooksMs = (waitedMs: number): number => Math.min(700, 100 + waitedMs / 3);

type RecoveryOptions = {
  readonly databases?: readonly DatabaseKey[];
  readonly site?: Site;
  /** Takes the whole survey, which lasts two seconds and finds out whether a second cluster is empty. */
  readonly countsRows?: boolean;
};

export class Lab implements AsyncDisposable {
  readonly clusters: Readonly<Record<string, OvsdbCluster>>;
  history: History = emptyHistory();
  expected: Expected;
  withLogs = false;
  withDisks = false;
  /** By file. They outlive the files, as in a site file. */
  readonly #addresses = new Map<string, string | undefined>();
  #site: Site | undefined;

  constructor(clusters: Readonly<Record<string, OvsdbCluster>>, size: number) {
    this.clusters = clusters;
    this.expected = { members: size };
    for (const cluster of Object.values(clusters))
      for (const file of cluster.members.map((_, index) => cluster.file(index)))
        this.#addresses.set(file, /"local_address":"([^"]+)"/.exec(readFileSync(file, "latin1"))?.[1]);
  }

  cluster(database: string = SB): OvsdbCluster {
    const cluster = this.clusters[database];
    if (cluster === undefined) throw new Error(`no ${database}`);
    return cluster;
  }

  get size(): number {
    return Object.values(this.clusters)[0]?.members.length ?? 0;
  }

  name(index: number): string {
    return `node${index}`;
  }

  get access(): MemberAccess[] {
    return Array.from({ length: this.size }, (_, index) => ({
      name: this.name(index),
      databases: Object.fromEntries(
        Object.entries(this.clusters).map(([database, cluster]) => {
          const { dir, remote } = cluster.member(index);
          return [database, { remote, control: join(dir, "ctl"), logFile: join(dir, "log") }];
        }),
      ),
    }));
  }

  /** The testkit starts and stops the servers in place of a service manager. */
  get site(): Site {
    this.#site ??= this.siteWith((verb, database) => [
      verb === "restart" ? ["lab-restart"] : [`lab-${verb}`, database],
    ]);
    return this.#site;
  }

  siteWith(commands: (verb: "start" | "stop" | "restart", database: string) => string[][]): Site {
    const members = this.access.map(({ name, databases = {} }, index) => {
      const server = (database: string): object => ({
        remote: ifLoopback(String(databases[database]?.remote)) ?? this.cluster(database).member(index).unix,
        control: databases[database]?.control,
        log: databases[database]?.logFile,
        file: this.cluster(database).file(index),
        address: ifLoopback(this.#addresses.get(this.cluster(database).file(index))),
        start: commands("start", database),
        stop: commands("stop", database),
        restart: commands("restart", database),
      });
      return {
        name,
        nb: this.clusters[NB] === undefined ? false : server(NB),
        sb: this.clusters[SB] === undefined ? false : server(SB),
      };
    });
    return parseSite(JSON.stringify({ members, layout: { clients: [] } }), "lab");
  }

  get runners(): Readonly<Record<string, Runner>> {
    return Object.fromEntries(this.access.map(({ name }, index) => [name, this.#runner(index)]));
  }

  #runner(index: number): Runner {
    const local = localRunner();
    return {
      name: "local",
      run: async (program, args, options) => {
        const [database = SB] = args;
        if (program === "lab-start") {
          const server = this.cluster(database).member(index);
          await server.start();
          return result(0);
        }
        if (program === "lab-stop") {
          await this.cluster(database).member(index).kill("SIGTERM");
          return result(0);
        }
        if (program === "lab-restart") {
          for (const cluster of Object.values(this.clusters)) await cluster.member(index).restart();
          return result(0);
        }
        return local.run(program, args, options);
      },
    };
  }

  look(withDisks: boolean = this.withDisks, databases?: readonly string[]): Promise<Observation> {
    return observe(this.site, {
      databases,
      timeoutMs: 600,
      extras: ["storage", ...(this.withLogs ? (["log"] as const) : []), ...(withDisks ? (["disk"] as const) : [])],
    });
  }

  /** The address for the other members. */
  raftAddress(index: number, database: string = SB): Promise<string> {
    return fileFact("db-local-address", this.cluster(database).file(index));
  }

  /** A member loses its file and gets one that asks `remotes` to let it join; it stays at its address. */
  async loseFile(index: number, remotes: readonly string[], database: string = SB): Promise<void> {
    const cluster = this.cluster(database);
    const own = await this.raftAddress(index, database);
    await cluster.member(index).kill("SIGKILL");
    renameSync(cluster.file(index), `${cluster.file(index)}.lost-${process.hrtime.bigint()}`);
    await createJoiningFile(cluster.file(index), database, own, remotes);
  }

  /** Removes the member through the leader, and waits until the others no longer list it. */
  async kick(index: number, database: string = SB): Promise<void> {
    const cluster = this.cluster(database);
    const sid = await cluster.sid(index);
    const leader = await cluster.waitForLeader({ not: index });
    await cluster.member(leader).appctl("cluster/kick", database, sid);
    await waitFor(async () => !(await cluster.status(leader)).includes(sid.slice(0, 4)), {
      what: `member ${index} to be forgotten`,
      deadlineMs: 60_000,
    });
  }

  /** A new incident is not judged by what the ones before left in the memory: their restarts would count as flapping links. */
  async forget(): Promise<void> {
    this.withDisks = false;
    this.history = emptyHistory();
    await this.untilWell();
  }

  async judge(databases?: readonly string[]): Promise<{ observation: Observation; verdict: Verdict }> {
    const observation = await this.look(this.withDisks, databases);
    const { history, verdict } = track(this.history, observation, { expected: this.expected });
    this.history = history;
    return { observation, verdict };
  }

  /** Looks until the finding is confirmed: once at all databases, so that their findings age together, and then at this one. */
  until(code: FindingCode, database: string = SB): Promise<{ finding: Finding; verdict: DatabaseVerdict }> {
    let seen: readonly string[] = [];
    let databases: readonly string[] | undefined;
    let confirmableInMs = 0;
    return waitFor(
      async () => {
        const { verdict } = await this.judge(databases);
        databases = [database];
        const one = verdict.databases.find((each) => each.database === database);
        seen =
          one?.findings.map((finding) => `${finding.code} ${finding.members.join("+")} ${finding.sightings}`) ?? [];
        const sighted = one?.findings.filter((each) => each.code === code) ?? [];
        const finding = sighted.find(({ isConfirmed }) => isConfirmed);
        confirmableInMs =
          sighted[0] === undefined ? 0 : Math.min(CONFIRM_MS, sighted[0].sinceMs + CONFIRM_MS - Date.now());
        return one !== undefined && finding !== undefined ? { finding, verdict: one } : undefined;
      },
      {
        what: `${code} in ${database}`,
        deadlineMs: 60_000,
        pauseMs: (waitedMs) => (confirmableInMs > 0 ? confirmableInMs : betweenLooksMs(waitedMs)),
      },
    ).catch((error: unknown) => {
      throw new Error(`${(error as Error).message}; seen: ${seen.join(", ")}`);
    });
  }

  /** An id that was heard a moment ago counts as live: its silence has to last first. */
  untilGhosts(count: number, code: FindingCode = "duplicate-address"): ReturnType<Lab["until"]> {
    const look = async () => {
      const found = await this.until(code);
      return found.verdict.quorum.ghosts === count ? found : undefined;
    };
    return waitFor(look, { what: `${count} ghosts`, pauseMs: betweenLooksMs });
  }

  /** Until nothing is wrong in any database, in two looks. */
  async untilWell(): Promise<void> {
    let seen = "";
    let well = 0;
    await waitFor(
      async () => {
        const { verdict } = await this.judge();
        seen = verdict.databases
          .map(
            ({ database, health, findings }) =>
              `${database} ${health}: ${findings.map(({ code, members }) => `${code}(${members.join(",")})`).join(" ")}`,
          )
          .join("; ");
        well = verdict.health === "ok" ? well + 1 : 0;
        return well >= 2;
      },
      { what: "everything to be well", deadlineMs: 60_000 },
    ).catch((error: unknown) => {
      throw new Error(`${(error as Error).message}; seen: ${seen}`);
    });
  }

  /** Plans until the plan has these actions: the members notice a fault one after the other. */
  async recovery(actions: readonly string[], options: RecoveryOptions = {}): Promise<RecoveryPlan> {
    let seen = "";
    return waitFor(
      async () => {
        const plan = await this.plan(options);
        seen = JSON.stringify([plan.problems, plan.actions, plan.questions]);
        if (plan.actions.join() === actions.join()) return plan;
        await this.judge();
        return undefined;
      },
      { what: `the plan "${actions.join()}"`, deadlineMs: 30_000, pauseMs: () => CONFIRM_MS },
    ).catch((error: unknown) => {
      throw new Error(`${(error as Error).message}; seen: ${seen}`);
    });
  }

  async plan({ databases = ["sb"], site = this.site, countsRows }: RecoveryOptions = {}): Promise<RecoveryPlan> {
    const { history } = this;
    const options = { databases, workFolder: join(this.cluster().dir, `work-${process.hrtime.bigint()}`) };
    if (countsRows === true) return planRecovery(site, await surveyRecovery(site, { ...options, history }));
    const hosts = await surveyRestore(site, { ...options, hostsOnly: true });
    return planRecovery(site, { hosts, history, observation: await this.look(true, databases) });
  }

  /** Carries out a recovery. No ovn-northd runs here. */
  async recover(recovery: RecoveryPlan): Promise<void> {
    const plan = { ...recovery, steps: recovery.steps.filter(({ id }) => id !== "prove.northd") };
    const look = (withDisks = false): Promise<Observation> => this.look(withDisks, databasesIn(plan));
    const end = await this.execute({ plan }, { observe: look });
    if (end.outcome !== "done") throw new Error(`not recovered: ${JSON.stringify(end)}`);
  }

  /** As a plan names them. */
  names(...indexes: readonly number[]): string {
    return indexes
      .toSorted()
      .map((index) => this.name(index))
      .join(", ");
  }

  execute({ plan }: { readonly plan: Plan }, more: Partial<ExecuteOptions> = {}): Promise<Result> {
    return execute(plan, {
      site: this.site,
      runners: this.runners,
      observe: () => this.look(this.withDisks, databasesIn(plan)),
      expected: this.expected,
      history: this.history,
      pollMs: 200,
      ...more,
    });
  }

  /** A write that is really logged; resolves when it is committed. */
  async write(database: string = SB, index?: number): Promise<void> {
    const cluster = this.cluster(database);
    const leader = index ?? (await cluster.waitForLeader());
    const table = database === SB ? "RBAC_Role" : "Logical_Switch";
    await ovsdbTransact(cluster.member(leader).unix, database, [
      { op: "insert", table, row: { name: `w${Math.random()}` } },
    ]);
  }

  /** Sends a write without waiting for it, because it cannot be committed. */
  async submit(database: string, index: number): Promise<void> {
    const row = { op: "insert", table: "RBAC_Role", row: { name: "stuck" } };
    await rawCall(this.cluster(database).member(index).unix, "transact", [database, row] as never, 300).catch(
      () => undefined,
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(Object.values(this.clusters).map((cluster) => cluster[Symbol.asyncDispose]()));
  }
}

export async function startLab(size = 3, databases: readonly string[] = [NB, SB]): Promise<Lab> {
  const start = async (database: string): Promise<[string, OvsdbCluster]> => [
    database,
    await startCluster({ members: size, schema: database === NB ? SCHEMAS.northbound : SCHEMAS.southbound }),
  ];
  const lab = new Lab(Object.fromEntries(await Promise.all(databases.map(start))), size);
  await lab.untilWell();
  return lab;
}
