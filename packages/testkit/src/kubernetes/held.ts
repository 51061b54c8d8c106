import { RECOVER, STEP_TITLES } from "../lab/interruptions.ts";
import { waitFor } from "../wait-for.ts";
import type { Trial } from "./trial.ts";

/** The claim of a process counts for a minute after its death. */
const EXPIRY_MS = 240_000;

/** Throws unless the output matches every pattern, wherever its lines are wrapped. */
export function mustShow(output: string, ...patterns: readonly RegExp[]): void {
  const missing = patterns.find((pattern) => !pattern.test(output.replace(/\s+/g, " ")));
  if (missing !== undefined) throw new Error(`the output lacks ${missing}:\n${output}`);
}

export const HELD: Trial = {
  about:
    "the operator's machine dies in a restore while all pods are held; a colleague's status names the plan, and finishes it",
  async act(lab, oracle) {
    const { operator, colleague } = lab;
    let killed: Promise<void> | undefined;
    const saved = new Set(lab.acknowledged());
    await operator.must("backup", "take", "--into", "backups");
    await operator.ovnha(["restore", "backups", "--yes", "--accept", "still-alive"], ({ title }) => {
      if (title.startsWith(STEP_TITLES.move)) killed ??= operator.machine.powerOff();
    });
    if (killed === undefined) throw new Error("ovnha restore ended before it moved the old files");
    await killed;
    mustShow((await colleague.ovnha(["status"])).output, /in progress \(restore, started by "root@/);
    const named = async (): Promise<string | undefined> => {
      const { output } = await colleague.ovnha(["status"]);
      return output.includes("plan-unfinished") ? output : undefined;
    };
    const status = await waitFor(named, {
      what: "status to name the plan",
      deadlineMs: EXPIRY_MS,
      pauseMs: () => 15_000,
    });
    for (const output of [status, (await colleague.ovnha(["doctor"])).output])
      mustShow(
        output,
        /critical plan-unfinished: The operation "restore [0-9a-f]{8}" from \S+, started by "root@/,
        /ovnha-hold-master1/,
        /ovnha-freeze-master1/,
        /Do not delete the ovnha-hold.* ovnha recover/,
      );
    const hold = await lab.kubectl("get", "pod", "ovnha-hold-master1", "--output=jsonpath={.metadata.annotations}");
    mustShow(hold, /Do not delete it/, /"ovnha\/plan":"restore [0-9a-f]{8}"/, /"ovnha\/by":"root@/);
    await colleague.must(...RECOVER);
    oracle.forgive(lab.acknowledged().filter((each) => !saved.has(each)));
    const { output } = await colleague.ovnha(["status"]);
    if (output.includes("plan-unfinished")) throw new Error("status still names the plan after it was finished");
  },
};
