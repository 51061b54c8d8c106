/** Who changed this row, and when? The database file of a member has every change since its last compaction. */
import { history, openDbFile } from "@ovnha/ovsdb/dbfile";
import { openNorthbound } from "@ovnha/ovsdb/ovn";
import { exampleName, inLab, WRITES_ONE_SWITCH } from "@ovnha/ovsdb/examples";

const about = "Reads the history of a logical switch from a member's file.";

void inLab({ about, onSite: WRITES_ONE_SWITCH }, async (lab) => {
  await using db = await openNorthbound(lab.connection());
  const name = exampleName();
  lab.removeAtEnd(`${name}-green`, `${name}-blue`);
  console.log(`adding, renaming and removing the switch ${name}`);
  const { made } = await db.transact((tx) => {
    tx.comment("ada: a switch for the green team");
    return { made: tx.insert("Logical_Switch", { name: `${name}-green` }) };
  });
  await db.transact((tx) => {
    tx.comment("bob: the team has a new name");
    tx.row("Logical_Switch", made).update({ name: `${name}-blue` });
  });
  await db.transact((tx) => {
    tx.comment("eve: the team is gone");
    tx.row("Logical_Switch", made).delete();
  });
  using file = await openDbFile(await lab.copyFile(await lab.leader()));
  for await (const change of history(file, { table: "Logical_Switch", uuid: made })) {
    const when = change.dateMs === undefined ? "at an unknown time" : new Date(change.dateMs).toISOString();
    const what = Object.entries(change.columns)
      .map(([column, { before, after }]) => `${column}: ${String(before)} → ${String(after)}`)
      .join(", ");
    console.log(`${when}  ${change.kind}  ${change.comment ?? "(no comment)"}\n    ${what}`);
  }
});
