/** How long `ovnha recover` needs after two of three disks were wiped, from the start of its process to the end of its proof. */
import { canLab, loseQuorum, RECOVER, startLab, startOracle } from "@ovnha/testkit/lab";
import { absent, median, type Row, verdict } from "./support/table.ts";

const ROUNDS = 3;
const BAR_S = 30;

export async function run(): Promise<Row[]> {
  if (!canLab()) return [absent("recover", "the lab of hosts, as root", `≤ ${BAR_S} s`, "")];
  const times: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    await using lab = await startLab({ switches: 100 });
    using oracle = await startOracle(lab);
    await lab.operator.meet(lab.member("m1"));
    await loseQuorum(lab);
    await oracle.before();
    const { code, output, ms } = await lab.operator.ovnha(RECOVER);
    if (code !== 0) throw new Error(`ovnha recover ended with exit code ${code}:\n${output}`);
    const { worse, short } = await oracle.judge("healthy", { isQuick: true });
    if (worse.length + short.length > 0) throw new Error(`after ovnha recover: ${[...worse, ...short].join("; ")}`);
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
