// node published-verdaccio.mjs COMMAND CONFIG: runs Verdaccio on a free loopback port, and sends the port to the parent process.
import { realpathSync } from "node:fs";
import { createRequire } from "node:module";

const [command, config] = process.argv.slice(2);
process.once("disconnect", () => process.exit());
const { runServer } = createRequire(realpathSync(command))("verdaccio");
const server = await runServer(config);
server.listen(0, "127.0.0.1", () => process.send(server.address().port));
