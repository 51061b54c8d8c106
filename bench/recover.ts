/** How long `ovnha recover` needs after two of three disks were wiped, from the start of its process to the end of its proof. */
import { complaintsAbout, foundingDisaster, ovnha, startLoopback, stateOf } from "@ovnha/testkit/loopback";
import { median, type Row, verdict } from "./support/table.ts";

const ROUNDS = 3;
const BAR_S = 30;

export async function run(): Promise<Row[]> {
  const times: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    await using lab = await startLoopback({ switches: 100, northd: true });
    await foundingDisaster(lab);
    const before = await stateOf(lab);
    const { code, output, ms } = await ovnha(lab, ["recover", "--yes"]);
    if (code !== 0) throw new Error(`ovnha recover ended with exit code ${code}:\n${output}`);
    const { found } = await complaintsAbout(lab, before, "healthy");
    if (found.length > 0) throw new Error(`after ovnha recover: ${found.join("; ")}`);
    times.push(ms / 1000);
  }
  const seconds = median(times);
  return [
    {
      promise: "recover, two of three disks wiped, 100 switches, no row lost",
      rival: "",
      ours: `${seconds.toFixed(1)} s`,
      theirs: "",
      ratio: "",
      bar: `≤ ${BAR_S} s`,
      verdict: verdict(seconds <= BAR_S),
    },
  ];
}
