// Small transactions over a bare socket. It parses nothing: it only counts the replies. With "index" as its last argument,
// the server also sends it the log index of each commit, which our client needs to refuse a stale server later.
import { once } from "node:events";
import { connect } from "node:net";
import { measure } from "./transact-measure.mjs";

const END = '"error":null}';
const [, host, port] = /^tcp:(.+):(\d+)$/.exec(process.argv[2]);
const socket = connect({ host, port: Number(port), noDelay: true });
await once(socket, "connect");
const waiting = [];
let text = "";
socket.on("data", (chunk) => {
  text += chunk;
  for (let end = text.indexOf(END); end !== -1; end = text.indexOf(END)) {
    text = text.slice(end + END.length);
    waiting.shift()();
  }
});
const call = (id, method, params) =>
  new Promise((resolve) => {
    waiting.push(resolve);
    socket.write(JSON.stringify({ id, method, params }));
  });
if (process.argv.at(-1) === "index")
  await call("index", "monitor_cond", ["_Server", "index", { Database: [{ columns: ["index"] }] }]);
await measure((id) =>
  call(id, "transact", ["OVN_Northbound", { op: "insert", table: "Logical_Switch", row: { name: `bare${id}` } }]),
);
socket.destroy();
