/** Follows "Replace a master on plain hosts" in docs/operate/maintenance.md until no original host is left, and then wipes the site. */
import assert from "node:assert/strict";
import { cpSync, writeFileSync } from "node:fs";
import { waitFor } from "../../wait-for.ts";
import type { Host } from "../host.ts";
import type { Ran } from "../hub.ts";
import type { Lab } from "../lab.ts";
import { commandBlocks } from "../manual.ts";
import type { Operator } from "../operator.ts";
import { type BeforeCut, expectRestore, journal, wipeAllMembers } from "./keeper-restore.ts";
import { SHORT_EVIDENCE_S } from "./running-keeper.ts";
import type { Trial } from "./trial.ts";

/** The command blocks of the procedure, in the manual's order. */
const BLOCKS = ["prepare", "restart", "leave", "kick", "join", "protect", "move-services"] as const;
const ASKS_TO_CONFIRM = /^ovnha (leave|kick|join|protect(?! --check))/;
/** With `rejoin` and the short evidence time, the keeper would race with the operator's `join`. */
const ALLOWED_ACTIONS = "[start, remove-ids, hand-over, contain, rebuild, restore]";

const beforeCuts = new WeakMap<Lab, BeforeCut>();

export const REPLACE_MASTERS: Trial = {
  about: "all members and ovnha's host are replaced by the manual; then all are wiped, and no command is typed",
  losesNoPacket: true,
  async damage(lab) {
    const { operator, colleague } = lab;
    operator.siteText += `keeper: { may: ${ALLOWED_ACTIONS}, evidenceSeconds: ${SHORT_EVIDENCE_S} }\n`;
    await operator.must("protect", "--yes");
    const [m4, m5, m6] = [await installHost(lab, "m4"), await installHost(lab, "m5"), await installHost(lab, "m6")];
    await lab.configure([...lab.members, m4, m5, m6]);
    for (const host of lab.members) await runBlock(operator, "restart", host);

    // The services move first, so that the ones that must restore the site have to follow all three replacements.
    await moveServices(operator, colleague);
    const processes = await serviceProcesses(colleague);
    try {
      await replaceMaster(lab, lab.member("m1"), m4, "leave");
      await replaceMaster(lab, lab.member("m2"), m5, "kick");
      await replaceMaster(lab, lab.member("m3"), m6, "leave");
    } finally {
      lab.note(await journal(colleague));
    }
    assert.equal(await serviceProcesses(colleague), processes, "a service of ovnha was restarted");
    await lab.configure();
    await colleague.must("doctor");
    beforeCuts.set(lab, await wipeAllMembers(lab));
  },
  async act(lab) {
    await expectRestore(lab, lab.colleague, beforeCuts.get(lab) as BeforeCut);
  },
};

/** Runs a block of the manual, with this host in place of the example's. */
async function runBlock(operator: Operator, name: (typeof BLOCKS)[number], host: Host): Promise<void> {
  const blocks = commandBlocks("operate/maintenance.md", "Replace a master on plain hosts");
  assert.equal(blocks.length, BLOCKS.length, "the manual has other steps than this trial");
  for (const example of blocks[BLOCKS.indexOf(name)] ?? []) {
    const line = example.replace(/@m\d\b/g, `@${host.address}`).replace(/\bm\d\b/g, host.name);
    const [program = "", ...args] = line.split(" ");
    if (line === "ovnha protect --check") await awaitProtection(operator);
    else if (program === "ovnha") await operator.must(...args, ...(ASKS_TO_CONFIRM.test(line) ? ["--yes"] : []));
    else await operator.host.run(program, ...args);
  }
}

/** As the manual says, exit code 3 is normal until the keeper has examined the new member. */
async function awaitProtection(operator: Operator): Promise<void> {
  const check = async (): Promise<Ran | undefined> => {
    const ran = await operator.ovnha(["protect", "--check"]);
    return ran.code === 3 ? undefined : ran;
  };
  const { code, output } = await waitFor(check, { what: "the keeper", deadlineMs: 180_000, pauseMs: () => 5_000 });
  assert.equal(code, 0, output);
}

/** Like Debian's packages, this starts standalone servers before the operator can prevent it. */
async function installHost(lab: Lab, name: string): Promise<Host> {
  const host = await lab.addHost(name);
  writeFileSync(host.path("etc/default/ovn-central"), "");
  await host.boot();
  await lab.connected([host]);
  await runBlock(lab.operator, "prepare", host);
  return host;
}

async function moveServices(from: Operator, to: Operator): Promise<void> {
  to.siteText = from.siteText;
  // The running backup renames its hidden temporary files at any time.
  const filter = (path: string): boolean => !/\/\.[^/]*partial/.test(path);
  cpSync(from.host.path("backups"), to.host.path("backups"), { recursive: true, filter });
  await runBlock(to, "move-services", to.host);
  await from.host.powerOff();
}

async function replaceMaster(lab: Lab, old: Host, successor: Host, removal: "leave" | "kick"): Promise<void> {
  const { colleague } = lab;
  if (removal === "leave") await runBlock(colleague, removal, old);
  await old.unplug();
  await old.powerOff();
  await lab.moreWrites(3);
  if (removal === "kick") await runBlock(colleague, removal, old);

  colleague.siteText = colleague.siteText.replace(`name: ${old.name}`, `name: ${successor.name}`);
  colleague.replaceAddress(old.address, successor.address);
  lab.members[lab.members.indexOf(old)] = successor;
  await runBlock(colleague, "join", successor);
  await runBlock(colleague, "protect", successor);
}

function serviceProcesses({ host }: Operator): Promise<string> {
  return host.run("systemctl", "show", "--property=MainPID", "ovnha-keep", "ovnha-continuous-backup", "ovnha-metrics");
}
