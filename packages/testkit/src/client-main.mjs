// client-main.mjs PROGRAM ARGUMENTS: those uses of ovs-appctl and ovsdb-client that ovnha has, on Unix sockets.
// It is plain JavaScript without imports of this project, because tests start it hundreds of times.
import { connect } from "node:net";
import { parseArgs } from "node:util";

const [program, ...args] = process.argv.slice(2);
const { values, positionals } = parseArgs({
  args,
  allowPositionals: true,
  strict: false,
  options: { target: { type: "string", short: "t" }, timeout: { type: "string", short: "T" } },
});
const { target, timeout, version, "no-leader-only": _, ...unknown } = values;
const REASONS = { ENOENT: "No such file or directory", ECONNREFUSED: "Connection refused", EAGAIN: "Protocol error" };

function fail(text, code = 1) {
  console.error(`${program}: ${text}`);
  process.exit(code);
}

/** Returns the reply to one request. `unreachable` has the words for a connection that is not accepted. */
function call(path, method, paramsText, unreachable) {
  return new Promise((resolve) => {
    let text = "";
    const socket = connect(path).setEncoding("utf8");
    socket.write(`{"id":0,"method":${JSON.stringify(method)},"params":${paramsText}}`);
    socket.on(
      "error",
      ({ syscall, code }) => syscall === "connect" && fail(`${unreachable} (${REASONS[code] ?? code})`),
    );
    socket.on("close", () => fail(`${path}: transaction error (End of file)`));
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
  const { result, error } = await call(target, command, JSON.stringify(words), `cannot connect to "${target}"`);
  if (typeof error !== "string") return process.stdout.write(result);
  process.stderr.write(error);
  fail(`${target}: server returned an error`, 2);
}

async function client([command, remote = "", text]) {
  const request = {
    transact: ["transact", text],
    query: ["transact", text?.replace(/\]\s*$/, ',{"op":"abort"}]')],
    "get-schema": ["get_schema", JSON.stringify([text])],
  }[command];
  if (request === undefined || !remote.startsWith("unix:")) fail(`"${command} ${remote}" needs the real program`);
  const { result, error } = await call(remote.slice("unix:".length), ...request, `failed to connect to "${remote}"`);
  if (error) fail(`transaction returned error: ${JSON.stringify(error)}`);
  if (command === "query" && result.at(-1)?.error === "aborted") result.pop();
  console.log(JSON.stringify(result));
}

for (const name of Object.keys(unknown)) fail(`unrecognized option '--${name}'`);
if (timeout !== undefined) setTimeout(() => process.kill(process.pid, "SIGALRM"), timeout * 1_000).unref();
if (version) console.log(`${program} of the test kit`);
else await (program === "ovs-appctl" ? appctl : client)(positionals);
