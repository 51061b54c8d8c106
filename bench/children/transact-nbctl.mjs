// The same through the daemon of ovn-nbctl, in its best case. A script starts a process for each command; this sends the
// commands on one connection to the daemon's socket, and counts only the daemon's CPU time. `create` searches no table.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { measure } from "./transact-measure.mjs";

const [path, , , pid] = process.argv.slice(2);
const socket = connect(path);
await once(socket, "connect");
await measure(
  async (id) => {
    socket.write(JSON.stringify({ id, method: "run", params: ["--", "create", "Logical_Switch", `name=nbctl${id}`] }));
    const [reply] = await once(socket, "data");
    if (!/^[0-9a-f-]{36}\n$/.test(JSON.parse(reply).result)) throw new Error(`ovn-nbctl answered ${reply}`);
  },
  () => Number(readFileSync(`/proc/${pid}/schedstat`, "utf8").split(" ")[0]) / 1000,
);
socket.destroy();
