// order.mjs SOCKET WORD...: gives an order to a lab that stays up, and prints the answer.
import { request } from "node:http";
import { text } from "node:stream/consumers";

const [socketPath, ...words] = process.argv.slice(2);
request({ socketPath, method: "POST" }, async (response) => {
  console.log(await text(response));
  process.exitCode = response.statusCode === 200 ? 0 : 1;
}).end(JSON.stringify(words));
