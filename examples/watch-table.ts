/** What changes in a table, without a missed or repeated change when the leader dies? */
import { openNorthbound } from "@ovnha/ovsdb/ovn";
import { inLab } from "@ovnha/ovsdb/examples";

const about = "Prints the logical switches and every change.";

void inLab({ about, onSite: "only observes, until Ctrl-C" }, async (lab) => {
  await using db = await openNorthbound({ ...lab.connection(), retryWrites: true });
  await using nb = await db.replicate({ Logical_Switch: ["name", "external_ids"] });
  await Promise.all(lab.isOwn ? [follow(), write()] : [follow()]);

  async function follow(): Promise<void> {
    for await (const change of nb.Logical_Switch.changes()) {
      const old = change.kind === "update" ? ` (was ${JSON.stringify(change.old)})` : "";
      console.log(`${change.kind.padEnd(7)} ${change.row.name}${old}`);
      if (lab.isOwn && change.kind === "delete") break;
    }
  }

  async function write(): Promise<void> {
    const { red } = await db.transact((tx) => ({ red: tx.insert("Logical_Switch", { name: "red" }) }));
    console.log("        (killing the leader)");
    await lab.act("kill", await lab.leader());
    await db.transact((tx) => tx.row("Logical_Switch", red).update({ name: "blue" }).expect(1));
    await db.transact((tx) => tx.row("Logical_Switch", red).delete().expect(1));
  }
});
