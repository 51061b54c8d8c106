// A controller with a standby: gives every logical switch a localnet port. Only the process that holds the lock writes.
// Usage: controller.mts NAME REMOTE
import { openNorthbound } from "@ovnha/ovsdb/ovn";

const [name = "controller", remote = "tcp:127.0.0.1:6641"] = process.argv.slice(2);

await using db = await openNorthbound({ remote });
await using nb = await db.replicate({ Logical_Switch: true, Logical_Switch_Port: true });
console.log(`${name}: standby`);
await using lock = await db.lock("localnet_controller");
console.log(`${name}: active`);

for await (const { row } of nb.Logical_Switch.changes()) {
  const portName = `${row.name}-localnet`;
  const exists = [...nb.Logical_Switch_Port].some((port) => port.name === portName);
  if (exists || nb.Logical_Switch.get(row._uuid) === undefined) continue;
  await db.transact(
    (tx) => {
      const port = tx.insert("Logical_Switch_Port", { name: portName, type: "localnet" });
      tx.row("Logical_Switch", row._uuid).mutate(({ ports }) => ports.insert(port));
    },
    { lock, once: true },
  );
  console.log(`${name}: created ${portName}`);
}
