// client-main.mjs PROGRAM ARGUMENTS: those uses of ovs-appctl and ovsdb-client that ovnha and its tests have.
// It is plain JavaScript without imports of this project, because tests start it often.
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { parseArgs } from "node:util";

const [program, ...args] = process.argv.slice(2);
const { values, positionals } = parseArgs({
  args,
  allowPositionals: true,
  strict: false,
  options: { target: { type: "string", short: "t" }, timeout: { type: "string", short: "T" } },
});
const { target, timeout, version, "no-leader-only": _, ...others } = values;
const { "ca-cert": ca, certificate, "private-key": key, ...unknown } = others;
const REASONS = { ENOENT: "No such file or directory", ECONNREFUSED: "Connection refused", EAGAIN: "Protocol error" };

function fail(text, code = 1) {
  console.error(`${program}: ${text}`);
  process.exit(code);
}

/** As in Open vSwitch, the authority of a server's certificate counts, and its name does not. */
async function dial(remote) {
  if (remote.startsWith("unix:")) return connect(remote.slice("unix:".length));
  const [kind, host, port] = remote.split(":");
  if (kind !== "ssl") fail(`${remote} needs the real program`);
  const files = { ca: readFileSync(ca), cert: readFileSync(certificate), key: readFileSync(key) };
  return (await import("node:tls")).connect({ host, port, ...files, checkServerIdentity: () => undefined });
}

/** Returns the reply to one request. `unreachable` has the words for a connection that is not accepted. */
async function call(remote, method, paramsText, unreachable) {
  const socket = (await dial(remote)).setEncoding("utf8");
  return new Promise((resolve) => {
    let text = "";
    socket.write(`{"id":0,"method":${JSON.stringify(method)},"params":${paramsText}}`);
    socket.on(
      "error",
      ({ syscall, code }) => syscall === "connect" && fail(`${unreachable} (${REASONS[code] ?? code})`),
    );
    socket.on("close", () => fail(`${remote.replace(/^unix:/, "")}: transaction error (End of file)`));
    socket.on("data", (piece) => {
      text += piece;
      try {
        resolve(JSON.parse(text));
      } catch {
        return;
      }
      socket.removeAllListeners("close").destroy();
    });
  });
}

async function appctl([command, ...words]) {
  const { result, error } = await call(
    `unix:${target}`,
    command,
    JSON.stringify(words),
    `cannot connect to "${target}"`,
  );
  if (typeof error !== "string") return process.stdout.write(result);
  process.stderr.write(error);
  fail(`${target}: server returned an error`, 2);
}

async function client([command, remote = "", text]) {
  const request = {
    transact: ["transact", text],
    query: ["transact", text?.replace(/\]\s*$/, ',{"op":"abort"}]')],
    "get-schema": ["get_schema", JSON.stringify([text])],
    "list-dbs": ["list_dbs", "[]"],
  }[command];
  if (request === undefined) fail(`${command} needs the real program`);
  const { result, error } = await call(remote, ...request, `failed to connect to "${remote}"`);
  if (error) fail(`transaction returned error: ${JSON.stringify(error)}`);
  if (command === "query" && result.at(-1)?.error === "aborted") result.pop();
  console.log(command === "list-dbs" ? result.sort().join("\n") : JSON.stringify(result));
}

for (const name of Object.keys(unknown)) fail(`unrecognized option '--${name}'`);
if (timeout !== undefined) setTimeout(() => process.kill(process.pid, "SIGALRM"), timeout * 1_000).unref();
if (version) console.log(`${program} of the test kit`);
else await (program === "ovs-appctl" ? appctl : client)(positionals);
