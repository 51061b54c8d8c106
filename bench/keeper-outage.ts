/** How long a small site on hosts cannot write after a power cut has wiped its members, if only the keeper acts. */
import { readFileSync, rmSync } from "node:fs";
import { waitFor } from "@ovnha/testkit";
import { type Lab, startLab } from "@ovnha/testkit/lab";
import { seconds } from "./support/rounds.ts";
import { type Row, verdict } from "./support/table.ts";

/** The installation guide's settings: first those for Kubernetes, whose waiting time sets the bar, and then those for hosts. */
const [ON_KUBERNETES, ON_HOSTS] = [
  ...readFileSync(new URL("../docs/operate/install.md", import.meta.url), "utf8").matchAll(/^keeper:\n(?: .*\n)+/gm),
].map(([text]) => text) as [string, string];
const EVIDENCE_SECONDS = Number(/evidenceSeconds: (\d+)/.exec(ON_KUBERNETES)?.[1]);
/** With all three, the keeper restores the continuous backup. With two, it can rebuild from the third. */
const WIPED = Number(process.env["WIPED"] ?? 3);
const OVERHEAD_MS_MAX = 45_000;
const WAIT = { deadlineMs: 1_000 * EVIDENCE_SECONDS + 360_000, pauseMs: () => 250 };

export async function run(): Promise<Row[]> {
  await using lab = await startLab({ onLine: console.error });
  await lab.operator.meet(lab.member("m1"));
  lab.operator.siteText += ON_HOSTS;
  await lab.operator.must("protect", "--continuous", "--yes");
  await waitFor(async () => (await keeperLog(lab)).includes("idle:"), { what: "the keeper to be idle", ...WAIT });
  await lab.moreWrites(3);
  const outageMs = await measureOutage(lab).finally(async () => lab.note(await keeperLog(lab)));
  const limitMs = 1_000 * EVIDENCE_SECONDS + OVERHEAD_MS_MAX;
  return [
    {
      promise: `keeper: from the last boot to the next write, ${WIPED} of 3 members wiped, with the guide's settings`,
      rival: "",
      ours: seconds(outageMs),
      theirs: "",
      ratio: "",
      bar: `≤ ${seconds(limitMs)}`,
      verdict: verdict(outageMs <= limitMs),
    },
  ];
}

/** Only a write to a database with the site's rows ends the outage. The empty cluster of the wiped members accepts writes too. */
async function measureOutage(lab: Lab): Promise<number> {
  await Promise.all(lab.members.map((host) => host.powerOff()));
  for (const host of lab.members.slice(0, WIPED)) {
    await host.wipe();
    // With its saved identity, the disk guard would spare the keeper the containment.
    rmSync(host.path("var/lib/ovnha"), { recursive: true });
  }
  await Promise.all(lab.members.map((host) => host.boot()));
  lab.note(`the last member has booted at ${new Date().toISOString()}`);
  const [startMs, before] = [performance.now(), lab.acknowledged().length];
  await waitFor(() => lab.acknowledged().length > before, { what: "the next write", ...WAIT });
  return performance.now() - startMs;
}

function keeperLog({ operator }: Lab): Promise<string> {
  return operator.host.run("journalctl", "-b", "-o", "cat", "-u", "ovnha-keep");
}
