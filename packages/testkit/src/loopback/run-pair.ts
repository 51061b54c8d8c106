/** Makes a pair of faults, runs `ovnha recover`, and asks the oracle. */
import { cpSync, lstatSync } from "node:fs";
import { fault, repair } from "./faults.ts";
import { type Loopback, startLoopback } from "./loopback.ts";
import type { Demand } from "./oracle.ts";
import { ovnha } from "./ovnha.ts";
import { demandOf, needsPerson, type Pair } from "./pairs.ts";
import { complaintsAbout, stateOf, tryWrite } from "./state.ts";

export type PairResult = {
  readonly name: string;
  /** After the first run. PAIRS.md explains the words. */
  readonly outcome: "healthy" | "works" | "waits" | "FAILED";
  /** The duration of the first run. */
  readonly ms: number;
  readonly complaints: readonly string[];
  /** The faults, the states, and all output. */
  readonly transcript: string;
};

/** Healthy; refused, or a person must act; stopped. */
const EXIT_CODES: readonly (number | undefined)[] = [0, 1, 3];

/** If the pair fails, the lab's files and logs are copied to the folder `keep`. */
export async function runPair(pair: Pair, keep?: string): Promise<PairResult> {
  const { name, members, northd, hits } = pair;
  await using lab = await startLoopback({ members, northd, disks: hits.some((hit) => hit.fault === "full-disk") });
  const lines = [JSON.stringify(pair)];
  await makePair(lab, pair);
  let state = await stateOf(lab);
  lines.push(JSON.stringify(state));

  const recover = async (demand: Demand, ...options: string[]) => {
    const args = ["recover", "--yes", ...options];
    const { code, output, ms } = await ovnha(lab, args);
    const isExpected = demand === "healthy" ? code === 0 : EXIT_CODES.includes(code);
    const after = await complaintsAbout(lab, state, code === 0 ? "healthy" : demand, isExpected ? undefined : 0);
    state = after.state;
    lines.push(`\n$ ovnha ${args.join(" ")}\n${output}exit code ${code}, ${ms.toFixed()} ms`, JSON.stringify(state));
    return { code, ms, found: isExpected ? after.found : [`the exit code is ${code}`, ...after.found] };
  };

  const { code, ms, found } = await recover(demandOf(pair));
  const works = state.databases.every(({ serving }) => serving.length > 0);
  if (found.length === 0 && needsPerson(pair)) {
    repair(lab);
    const second = await recover("healthy", ...lab.ghosts.flatMap((address) => ["--stopped", address]));
    found.push(...second.found.map((text) => `after the repair, ${text}`));
  }
  if (found.length > 0 && keep !== undefined) {
    const filter = (path: string): boolean => !lstatSync(path).isSocket() && !path.endsWith("/ballast");
    cpSync(lab.folder, keep, { recursive: true, filter });
  }
  const reached = code === 0 ? "healthy" : works ? "works" : "waits";
  const transcript = [...lines, ...found, ""].join("\n");
  return { name, outcome: found.length > 0 ? "FAILED" : reached, ms, complaints: found, transcript };
}

async function makePair(lab: Loopback, { hits, reboots, isKnown }: Pair): Promise<void> {
  if (isKnown) await ovnha(lab, ["status"]);
  for (const [index, { fault: name, member, keys }] of hits.entries()) {
    // Between two power cuts, all members but one come back.
    if (index > 0 && hits.every((hit) => hit.fault === "power-cut"))
      for (const server of keys.flatMap((key) => lab.servers(key)))
        if (server.host.name !== member) await server.service("start");
    // The member with the first fault misses this write.
    if (index > 0) await Promise.all(lab.keys.map((key) => tryWrite(lab, key)));
    await fault(lab, name, member, keys);
    if (reboots && (name === "wiped" || name === "old-file"))
      for (const key of keys) await lab.server(member, key).service("start");
  }
}
