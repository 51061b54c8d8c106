/** Several faults at once on a real cluster, drawn from a seed, while clients write and follow. */
import {
  type CuttingProxy,
  ovsdbClient,
  type OvsdbCluster,
  rawCall,
  realOvs,
  startCluster,
  startProxy,
} from "@ovnha/testkit";
import * as fc from "fast-check";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expectNoStrayRejections, startWork, Work } from "./cluster-work.ts";

/** What can happen to a member. The leader is number 0, the other members are 1 and 2. */
const MEMBER_FAULTS = ["kill", "freeze", "exit", "compact", "rebuild"] as const;
/** What can happen to the connections between the clients and a member. */
const LINK_FAULTS = ["cut", "stall", "refuse"] as const;

type Fault =
  | { readonly kind: (typeof MEMBER_FAULTS)[number] | (typeof LINK_FAULTS)[number]; readonly member: number }
  | { readonly kind: "convert" };
/** Faults that begin together, and how long they last; see `Workforce.endure`. */
export type Step = { readonly faults: readonly Fault[]; readonly length: number };

const member = fc.integer({ min: 0, max: 2 });
const memberFaults = fc
  .uniqueArray(fc.record({ kind: fc.constantFrom(...MEMBER_FAULTS), member }), {
    selector: (fault) => fault.member,
    minLength: 1,
    maxLength: 2,
  })
  // Two of three files thrown away at once are a loss that no client can help.
  .filter((faults) => faults.filter(({ kind }) => kind === "rebuild").length < 2);
const linkFault = fc.record({ kind: fc.constantFrom(...LINK_FAULTS), member });
const step: fc.Arbitrary<Step> = fc
  .tuple(memberFaults, fc.oneof(linkFault, fc.constant({ kind: "convert" as const })), fc.nat(5))
  .map(([faults, other, length]) => ({ faults: [...faults, other], length }));

/** The same steps for the same seed. */
export function scheduleOf(seed: number, steps: number): Promise<readonly Step[]> {
  return fc.sample(step, { seed, numRuns: steps });
}

export function describeStep({ faults, length }: Step): string {
  const names = faults.map((fault) => (fault.kind === "convert" ? "convert" : `${fault.kind} ${fault.member}`));
  return `${names.join(" + ")}, length ${length}`;
}

/**
 * Runs the steps one after another, each until all is mended and the writers go on. In the end the books of the writers,
 * the replica and its streams are compared with the rows of the leader.
 */
export async function runSchedule(steps: readonly Step[]): Promise<{ committed: number; unknown: number }> {
  await using cluster = await startCluster({ schema: Work.literal });
  const proxies = await Promise.all(cluster.members.map(({ remote }) => startProxy(remote)));
  await using _links = {
    [Symbol.asyncDispose]: async () => void (await Promise.all(proxies.map((proxy) => proxy[Symbol.asyncDispose]()))),
  };
  await using work = await startWork(cluster, { remote: proxies.map(({ remote }) => remote).join(",") });
  await work.progress(2);
  for (const [index, { faults, length }] of steps.entries()) {
    const leader = await cluster.waitForLeader();
    const mends = faults.map((fault) => {
      if (fault.kind === "convert") return convert(cluster, index);
      return begin(cluster, proxies, fault.kind, (leader + fault.member) % 3);
    });
    await work.endure(length);
    await Promise.all(mends.map((mend) => mend()));
    await cluster.waitConnected();
    await work.progress(2);
  }
  const result = await work.audit();
  expectNoStrayRejections();
  return result;
}

/** Starts a fault. @returns what mends it. */
function begin(
  cluster: OvsdbCluster,
  proxies: readonly CuttingProxy[],
  kind: Exclude<Fault["kind"], "convert">,
  index: number,
): () => Promise<void> {
  const server = cluster.member(index);
  const proxy = proxies[index] as CuttingProxy;
  switch (kind) {
    case "kill":
    case "exit": {
      const ended = kind === "kill" ? server.kill("SIGKILL") : server.exitGracefully();
      return async () => {
        await ended;
        await server.start();
      };
    }
    case "freeze":
      server.pause();
      return async () => server.resume();
    case "compact": {
      // A leader hands its leadership over for this.
      const compacted = server.appctl("ovsdb-server/compact", cluster.database);
      return async () => void (await compacted);
    }
    case "rebuild": {
      const rebuilt = cluster.wipe(index);
      rebuilt.catch(() => {});
      return () => rebuilt;
    }
    case "cut":
      proxy.cut();
      return async () => proxy.cut();
    case "stall":
      proxy.stall();
      return async () => proxy.heal();
    case "refuse": {
      const refused = proxy.refuse();
      return async () => {
        await refused;
        await proxy.accept();
      };
    }
    default:
      return kind satisfies never;
  }
}

/** Every other conversion adds a column, and the next one takes it away. */
function convert(cluster: OvsdbCluster, count: number): () => Promise<void> {
  const { Item } = Work.literal.tables;
  const added = count % 2 === 0 ? { note: { type: "string" } } : {};
  const schema = {
    ...Work.literal,
    version: `1.0.${count + 1}`,
    tables: { ...Work.literal.tables, Item: { ...Item, columns: { ...Item.columns, ...added } } },
  };
  const file = join(cluster.dir, `work-${count}.ovsschema`);
  writeFileSync(file, JSON.stringify(schema));
  // It may well fail, as there may be no leader now.
  const atLeader = async (): Promise<unknown> =>
    rawCall(cluster.member(await cluster.waitForLeader({ deadlineMs: 10_000 })).remote, "convert", ["Work", schema]);
  const converted = (realOvs() === "present" ? ovsdbClient(["convert", cluster.remote, file]) : atLeader()).catch(
    () => "",
  );
  return async () => void (await converted);
}
