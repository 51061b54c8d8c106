/** Edits of several clients at once on a real cluster, and random edits on a real server against their dumb twin. */
import { startCluster, startStandalone } from "@ovnha/testkit";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { defineSchema, openDatabase } from "../../src/index.ts";
import type { EditBuilder, ReadableTable } from "../../src/transaction/edit-builder.ts";
import { LAB, Lab as HostsAndPorts } from "../support/lab-schema.ts";
import { runProgram, steps, type Twin, twinOf } from "../support/edit-program.ts";

const Lab = defineSchema({
  name: "Lab",
  version: "1.0.0",
  tables: {
    // Without an index, so that the server itself accepts a name twice.
    Group: {
      isRoot: true,
      columns: {
        name: { type: "string" },
        members: { type: { key: "string", min: 0, max: "unlimited" } },
        owners: { type: { key: "string", value: "integer", min: 0, max: "unlimited" } },
      },
    },
  },
} as const);
/** The table of the random edits, also without an index. */
const Ports = defineSchema({
  name: "Twin",
  version: "1.0.0",
  tables: {
    Port: {
      isRoot: true,
      columns: {
        name: { type: "string" },
        tag: { type: { key: "integer", min: 0, max: 1 } },
        peers: { type: { key: "string", min: 0, max: "unlimited" } },
        options: { type: { key: "string", value: "string", min: 0, max: "unlimited" } },
      },
    },
  },
} as const);
/** The rows without their uuids, in an order that does not depend on them. */
const textsOf = (twin: Twin): string[] =>
  [...twin.values()]
    .map(({ name, tag, peers, options }) => JSON.stringify([name, tag, [...peers].sort(), [...options].sort()]))
    .sort();

const NAMES = ["a", "b", "c"];
const WRITERS = 5;
const ROUNDS = 4;
const PATIENT = { attempts: 1_000, timeoutMs: 60_000 };

describe("edits on real servers", { timeout: 120_000 }, () => {
  test("several writers create no row twice, lose no update, and stop writing when all is as they want it", async () => {
    await using cluster = await startCluster({ schema: Lab.literal });
    const writer = async (id: number): Promise<void> => {
      await using db = await openDatabase(Lab, { remote: cluster.remote });
      await using lab = await db.replicate({ Group: true });
      for (let round = 0; round < ROUNDS; round++) {
        for (const [position, name] of [...NAMES, ...NAMES].entries()) {
          await db.edit(
            lab,
            (tx) => {
              const [group] = tx.readWhere(lab.Group, { name });
              const me = `${id}/${round}/${position}`;
              if (group === undefined) tx.insert("Group", { name, members: [me], owners: { [id]: 1 } });
              else {
                const own = new Map([[`${id}`, (group.owners.get(`${id}`) ?? 0) + 1]]);
                tx.update(group, {
                  members: [me, ...group.members],
                  owners: new Map([...own, ...[...group.owners].filter(([owner]) => !own.has(owner))]),
                });
              }
            },
            PATIENT,
          );
        }
      }
    };
    await Promise.all(Array.from({ length: WRITERS }, (_, id) => writer(id)));

    await using db = await openDatabase(Lab, { remote: cluster.remote });
    await using lab = await db.replicate({ Group: true });
    expect([...lab.Group].map(({ name }) => name).sort()).toEqual(NAMES);
    for (const { members, owners } of lab.Group) {
      expect(members.size).toBe(WRITERS * ROUNDS * 2);
      expect(owners).toEqual(new Map(Array.from({ length: WRITERS }, (_, id) => [`${id}`, ROUNDS * 2])));
    }
    const { version } = lab;
    const sent = await db.edit(lab, (tx) =>
      tx
        .readWhere(lab.Group, true)
        .map((group) =>
          tx.update(group, { members: [...group.members].reverse(), owners: new Map([...group.owners].reverse()) }),
        ),
    );
    expect(sent).toEqual(NAMES.map(() => undefined));
    await lab.synced();
    expect(lab.version).toBe(version);
  });

  test("reals with more digits than the server prints can be read and left as they are", async () => {
    await using server = await startStandalone({ schemas: [LAB] });
    await using db = await openDatabase(HostsAndPorts, { remote: server.remote });
    await using lab = await db.replicate({ Host: true });
    await fc.assert(
      fc.property(fc.double({ noNaN: true, min: -1e300, max: 1e300 }), async (drawn) => {
        const load = Math.abs(drawn) < 1e-290 ? 0 : drawn;
        await db.transact((tx) => {
          tx.where("Host", true).delete();
          tx.insert("Host", { name: "h", load });
        });
        await db.edit(
          lab,
          (tx) => {
            const [host] = tx.readWhere(lab.Host, { name: "h" });
            if (host !== undefined) tx.update(host, { load, up: host.load > 0 });
          },
          { attempts: 1 },
        );
        expect(lab.Host.byIndex.name("h")?.up).toBe(load > 0);
      }),
      { numRuns: 200, examples: [[0.1 + 0.2], [1 + 2 ** -52], [1 / 3], [10 - 2 ** -49]] },
    );
  });

  test("the server has what the edit has read and written", async () => {
    await using server = await startStandalone({ schemas: [Ports.literal] });
    await using db = await openDatabase(Ports, { remote: server.remote });
    await using replica = await db.replicate({ Port: true });
    const table = replica.Port as unknown as ReadableTable;
    await fc.assert(
      fc.property(steps, async (program) => {
        const twin = twinOf(table);
        await db.edit(replica, (tx) => runProgram(tx as unknown as EditBuilder, table, program, twin));
        expect(textsOf(twinOf(table))).toEqual(textsOf(twin));
      }),
      { numRuns: 100 },
    );
  });
});
