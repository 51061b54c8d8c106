// A client that keeps writing to Northbound, and takes any server that says it is connected. It prints a line for each
// acknowledgement: the row's name, and "site" if the database had the site's content, or else "other".
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { connect as connectTls } from "node:tls";

const GAP_MS = 1_000;
const LIMIT_MS = 2_000;
const PORT = 6641;
const DATABASE = "OVN_Northbound";

function call(socket, params) {
  return new Promise((resolve, reject) => {
    let text = "";
    socket.removeAllListeners("data").once("close", reject);
    socket.on("data", (chunk) => {
      text += chunk;
      try {
        resolve(JSON.parse(text).result);
      } catch {
        // The reply is not complete yet.
      }
    });
    socket.write(JSON.stringify({ id: 0, method: "transact", params }));
  });
}

const select = (table, name, column) => ({ op: "select", table, where: [["name", "==", name]], columns: [column] });

function open(address, tls) {
  if (tls === undefined) return connect(PORT, address);
  return connectTls(PORT, address, {
    ca: readFileSync(tls.ca),
    cert: readFileSync(tls.cert),
    key: readFileSync(tls.key),
  });
}

async function write(address, tls, marker, name) {
  const socket = open(address, tls).on("error", () => {});
  socket.setTimeout(LIMIT_MS, () => socket.destroy());
  try {
    const [server] = await call(socket, ["_Server", select("Database", DATABASE, "connected")]);
    if (server.rows[0]?.connected !== true) return false;
    const insert = { op: "insert", table: "Address_Set", row: { name } };
    const results = await call(socket, [DATABASE, insert, select("Logical_Switch", marker, "name")]);
    if (results.some((result) => result === null || "error" in result)) return false;
    console.log(name, results[1].rows.length > 0 ? "site" : "other");
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

for (let round = 0, count = 0; ; round++) {
  const { addresses, marker, tls } = JSON.parse(readFileSync("/etc/writer.json", "utf8"));
  for (const index of addresses.keys())
    if (await write(addresses[(round + index) % addresses.length], tls, marker, `write_${++count}`)) break;
  await pause(GAP_MS);
}
