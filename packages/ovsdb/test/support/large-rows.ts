/** A real server with groups whose sets and maps are large. */
import { startStandalone } from "@ovnha/testkit";
import { type Database, defineSchema, openDatabase, type Uuid } from "../../src/index.ts";

const many = { min: 0, max: "unlimited" } as const;
const port = { type: "uuid", refTable: "Port", refType: "weak" } as const;

export const Large = defineSchema({
  name: "Large",
  version: "1.0.0",
  tables: {
    /** The place of the clients' write keys. */
    Global: {
      isRoot: true,
      maxRows: 1,
      columns: { external_ids: { type: { key: "string", value: "string", ...many } } },
    },
    Port: { isRoot: true, columns: { name: { type: "string" }, revision: { type: "integer" } } },
    Group: {
      isRoot: true,
      columns: {
        revision: { type: "integer" },
        ports: { type: { key: port, ...many } },
        addresses: { type: { key: "string", ...many } },
        vips: { type: { key: "string", value: "string", ...many } },
        slots: { type: { key: "string", value: port, ...many } },
      },
    },
  },
} as const);

export type LargeSite = AsyncDisposable & {
  readonly db: Database<typeof Large>;
  readonly remote: string;
  readonly ports: readonly Uuid<"Port">[];
  readonly groups: readonly Uuid<"Group">[];
};

/** Each group has the first so many ports, the addresses `a0`, `a1`, …, and the vips `k0=v`, `k1=v`, …. */
export async function startLargeSite(sizes: readonly number[]): Promise<LargeSite> {
  const server = await startStandalone({ schemas: [Large.literal] });
  const db = await openDatabase(Large, { remote: server.remote });
  const rows = await db.transact((tx) => {
    const ports = Array.from({ length: Math.max(...sizes) }, (_, at) => tx.insert("Port", { name: `p${at}` }));
    const groups = sizes.map((size) => {
      const members = ports.slice(0, size);
      return tx.insert("Group", {
        ports: members,
        addresses: members.map((_, at) => `a${at}`),
        vips: new Map(members.map((_, at) => [`k${at}`, "v"])),
        slots: new Map(members.map((member, at) => [`k${at}`, member])),
      });
    });
    return { ports, groups };
  });
  return {
    db,
    remote: server.unix,
    ...rows,
    async [Symbol.asyncDispose]() {
      await db.close();
      await server[Symbol.asyncDispose]();
    },
  };
}
