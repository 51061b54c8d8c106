/** The first sync of 210,000 rows into a replica with an index: its time, and its memory when every row is read. */
import { C_IDL, FIND_FLOWS, FIND_PORTS, startLargeServer } from "./support/idl.ts";
import { runChild, timed, type Usage } from "./support/programs.ts";
import { atMost, ROUNDS, roundsRow, seconds } from "./support/rounds.ts";
import type { Row } from "./support/table.ts";

type Ours = { wallMs: number; cpuMs: number; rssMiB: number; readRssMiB: number; rows: number };
type Bare = { wallMs: number; bytes: number };

export async function run(): Promise<Row[]> {
  await using server = await startLargeServer();
  const ours: Ours[] = [];
  const bare: Bare[] = [];
  const idl: Usage[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    bare.push(runChild<Bare>("sync-bare.mjs", [server.remote]));
    ours.push(runChild<Ours>("sync-ours.mjs", [server.remote]));
    // Over TCP, `ovn-sbctl` gives up if the server is silent for 10 s while it makes the reply. A Unix socket has no probe.
    idl.push(...timed("ovn-sbctl", [`--db=${server.unix}`, ...FIND_FLOWS, ...FIND_PORTS]));
  }
  const mebibytes = (figure: number): string => `${figure.toFixed(0)} MiB`;
  const memory = { rival: C_IDL, theirs: idl.map(({ rssMiB }) => rssMiB), show: mebibytes };
  const size = `${ours[0]?.rows} rows, ${mebibytes((bare[0]?.bytes ?? 0) / 2 ** 20)}`;
  return [
    roundsRow({
      promise: `first sync (${size}): from the connection to a ready replica`,
      rival: "bare socket",
      ours: ours.map(({ wallMs }) => wallMs),
      theirs: bare.map(({ wallMs }) => wallMs),
      show: seconds,
      goal: atMost(1.1),
    }),
    roundsRow({
      promise: "first sync: client CPU",
      rival: C_IDL,
      ours: ours.map(({ cpuMs }) => cpuMs),
      theirs: idl.map(({ cpuMs }) => cpuMs),
      show: seconds,
    }),
    roundsRow({ promise: "first sync: peak memory", ours: ours.map(({ rssMiB }) => rssMiB), ...memory }),
    roundsRow({
      promise: "first sync, and every row is read: peak memory",
      ours: ours.map(({ readRssMiB }) => readRssMiB),
      ...memory,
      goal: atMost(0.25),
    }),
  ];
}
