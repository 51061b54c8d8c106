/** Real servers behind a real sshd. */
import { join } from "node:path";
import { realOvs } from "@ovnha/testkit";
import { startOvnClusters } from "@ovnha/testkit/ovn-clusters";
import { startSshd } from "@ovnha/testkit/sshd";
import { afterAll, expect, it } from "vitest";
import { isFrozen, showsStopped } from "../../src/core.ts";
import { viewDatabase } from "../../src/quorum/view.ts";
import { type DatabaseObservation, observe } from "../../src/index.ts";
import { parseSite } from "../../src/site/parse.ts";

const sshd = realOvs() === "present" ? await startSshd() : undefined;
afterAll(() => sshd?.[Symbol.asyncDispose]());

it.skipIf(sshd === undefined)(
  "a frozen server, a dead one and a refused login have different reasons",
  async () => {
    await using both = await startOvnClusters({ asProcesses: true });
    const members = [0, 1, 2].map((index) => {
      const server = (key: "nb" | "sb"): object => {
        const { unix, dir } = both[key].member(index);
        return { remote: unix, control: join(dir, "ctl") };
      };
      const ssh = { ...sshd?.target, ...(index === 2 && { identityFile: join(both.nb.dir, "no-key") }) };
      return { name: `node${index}`, ssh, nb: server("nb"), sb: server("sb") };
    });
    both.nb.member(0).pause();
    await both.nb.member(1).kill();
    const { databases } = await observe(parseSite(JSON.stringify({ members }), "site.json"), { timeoutMs: 3_000 });
    const [nb, sb] = databases as [DatabaseObservation, DatabaseObservation];
    const errors = nb.members.map(({ status, server }) =>
      [status, server].flatMap((one) => (one?.ok === false ? one.error : [])),
    );
    expect(errors.map((both) => both.map(({ reason }) => reason))).toEqual([
      ["NOT_RESPONDING", "NOT_RESPONDING"],
      ["NOT_LISTENING", "NOT_LISTENING"],
      ["TRANSPORT_FAILED", "TRANSPORT_FAILED"],
    ]);
    expect(viewDatabase(nb).members.map(isFrozen)).toEqual([true, false, false]);
    expect(errors.map((both) => both.every(showsStopped))).toEqual([false, true, false]);
    expect(sb.members.map(({ status }) => status?.ok)).toEqual([true, true, false]);
  },
  60_000,
);
