/** The check on three ovsdb-server processes with OVN's schema, while ovn-northd runs. OVNHA_FAULTS=N sets the number of faults. */
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { JsonObject } from "@ovnha/client/core";
import { systemClock } from "@ovnha/client/transport";
import { ovsVersion, SCHEMAS } from "@ovnha/testkit/environment";
import { runCommand, startProcess, temporaryFolder } from "@ovnha/testkit/processes";
import { startStandalone } from "@ovnha/testkit/server";
import { expect, test } from "vitest";
import { startCluster } from "../../src/index.ts";
import { check } from "./check.ts";
import { Random } from "./random.ts";
import { WRITES } from "./writes.ts";

const FAULT_COUNT = Number(process.env["OVNHA_FAULTS"] || 27);
const SEED = Number(process.env["OVNHA_SEED"] || randomInt(2 ** 32));

function startNorthd(northbound: string, southbound: string): AsyncDisposable {
  const folder = temporaryFolder();
  const args = [`--ovnnb-db=${northbound}`, `--ovnsb-db=${southbound}`, `--unixctl=${join(folder, "ctl")}`];
  const northd = startProcess("ovn-northd", args, join(folder, "output"));
  const exited = once(northd, "exit");
  return {
    async [Symbol.asyncDispose]() {
      northd.kill("SIGKILL");
      await exited;
    },
  };
}

test.skipIf(ovsVersion() === undefined)(
  `writes commit exactly once and in order, through ${FAULT_COUNT} faults (seed ${SEED})`,
  { timeout: 120_000 + FAULT_COUNT * 20_000 },
  async () => {
    const schema = JSON.parse(readFileSync(SCHEMAS.northbound, "utf8")) as JsonObject;
    await using cluster = await startCluster({ schema, engine: "ovsdb-server" });
    await using southbound = await startStandalone({ schemas: [SCHEMAS.southbound] });
    await using _northd = startNorthd(cluster.remote, southbound.remote);
    const untilNorthdIsCurrent = () => runCommand("ovn-nbctl", [`--db=${cluster.remote}`, "--wait=sb", "sync"], 60_000);
    await untilNorthdIsCurrent();

    const stage = { cluster, clock: systemClock, random: new Random(SEED), delayMs: 0 };
    const size = { faults: FAULT_COUNT, callsPerFault: 60, hasBursts: true };
    const { violations, faults, outcomes } = await check(stage, size);
    console.log({ faults, outcomes });
    expect(violations).toEqual({});
    for (const kind of Object.keys(WRITES)) expect(outcomes[kind]?.["ok"], kind).toBeGreaterThan(0);
    await untilNorthdIsCurrent();
  },
);
