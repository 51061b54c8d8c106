/** Calls that overlap, and their options. */
import { channel } from "node:diagnostics_channel";
import { UnavailableError } from "@ovnha/client";
import { startStandalone } from "@ovnha/testkit";
import { expect, test } from "vitest";
import { type DesiredState, openNorthbound } from "../../src/index.ts";
import { Turns } from "../../src/reconcile/edge/turns.ts";
import { factsOf, NEWEST, namesOf, startNorthbound } from "../support/ovn.ts";

const owner = "me";
const web = (...names: string[]): DesiredState => ({
  owner,
  Logical_Switch: [{ name: "web", ports: names.map((name) => ({ name })) }],
});

test.each([
  [["a"], [], ["a"]],
  [[], ["b"], ["c"]],
])("from %j, two calls for %j and %j end as the second one asks", async (start, first, second) => {
  await using ovn = await startNorthbound();
  await ovn.nb.apply(web(...start));
  await Promise.all([ovn.nb.apply(web(...first)), ovn.nb.apply(web(...second))]);
  expect(await namesOf(ovn.nb, "Logical_Switch_Port")).toEqual(second);
});

test("a call that fails, or is aborted while it waits, neither writes nor holds up the next one", async () => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  const stop = new AbortController();
  const calls = [
    nb.apply(web("a")),
    nb.apply({ owner, Address_Set: [{ name: "aborted" }] }, { signal: stop.signal }),
    nb.apply(web("b", "b")),
    nb.change(owner, (verbs) => verbs.switch("web").port("c").ensure()),
  ];
  stop.abort();
  const states = (await Promise.allSettled(calls)).map(({ status }) => status);
  expect(states).toEqual(["fulfilled", "rejected", "rejected", "fulfilled"]);
  expect(await namesOf(nb, "Logical_Switch_Port")).toEqual(["a", "c"]);
});

test("the verbs of one owner do not conflict with each other", async () => {
  await using ovn = await startNorthbound();
  await ovn.nb.apply(web());
  let sent = 0;
  const count = (): void => void sent++;
  const add = (priority: number) =>
    ovn.nb.change(owner, (verbs) =>
      verbs.switch("web").acl({ direction: "to-lport", priority, match: "ip4" }).ensure({ action: "drop" }),
    );
  channel("ovnha:ovsdb:transaction").subscribe(count);
  await Promise.all(Array.from({ length: 30 }, (_, n) => add(n))).finally(() =>
    channel("ovnha:ovsdb:transaction").unsubscribe(count),
  );
  expect([sent, (await ovn.nb.select("ACL")).length]).toEqual([30, 30]);
});

test("dryRun writes nothing, and only a misspelled one is refused", async () => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  await nb.apply(web());
  const before = await factsOf(nb);
  const plan = await nb.plan({ owner });
  const calls = [
    (options: object) => nb.apply({ owner }, options),
    (options: object) => plan.apply(options),
    (options: object) => nb.change(owner, (verbs) => verbs.switch("web").remove(), options),
  ];
  for (const call of calls) {
    expect(String(await call({ dryRun: true, wait: "sb" }))).toBe("- Logical_Switch web");
    expect(String(await call({ dryRun: true, comment: "shared with transact" }))).toBe("- Logical_Switch web");
    await expect(call({ dryrun: true })).rejects.toThrow(expect.objectContaining({ code: "VALUE" }));
    await expect(call({ dryRun: "yes" })).rejects.toThrow(expect.objectContaining({ code: "VALUE" }));
  }
  const options = { lock: "me", dryRun: true };
  expect(() => nb.keep(() => ({ owner }), options)).toThrow(expect.objectContaining({ code: "VALUE" }));
  expect(await factsOf(nb)).toEqual(before);
});

test("without a server, the waiting calls do not each get the client's limit again", async () => {
  await using server = await startStandalone({ schemas: [NEWEST] });
  await using nb = await openNorthbound({ remote: server.remote, limits: { transactMs: 300 } });
  await nb.apply(web());
  await server.kill();
  const errors = await Promise.all(Array.from({ length: 12 }, () => nb.apply(web()).catch((error: unknown) => error)));
  expect(errors.at(-1)).toBeInstanceOf(UnavailableError);
  // The first call can still see the connection break, and the second one can have waited less than the first.
  expect(new Set(errors).size).toBeLessThanOrEqual(3);
});

test.each([
  [undefined, ["rejected", "rejected", "fulfilled", "fulfilled"]],
  [500, ["rejected", "fulfilled", "fulfilled", "fulfilled"]],
])("a call with timeoutMs %s that finds no server ends only calls whose limit has passed", async (timeoutMs, ends) => {
  let nowMs = 0;
  const turns = new Turns({ nowMs: () => nowMs, after: () => () => {} });
  const succeed = async (): Promise<void> => {};
  const calls = [turns.run(owner, { timeoutMs }, () => Promise.reject(new UnavailableError("no server", [])))];
  nowMs = 1;
  const waiting = [turns.run(owner, {}, succeed), turns.run(owner, { timeoutMs: 9000 }, succeed)];
  nowMs = 400;
  waiting.push(turns.run(owner, {}, succeed));
  nowMs = 500;
  expect((await Promise.allSettled([...calls, ...waiting])).map(({ status }) => status)).toEqual(ends);
});
