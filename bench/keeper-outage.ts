/** How long a small site on hosts cannot write after a power cut has wiped its members, with the default settings. */
import { waitFor } from "@ovnha/testkit";
import { type Lab, startLab } from "@ovnha/testkit/lab";
import type { Row } from "./support/table.ts";
import { compareOutages } from "./support/wipe-outage.ts";

const WAIT = { deadlineMs: 300_000, pauseMs: () => 1_000 };

export async function run(): Promise<Row[]> {
  await using lab = await startLab({ onLine: console.error });
  const { operator, members } = lab;
  await operator.meet(lab.member("m1"));
  await operator.must("protect", "--yes");
  let settled = /idle:/;
  let seenLength = 0;
  return await compareOutages({
    platform: "hosts",
    northbound: lab.servers("nb"),
    async settle() {
      const isSettled = async (): Promise<boolean> => settled.test((await keeperLog(lab)).slice(seenLength));
      await waitFor(isSettled, { what: "the keeper to be idle", ...WAIT });
      await lab.moreWrites(5);
      seenLength = (await keeperLog(lab)).length;
      settled = /backed-up:/;
    },
    async wipeAndBoot() {
      await Promise.all(members.map((host) => host.powerOff()));
      await Promise.all(members.map((host) => host.wipe()));
      await Promise.all(members.map((host) => host.boot()));
      lab.note(`the last member has booted at ${new Date().toISOString()}`);
    },
    async keepKeeperOut(isOut) {
      await operator.host.run("systemctl", isOut ? "stop" : "start", "ovnha-keep");
    },
    recover: () => operator.must("recover", "--yes"),
  }).finally(async () => lab.note(await keeperLog(lab)));
}

function keeperLog({ operator }: Lab): Promise<string> {
  return operator.host.run("journalctl", "-b", "-o", "cat", "-u", "ovnha-keep");
}
