/** Trials in which the operator does exactly what a command prints as the next step. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { textOf } from "../../processes.ts";
import { waitFor } from "../../wait-for.ts";
import type { Host } from "../host.ts";
import { type Lab, pauseMs } from "../lab.ts";
import { followSteps, LIMIT_S } from "../operator.ts";
import type { Trial } from "./trial.ts";

const SCHEMA = "/usr/share/ovn/ovn-nb.ovsschema";

/** Installs the same Northbound schema with a higher version, so that `convert` has work to do. */
async function installNewerSchema(host: Host): Promise<void> {
  const { name, tables } = JSON.parse(await host.run("cat", SCHEMA));
  writeFileSync(host.path("root/newer.ovsschema"), JSON.stringify({ name, version: "99.0.0", tables }));
  await host.run("mount", "--bind", "/root/newer.ovsschema", SCHEMA);
}

async function followConvert(lab: Lab): Promise<void> {
  const northdPid = (host: Host): string => textOf(host.path("run/ovn/ovn-northd.pid"));
  const pidsBefore = lab.members.map(northdPid);
  const output = await lab.operator.must("convert", "--yes");
  const commands = output.match(/^ +ovnha .*/gm) ?? [];
  for (const command of commands) {
    lab.note(`operator$ ${command.trim()}`);
    const child = lab.operator.host.start(["sh", "-c", command], LIMIT_S);
    const { code } = await followSteps(child, (line) => lab.note(line));
    assert.equal(code, 0, `${command.trim()} failed`);
  }
  // Without a printed command, an operator uses the obvious one.
  if (commands.length === 0) for (const host of lab.members) await host.service("restart", "ovn-northd");
  // `systemctl` returns before the parts of ovn-central have restarted.
  for (const [index, host] of lab.members.entries()) {
    const isRestarted = (): boolean => !["", pidsBefore[index]].includes(northdPid(host));
    await waitFor(isRestarted, { what: `a new ovn-northd on ${host.name}`, pauseMs });
  }
  await lab.connected();
}

export const ADVICE_TRIALS: Readonly<Record<string, Trial>> = {
  "convert-next-step": {
    about: "the operator restarts ovn-northd as the last lines of convert say, and the databases stay up",
    losesNoPacket: true,
    async damage(lab) {
      for (const host of lab.members) await installNewerSchema(host);
    },
    act: followConvert,
  },
};
