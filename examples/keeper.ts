/** A member loses its disk at night. How does it come back without a person? */
import { setTimeout as pause } from "node:timers/promises";
import { Keeper } from "@ovnha/ovsdb/operations";
import { inLab } from "@ovnha/ovsdb/examples";

const ROUNDS_MAX = 120;
const about = "Wipes one member's disk, and lets the keeper repair the member automatically.";

void inLab({ about, onSite: "only prints what a keeper sees" }, async (lab) => {
  // These limits are usually in the site file.
  const site = { ...lab.site, keeper: { may: lab.isOwn ? (["rejoin"] as const) : [], evidenceSeconds: 2 } };
  let said = "";
  const keeper = new Keeper({
    workFolder: lab.folder,
    onDecision: ({ state, text }) => {
      if (said !== text) console.log(`${state}: ${text}`);
      said = text;
    },
  });
  await keeper.round(site);
  if (!lab.isOwn) return;

  await lab.addSwitches(100);
  await lab.act("wipe", "member2");
  for (let round = 0; round < ROUNDS_MAX; round++, await pause(500)) {
    const result = await keeper.round(site);
    if (result === undefined) continue;
    console.log(`${result.outcome}: ${result.text}`);
    if (result.outcome === "done") return console.log(`${(await lab.switches()).size} of 100 switches are intact`);
  }
  process.exitCode = 1;
});
