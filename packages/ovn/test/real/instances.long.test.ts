/** Three instances of one program on a real cluster whose leader is killed. */
import { channel } from "node:diagnostics_channel";
import { realOvs, startCluster, waitFor } from "@ovnha/testkit";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type DesiredState, openNorthbound } from "../../src/index.ts";
import { factsOf, NEWEST } from "../support/ovn.ts";
import { addStrangers, factsOfState, states } from "../support/states.ts";

const frames = channel("ovnha:ovsdb:frame");

test.skipIf(realOvs() === "skip").each(["apply", "keep"])(
  "three instances that %s at once reach each state exactly, while leaders are killed",
  async (method) => {
    await using cluster = await startCluster({ schema: NEWEST });
    await using a = await openNorthbound({ remote: cluster.remote });
    await using b = await openNorthbound({ remote: cluster.remote });
    await using c = await openNorthbound({ remote: cluster.remote });
    const instances = [a, b, c];
    await addStrangers(a);
    const strangers = await factsOf(a);
    let desired: DesiredState = { owner: "me" };
    const errors: unknown[] = [];
    const onError = (error: unknown): void => void errors.push(error);
    const loops = method === "keep" ? instances.map((nb) => nb.keep(() => desired, { lock: "me", onError })) : [];

    const rounds = await fc.sample(fc.tuple(states, fc.integer({ min: 3, max: 10 })), { numRuns: 24 });
    for (const [round, [state, messagesMax]] of rounds.entries()) {
      const leader = round % 6 === 3 ? cluster.member(await cluster.waitForLeader()) : undefined;
      desired = state;
      const expected = [...strangers, ...factsOfState(state)].sort();
      for (const loop of loops) loop.refresh();
      const applied = method === "apply" ? instances.map((nb) => nb.apply(state, { timeoutMs: 60_000 })) : [];
      // The number of messages before the kill spreads the kills over the phases of a transaction.
      let messages = 0;
      let killed: Promise<void> | undefined;
      const count = (): void => {
        if (++messages > messagesMax) killed ??= leader?.kill();
      };
      frames.subscribe(count);
      await Promise.all(applied);
      if (method === "keep") await waitFor(async () => (await a.plan(state)).isEmpty, { what: "the state" });
      frames.unsubscribe(count);
      await (killed ?? leader?.kill());
      await cluster.waitForLeader();
      if (method === "keep")
        await waitFor(() => loops.filter(({ isActive }) => isActive).length === 1, { what: "one active instance" });
      expect(await waitFor(() => factsOf(a), { what: "a leader" })).toEqual(expected);
      for (const nb of instances) expect((await nb.apply(state)).changes).toEqual([]);
      await leader?.start();
      if (leader !== undefined) await cluster.waitConnected();
    }
    await Promise.all(loops.map((loop) => loop.close()));
    const ofFailOver = /^(NotOwner|OutcomeUnknown|Unavailable|Transport|Timeout)Error/;
    expect(errors.map(String).filter((text) => !ofFailOver.test(text))).toEqual([]);
  },
);
