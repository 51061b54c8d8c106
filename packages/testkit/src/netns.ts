/** A cluster with a network namespace for each member, so that any member can be cut off. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { OvsdbCluster, schemaName } from "./cluster.ts";
import { Networks } from "./networks.ts";
import { removeFolder, temporaryFolder } from "./processes.ts";
import { OvsdbServer, schemaPath, type TlsFiles } from "./server.ts";
import { serverPath } from "./server-path.ts";

const RAFT_PORT = 6643;
const CLIENT_PORT = 6641;

export type NetnsOptions = {
  readonly members?: number;
  readonly schema: string | object;
  /** Default: the schema's name. */
  readonly database?: string;
  /** Default 1,000, which is ovsdb-server's own. */
  readonly electionTimerMs?: number;
  /**
   * How {@link OvsdbCluster.remote} reaches the members: through their Unix sockets, which nothing cuts (the default),
   * or over a network of its own, on which a member can be cut off as well.
   */
  readonly clients?: "unix" | "tcp";
  /** For every member, such as `--remote=db:DB,TABLE,COLUMN`. */
  readonly extraArgs?: readonly string[];
  readonly tls?: TlsFiles;
};

/** The Unix sockets of the members always work, and with them `leader`, `rows` and `status`. */
export class NetnsCluster extends OvsdbCluster {
  readonly #networks: Networks;

  constructor(networks: Networks, ...parts: ConstructorParameters<typeof OvsdbCluster>) {
    super(...parts);
    this.#networks = networks;
  }

  /** Cuts a member off from all other members. Its clients stay connected. */
  isolate(index: number): Promise<void> {
    return this.#networks.plug("members", index, "out");
  }

  /** Undoes {@link isolate}. */
  rejoin(index: number): Promise<void> {
    return this.#networks.plug("members", index, "in");
  }

  /** Cuts a member off from its clients, but not from the other members. Needs `clients: "tcp"`. */
  cutClients(index: number): Promise<void> {
    return this.#networks.plug("clients", index, "out");
  }

  /** Undoes {@link cutClients}. */
  healClients(index: number): Promise<void> {
    return this.#networks.plug("clients", index, "in");
  }

  /** {@link isolate}, and with `clients: "cut"` {@link cutClients} too. */
  async partition(index: number, { clients = "keep" }: { readonly clients?: "keep" | "cut" } = {}): Promise<void> {
    if (clients === "cut") await this.cutClients(index);
    await this.isolate(index);
  }

  /** Connects a member to everything again. */
  async heal(index: number): Promise<void> {
    await this.rejoin(index);
    if (this.member(index).tcp !== undefined) await this.healClients(index);
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    await super[Symbol.asyncDispose]();
    await this.#networks.remove();
  }
}

/** Starts a cluster whose members can be cut off. Needs `canNetns()`. */
export async function startNetnsCluster(options: NetnsOptions): Promise<NetnsCluster> {
  const networks = new Networks(options.members ?? 3);
  const dir = temporaryFolder();
  const tcp = options.clients === "tcp";
  try {
    await networks.make({ clients: tcp });
    const path = await serverPath();
    const schema = schemaPath(dir, options.schema);
    const members = networks.names.map((name, index) => {
      const memberDir = join(dir, `member${index}`);
      mkdirSync(memberDir);
      return new OvsdbServer({
        dir: memberDir,
        databases: [join(memberDir, "db.db")],
        listen: tcp ? [`ptcp:${CLIENT_PORT}:${networks.address("clients", index)}`] : [],
        extraArgs: options.extraArgs ?? [],
        tls: options.tls,
        prefix: ["ip", "netns", "exec", name, "env", `PATH=${path}`],
      });
    });
    const addresses = members.map((_member, index) => `tcp:${networks.address("members", index)}:${RAFT_PORT}`);
    const timer = options.electionTimerMs ?? 1_000;
    const database = options.database ?? schemaName(schema);
    const cluster = new NetnsCluster(networks, dir, database, members, addresses, timer);
    try {
      await cluster.bootstrap(schema);
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
    return cluster;
  } catch (error) {
    await networks.remove();
    removeFolder(dir);
    throw error;
  }
}
