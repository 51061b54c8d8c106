import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, test } from "vitest";
import { rawCall } from "../src/raw-client.ts";

const PROBE = '{"id":"echo","method":"echo","params":[]}';
const REPLY = '{"id":1,"result":["OVN_Northbound"],"error":null}';

test.each([
  ["on its own", [PROBE, REPLY]],
  ["in one packet with the reply", [PROBE + REPLY]],
  ["directly after the reply", [REPLY + PROBE]],
])("an inactivity probe %s is not taken for the reply", async (_name, packets) => {
  // The server sends its next packet whenever the client has written.
  await using server = createServer((socket) => {
    socket.on("error", () => {});
    socket.on("data", () => socket.write(packets.shift() ?? ""));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  expect(await rawCall(`tcp:127.0.0.1:${port}`, "list_dbs", [])).toEqual(["OVN_Northbound"]);
});
