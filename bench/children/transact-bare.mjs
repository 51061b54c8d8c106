// Small transactions over a bare socket. It parses nothing: it only counts the replies.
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
await measure(
  (id) =>
    new Promise((resolve) => {
      waiting.push(resolve);
      const insert = { op: "insert", table: "Logical_Switch", row: { name: `bare${id}` } };
      socket.write(JSON.stringify({ id, method: "transact", params: ["OVN_Northbound", insert] }));
    }),
);
socket.destroy();
