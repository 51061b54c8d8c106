/** How do many writers change one row and lose nothing? An edit that another writer has overtaken runs again on the new value. */
import { openNorthbound } from "@ovnha/ovsdb/ovn";
import { exampleName, inLab, WRITES_ONE_SWITCH } from "@ovnha/ovsdb/examples";

const WRITERS = 10;
const about = "Ten writers read a counter and add one to it. No increment is lost.";

void inLab({ about, onSite: WRITES_ONE_SWITCH }, async (lab) => {
  await using db = await openNorthbound(lab.connection());
  const name = exampleName();
  lab.removeAtEnd(name);
  console.log(`the counter is in the switch ${name}, which is removed at the end`);
  const { counter } = await db.transact((tx) => ({
    counter: tx.insert("Logical_Switch", { name, other_config: { n: "0" } }),
  }));
  let runs = 0;
  await Promise.all(Array.from({ length: WRITERS }, addOne));
  const [row] = await db.select("Logical_Switch", { where: { _uuid: counter }, columns: ["other_config"] });
  console.log(`${WRITERS} writers, ${runs} attempts, counter = ${row?.other_config.get("n")}`);

  async function addOne(): Promise<void> {
    await using own = await openNorthbound({ ...lab.connection(), retryWrites: true });
    await using nb = await own.replicate({ Logical_Switch: ["other_config"] });
    await own.edit(nb, (tx) => {
      runs++;
      const row = tx.read(nb.Logical_Switch, counter);
      if (row === undefined) throw new Error("the switch that stores the counter was deleted");
      const next = Number(row.other_config.get("n")) + 1;
      tx.update(row, { other_config: new Map(row.other_config).set("n", String(next)) });
    });
  }
});
