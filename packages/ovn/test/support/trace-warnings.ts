/** Every warning that ovn-trace logs while it reads a database. Since OVN 26.03, it logs only the first one by default. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { rawCall, removeFolder, temporaryFolder } from "@ovnha/testkit";

/** Only a daemon can be told to lift the limit. A proxy withholds the database until that is done. `remote` is `tcp:HOST:PORT`. */
export async function traceWarnings(remote: string): Promise<string[]> {
  await using cleanUp = new AsyncDisposableStack();
  const folder = cleanUp.adopt(temporaryFolder(), removeFolder);
  const [socket, control] = [join(folder, "db.sock"), join(folder, "trace.ctl")];
  const proxy = cleanUp.use(createServer().listen(socket));
  const release = process.env["OVNHA_LAB_OVS"];
  const program = release === undefined ? "ovn-trace" : `${release}/usr/bin/ovn-trace`;
  const args = [`--db=unix:${socket}`, "-vsyslog:off", "--detach", "--no-chdir", `--unixctl=${control}`];
  // The daemon detaches when it has read the database.
  const detached = promisify(execFile)(program, args, { maxBuffer: 2 ** 28 });
  const [client] = (await Promise.race([once(proxy, "connection"), detached])) as [Socket];
  cleanUp.defer(() => void client.destroy());
  await rawCall(`unix:${control}`, "vlog/disable-rate-limit", ["ovntrace"]);

  const [, host, port] = remote.split(":");
  const server = connect(Number(port), host);
  cleanUp.defer(() => void server.destroy());
  // The daemon exits when its connection ends, which may reset the connection.
  client
    .on("error", () => {})
    .pipe(server)
    .pipe(client);
  return (await detached).stderr.split("|ovntrace|WARN|");
}
