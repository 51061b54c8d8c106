/** How does a second instance of a program take over from the first? */
import { openNorthbound } from "@ovnha/ovsdb/ovn";
import { exampleName, inLab, WRITES_ONE_SWITCH } from "@ovnha/ovsdb/examples";

const about = "Two instances share a lock. The second takes over when the first exits.";

void inLab({ about, onSite: WRITES_ONE_SWITCH }, async (lab) => {
  await using first = await openNorthbound(lab.connection());
  await using second = await openNorthbound(lab.connection());

  const lock = await first.lock("ovnha_example");
  console.log(`first:  holds the lock: ${lock.held}`);
  console.log(`second: tryLock returns ${await second.tryLock("ovnha_example")}`);

  const name = exampleName();
  lab.removeAtEnd(name);
  const waiting = second.lock("ovnha_example");
  console.log(`first:  adds the switch ${name} under the lock, and closes`);
  await first.transact((tx) => void tx.insert("Logical_Switch", { name }), { lock });
  await first.close();

  await using taken = await waiting;
  console.log(`second: holds the lock: ${taken.held}`);
  // The server refuses this write if the lock has been lost.
  await second.transact((tx) => tx.where("Logical_Switch", { name }).delete(), { lock: taken });
  console.log("second: removed the switch under the lock");
});
