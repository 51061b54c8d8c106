/** Only the files of the members are left. From which one do I start again? */
import { join } from "node:path";
import { clusterToStandalone, rank } from "@ovnha/ovsdb/dbfile";
import { inLab } from "@ovnha/ovsdb/examples";

const about = "Ranks the database files of a stopped cluster and converts the best one.";

void inLab({ about, onSite: "only ranks copies of the members' files" }, async (lab) => {
  if (lab.isOwn) {
    const leader = await lab.leader();
    await lab.act("kill", lab.members.find((name) => name !== leader) ?? "");
    await lab.addSwitches(1);
    for (const name of lab.members) await lab.act("kill", name);
  }
  const files = new Map<string, string>();
  for (const name of lab.members) files.set(await lab.copyFile(name), name);
  const { best, files: ranked } = await rank([...files.keys()]);
  for (const file of ranked) {
    console.log(`${file.rank ?? "-"}. ${files.get(file.path)}: ${file.fitness}; ${file.reasons.join("; ")}`);
    for (const { entries, committed, file: other } of file.loses)
      console.log(`     log entries missing compared with ${files.get(other)}: ${entries} (${committed} committed)`);
  }
  if (best === undefined) throw new Error("no member has a usable database file; see the reasons above");
  await clusterToStandalone(best.path, join(lab.folder, "recovered.db"));
  console.log(`converted a copy of ${files.get(best.path)}'s file to a standalone database`);
});
