/** Edits of large sets and maps on a real server: what they write, what they send, and when they conflict. */
import { execFileSync } from "node:child_process";
import { realOvs, startCluster } from "@ovnha/testkit";
import * as fc from "fast-check";
import { afterEach, describe, expect, test, vi } from "vitest";
import { openDatabase, type Uuid } from "../../src/index.ts";
import { Calls } from "../../src/session/edge/calls.ts";
import { Large, type LargeSite, startLargeSite } from "../support/large-rows.ts";

/** Only the first group is large enough to be verified by its version. */
const SIZES = [1_100, 150];
const { start } = Calls.prototype;

afterEach(() => vi.restoreAllMocks());

/** Returns the texts of the requests from now on. `before` is called before each one, with its number. */
function recordRequests(before: (request: number) => void = () => {}): string[] {
  const texts: string[] = [];
  vi.spyOn(Calls.prototype, "start").mockImplementation(function (this: Calls, ...call) {
    before(texts.length);
    texts.push(JSON.stringify(call[1]));
    return start.apply(this, call);
  });
  return texts;
}

/** Commits before it returns, so no client of this process has seen the change yet. */
function interfere({ remote }: LargeSite, operation: object): void {
  execFileSync("ovsdb-client", ["transact", remote, JSON.stringify(["Large", operation])]);
}

const mutation = (...change: unknown[]) => ({ op: "mutate", table: "Group", where: [], mutations: [change] });

const step = fc.record({
  gone: fc.uniqueArray(fc.nat(7), { maxLength: 3 }),
  come: fc.uniqueArray(fc.nat(7), { maxLength: 3 }),
  value: fc.constantFrom("v", "w"),
  before: fc.constantFrom("nothing", "nothing", "mutation", "update", "condition"),
  setsRevision: fc.boolean(),
  addsPort: fc.boolean(),
  group: fc.nat(SIZES.length - 1),
});

test.each([false, true])(
  "the server gets exactly the values of the edit (retryWrites: %s)",
  { timeout: 120_000 },
  async (retryWrites) => {
    await using site = await startLargeSite(SIZES);
    const { db } = site;
    await using replica = await db.replicate({ Group: true });
    await fc.assert(
      fc.property(step, async ({ gone, come, value, before, setsRevision, addsPort, group }) => {
        const uuid = site.groups[group] as Uuid<"Group">;
        const changed = <T>(set: ReadonlySet<T>, member: (at: number) => T): Set<T> =>
          set.difference(new Set(gone.map(member))).union(new Set(come.map(member)));
        const wanted = await db.edit(
          replica,
          (tx) => {
            const row = tx.read(replica.Group, uuid);
            if (row === undefined) throw new Error("the group is missing");
            const addresses = [...changed(row.addresses, (at) => `a${at}`)];
            const kept = changed(row.ports, (at) => site.ports[at] as Uuid<"Port">);
            const ports = addsPort ? [...kept, tx.insert("Port", {})] : [...kept];
            const vips = new Map(row.vips);
            for (const at of gone) vips.delete(`k${at}`);
            for (const at of come) vips.set(`k${at}`, value);
            const revision = row.revision + Number(setsRevision);
            if (before === "mutation") tx.row("Group", uuid).mutate((m) => m.addresses.insert("earlier"));
            if (before === "update") tx.update(row, { addresses: [...addresses, "earlier"] });
            if (before === "condition")
              tx.where("Group", { revision: row.revision }).mutate((m) => m.vips.set("x", "y"));
            const count = tx.update(row, { addresses, ports, vips, revision });
            return { addresses, ports, vips: [...vips], revision, count };
          },
          { attempts: 1, retryWrites },
        );
        const [stored] = await db.select("Group", { where: { _uuid: uuid } });
        expect([...(stored?.addresses ?? [])].sort()).toEqual(wanted.addresses.toSorted());
        expect([...(stored?.ports ?? [])].sort()).toEqual(wanted.ports.toSorted());
        expect([...(stored?.vips ?? [])].sort().join()).toBe(wanted.vips.toSorted().join());
        expect([stored?.revision, wanted.count ?? 1]).toEqual([wanted.revision, 1]);
      }),
      { numRuns: 40, endOnFailure: true },
    );
  },
);

describe.skipIf(realOvs() === "skip").each([false, true])("one new address (retryWrites: %s)", (retryWrites) => {
  async function open() {
    const site = await startLargeSite(SIZES.slice(0, 1));
    const uuid = site.groups[0] as Uuid<"Group">;
    const replica = await site.db.replicate({ Group: true });
    // The first write with a key takes further requests.
    await site.db.transact((tx) => tx.insert("Port", {}), { retryWrites });
    const runs = vi.fn();
    const add = (attempts: number, from = replica): Promise<void> =>
      site.db.edit(
        from,
        (tx) => {
          runs();
          const row = tx.read(from.Group, uuid);
          if (row !== undefined) tx.update(row, { addresses: [...row.addresses, `of ${row.ports.size}`] });
        },
        { attempts, retryWrites },
      );
    const added = (): string[] => [...(replica.Group.get(uuid)?.addresses ?? [])].filter((text) => text[0] !== "a");
    return { ...site, uuid, add, added, runs };
  }

  test("sends no other address", async () => {
    await using site = await open();
    const requests = recordRequests();
    await site.add(1);
    expect(site.added()).toEqual(["of 1100"]);
    expect(requests).toHaveLength(2);
    expect(requests.join()).not.toContain('"a1"');
  });

  describe.each([0, 1])("with another writer before request %d", (moment) => {
    const race = (site: LargeSite, operation: object): string[] =>
      recordRequests((request) => {
        if (request === moment) interfere(site, operation);
      });

    test("conflicts with a change of the set", async () => {
      await using site = await open();
      race(site, mutation("addresses", "insert", "theirs"));
      await expect(site.add(1)).rejects.toMatchObject({ code: "CONFLICT" });
      expect(site.added()).toEqual(["theirs"]);
    });

    test("runs again after the server has removed a weak reference that it has read", async () => {
      await using site = await open();
      race(site, { op: "delete", table: "Port", where: [["name", "==", "p5"]] });
      await site.add(2);
      expect(site.added()).toEqual(["of 1099"]);
    });

    test("does not conflict with a change of another column", async () => {
      await using site = await open();
      race(site, mutation("revision", "+=", 1));
      await site.add(1);
      expect(site.added()).toEqual(["of 1100"]);
      expect(site.runs).toHaveBeenCalledOnce();
    });
  });

  test("conflicts if it was computed from another client's replica that is behind", async () => {
    await using site = await open();
    await using other = await openDatabase(Large, { remote: site.remote });
    const behind = await other.replicate({ Group: true });
    const frozen = { freshness: "live", until: behind.until, Group: behind.Group } as typeof behind;
    await behind.close();
    interfere(site, mutation("addresses", "insert", "theirs"));
    await expect(site.add(1, frozen)).rejects.toMatchObject({ code: "CONFLICT" });
  });

  test("commits before the client's later writes", async () => {
    await using site = await open();
    const clear = (): Promise<unknown> =>
      site.db.transact((tx) => tx.row("Group", site.uuid).update({ addresses: [] }), { retryWrites });
    await Promise.all([site.add(1), clear()]);
    expect(site.added()).toEqual([]);
  });

  test("replaces what another writer has added, if the edit has not read the set", async () => {
    await using site = await open();
    await using replica = await site.db.replicate({ Group: true });
    const addresses = [...(replica.Group.get(site.uuid)?.addresses ?? []), "ours"];
    interfere(site, mutation("addresses", "insert", "theirs"));
    await site.db.edit(replica, (tx) => tx.readWhere(replica.Group, true).map((row) => tx.update(row, { addresses })), {
      attempts: 1,
      retryWrites,
    });
    expect(site.added()).toEqual(["ours"]);
  });
});

test("writers on all members of a cluster lose no update of a large set", { timeout: 120_000 }, async () => {
  await using cluster = await startCluster({ schema: Large.literal });
  await using db = await openDatabase(Large, { remote: cluster.remote });
  const first = Array.from({ length: 1_100 }, (_, at) => `a${at}`);
  const uuid = await db.transact((tx) => tx.insert("Group", { addresses: first }));
  /** Each edit adds the size that it has read, so two edits that read the same set would add one address. */
  const count = async (remote: string, edits: number): Promise<void> => {
    await using writer = await openDatabase(Large, { remote, server: "any" });
    await using replica = await writer.replicate({ Group: true });
    await replica.Group.until(({ _uuid }) => _uuid === uuid);
    for (let done = 0; done < edits; done++)
      await writer.edit(
        replica,
        (tx) => {
          const row = tx.read(replica.Group, uuid);
          if (row !== undefined) tx.update(row, { addresses: [...row.addresses, `${row.addresses.size}`] });
        },
        { attempts: 1_000, timeoutMs: 60_000 },
      );
  };
  const requests = recordRequests();
  const remotes = cluster.remote.split(",");
  await Promise.all(remotes.map((remote) => count(remote, 10)));
  expect(requests.join()).not.toContain('"a1"');
  await expect
    .poll(async () => (await db.select("Group", { columns: ["addresses"] }))[0]?.addresses.size)
    .toBe(first.length + 10 * remotes.length);
});
