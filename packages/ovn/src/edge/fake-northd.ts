/** A stand-in for ovn-northd and the hypervisors, for tests of programs that wait for them. */
import { type Database, type LiveReplica, type OpenOptions, OvsdbError, openDatabase } from "@ovnha/client";
import { Northbound } from "../schema/northbound.ts";

/** The options of {@link fakeNorthd}. */
export type FakeNorthdOptions = Pick<OpenOptions, "clock" | "tls"> & {
  /**
   * Which ports of type "" have a chassis before any call of `bind` or `unbind`. Default: "all". With "none", they stay
   * down, as in a real OVN without hypervisors.
   */
  readonly bound?: "all" | "none";
};

/** What {@link fakeNorthd} returns. */
export interface FakeNorthd extends AsyncDisposable {
  /** Gives the port of this name a chassis, also if it is created later. Resolves when `up` is written. */
  bind(port: string): Promise<void>;
  /** Takes the chassis from the port of this name. Resolves when `up` is written. */
  unbind(port: string): Promise<void>;
  /** Stops the stand-in. @throws the error that stopped it earlier, if there was one. */
  close(): Promise<void>;
}

const SELECTION = { NB_Global: ["nb_cfg", "sb_cfg", "hv_cfg"], Logical_Switch_Port: ["name", "type", "up"] } as const;
/** The errors of an outage that outlasts a write's time limit. The next write is computed from the rows again. */
const PASSING: ReadonlySet<string> = new Set(["OUTCOME_UNKNOWN", "UNAVAILABLE", "TRANSPORT", "TIMEOUT"]);

/**
 * Does in a Northbound database what programs wait for: it creates the row of `NB_Global`, lets `sb_cfg` and `hv_cfg`
 * follow `nb_cfg`, and sets `up` of switch ports. It translates nothing, and assigns no addresses. It resolves when it
 * has done that once, and continues through fail-overs until it is closed.
 *
 * @param server a remote, or an object with one, such as a server or a cluster of `@ovnha/server`.
 */
export async function fakeNorthd(
  server: OpenOptions["remote"] | Pick<OpenOptions, "remote" | "transport">,
  { bound = "all", ...options }: FakeNorthdOptions = {},
): Promise<FakeNorthd> {
  const { remote, transport } =
    typeof server === "object" && "remote" in server ? server : { remote: server, transport: undefined };
  const connection = { ...options, remote, ...(transport && { transport }) };
  const database = await openDatabase(Northbound, { ...connection, retryWrites: true });
  try {
    const rows = await database.replicate(SELECTION, { require: ["NB_Global", "Logical_Switch_Port"] });
    return await new StandIn(database, rows, bound === "all").start();
  } catch (error) {
    await database.close();
    throw error;
  }
}

type Rows = LiveReplica<Northbound, typeof SELECTION>;

class StandIn implements FakeNorthd {
  readonly #database: Database<Northbound>;
  readonly #rows: Rows;
  readonly #bindsAll: boolean;
  readonly #hasChassis = new Map<string, boolean>();
  /** Writes run one after the other, so that none undoes a later one. */
  #writing: Promise<void> = Promise.resolve();
  #ended: Promise<unknown> = Promise.resolve();

  constructor(database: Database<Northbound>, rows: Rows, bindsAll: boolean) {
    this.#database = database;
    this.#rows = rows;
    this.#bindsAll = bindsAll;
  }

  async start(): Promise<this> {
    await this.#write();
    this.#ended = this.#follow().catch((error: unknown) => error);
    return this;
  }

  bind(port: string): Promise<void> {
    this.#hasChassis.set(port, true);
    return this.#write();
  }

  unbind(port: string): Promise<void> {
    this.#hasChassis.set(port, false);
    return this.#write();
  }

  async close(): Promise<void> {
    await this.#database.close();
    const error = await this.#ended;
    if (!(error instanceof OvsdbError && (error.code === "CLOSED" || PASSING.has(error.code)))) throw error;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #follow(): Promise<never> {
    for (;;) {
      await this.#rows.until(() => this.#isBehind() || this.#wrongPorts().length > 0);
      await this.#write().catch((error: unknown) => {
        const isClosed = this.#database.status.state === "closed";
        if (isClosed || !(error instanceof OvsdbError && PASSING.has(error.code))) throw error;
      });
    }
  }

  #isBehind(): boolean {
    const [global] = this.#rows.NB_Global;
    if (global === undefined) return true;
    return this.#counters().some((counter) => global[counter] !== global.nb_cfg);
  }

  /** A schema that was cut down for a test can lack a counter. */
  #counters(): ("sb_cfg" | "hv_cfg")[] {
    return (["sb_cfg", "hv_cfg"] as const).filter((name) => !this.#rows.missing.includes(`NB_Global.${name}`));
  }

  /** Returns the ports whose `up` is not what it should be, each with the right value. */
  #wrongPorts() {
    if (this.#rows.missing.includes("Logical_Switch_Port.up")) return [];
    return [...this.#rows.Logical_Switch_Port].flatMap(({ _uuid, name, type, up: present }) => {
      const up = type === "router" || (this.#hasChassis.get(name) ?? (this.#bindsAll && type === ""));
      return up === present ? [] : [{ _uuid, up }];
    });
  }

  #write(): Promise<void> {
    const written = this.#writing.then(async () => {
      // The replica then has what the caller of `bind` has committed.
      await this.#rows.synced();
      await this.#database.edit(this.#rows, (tx) => {
        for (const { _uuid, up } of this.#wrongPorts())
          tx.row("Logical_Switch_Port", _uuid).update({ up }).expect({ min: 0 });
        // `nb_cfg` is not verified: a program that raises it all the time must not keep the counters back.
        const [global] = this.#rows.NB_Global;
        if (global === undefined && tx.readWhere(this.#rows.NB_Global, true).length === 0) tx.insert("NB_Global", {});
        for (const counter of this.#counters())
          if (global !== undefined && global[counter] !== global.nb_cfg)
            tx.row("NB_Global", global._uuid)
              .update({ [counter]: global.nb_cfg })
              .expect({ min: 0 });
      });
    });
    this.#writing = written.catch(() => {});
    return written;
  }
}
