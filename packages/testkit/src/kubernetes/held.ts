import type { Ran } from "../lab/hub.ts";
import { RECOVER, STEP_TITLES } from "../lab/interruptions.ts";
import { hasCode, mustHaveCode, names, reportOf } from "../lab/json-report.ts";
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
    const status = (): Promise<Ran> => colleague.ovnha(["status", "--json"]);
    if (!names(reportOf(await status()).operations, "restore", "root@"))
      throw new Error("status does not name the restore in progress");
    const named = async (): Promise<Ran | undefined> => {
      const ran = await status();
      return hasCode(ran, "plan-unfinished") ? ran : undefined;
    };
    const first = await waitFor(named, {
      what: "status to name the plan",
      deadlineMs: EXPIRY_MS,
      pauseMs: () => 15_000,
    });
    const values = ["critical", "restore", "root@", "ovnha-hold-master1", "ovnha-freeze-master1", "ovnha recover"];
    for (const ran of [first, await colleague.ovnha(["doctor", "--json"])])
      mustHaveCode(ran, "plan-unfinished", ...values);
    const hold = await lab.kubectl("get", "pod", "ovnha-hold-master1", "--output=jsonpath={.metadata.annotations}");
    mustShow(hold, /"ovnha\/plan":"restore [0-9a-f]{8}"/, /"ovnha\/by":"root@/);
    await colleague.must(...RECOVER);
    oracle.forgive(lab.acknowledged().filter((each) => !saved.has(each)));
    if (hasCode(await status(), "plan-unfinished"))
      throw new Error("status still names the plan after it was finished");
  },
};
