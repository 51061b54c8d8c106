/** A stream to a Unix socket in a pod or on a host, through the input and output of a command. The socket needs no certificate. */
import { Duplex, PassThrough } from "node:stream";
import type { Runner } from "@ovnha/runner";
import { lastWords } from "../../control/tool-failure.ts";

/** What the command prints when it is connected. Everything after it comes from the server. */
const CONNECTED = "ovnha-connected\n";

/** It needs no module. The numbers are AF_UNIX and SOCK_STREAM of Linux. */
const PERL = `
socket(S, 1, 1, 0) && connect(S, pack("S Z*", 1, $ARGV[0])) or die "failed to connect to $ARGV[0] ($!)\\n";
binmode STDIN; binmode STDOUT; binmode S;
select S; $| = 1; select STDOUT; $| = 1;
print "${CONNECTED}";
defined($child = fork) or die "cannot fork ($!)\\n";
$SIG{PIPE} = "IGNORE";
if (!$child) { 1 while sysread(STDIN, $part, 65536) && print S $part; shutdown S, 2; exit }
1 while sysread(S, $part, 65536) && print $part;
kill 9, $child; wait`;

const PYTHON = `
import os, socket, sys, threading
server = socket.socket(socket.AF_UNIX)
try: server.connect(sys.argv[1])
except OSError as error: sys.exit("failed to connect to %s (%s)" % (sys.argv[1], error.strerror))
def send():
    try:
        for part in iter(lambda: os.read(0, 65536), b""): server.sendall(part)
    finally: server.shutdown(socket.SHUT_RDWR)
threading.Thread(target=send, daemon=True).start()
part = b${JSON.stringify(CONNECTED)}
while part:
    sys.stdout.buffer.write(part)
    sys.stdout.buffer.flush()
    part = server.recv(65536)`;

/** Debian and Ubuntu always have Perl. Fedora and RHEL have Python for dnf, which RHEL 8 keeps out of the path. */
const RELAY = `command -v perl >/dev/null && exec perl -e "$1" "$3"
for python in python3 /usr/libexec/platform-python; do command -v $python >/dev/null && exec $python -c "$2" "$3"; done
echo "neither perl nor python3 is installed on the member; install one, or set a directly reachable client address in the site file" >&2
exit 127`;

/** The longest life of a tunnel, in ms. Its users have shorter limits of their own. */
const LIFE_MS = 24 * 3_600_000;

/** `prefix` leads into the container that has the socket. */
export type SocketPlace = { readonly path: string; readonly prefix: readonly string[] };

/** Resolves when the server has accepted the connection. @throws the runner's error, or one with the words of the command */
export function openTunnel(runner: Runner, { path, prefix }: SocketPlace, signal: AbortSignal): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const input = new PassThrough();
    const end = new AbortController();
    let wake: (() => void) | undefined;
    let isFull = false;
    const stream = new Duplex({
      allowHalfOpen: false,
      read() {
        isFull = false;
        wake?.();
      },
      write: (chunk, _encoding, done) => void input.write(chunk, done),
      destroy(error, done) {
        input.end();
        end.abort();
        wake?.();
        done(error);
      },
    });
    let headBytes = CONNECTED.length;
    const onStdout = (chunk: Uint8Array): void => {
      const rest = chunk.subarray(headBytes);
      headBytes -= chunk.length - rest.length;
      if (headBytes === 0) resolve(stream);
      if (rest.length > 0) isFull = !stream.push(rest);
    };
    const holdStdout = (): Promise<void> | undefined =>
      isFull && !stream.destroyed ? new Promise((go) => (wake = go)) : undefined;
    const giveUp = (): unknown => stream.destroy();
    signal.addEventListener("abort", giveUp, { once: true });
    // The pipe to a command that has ended fails, and the end of the command reports that.
    input.on("error", () => {});
    stream.on("error", () => {});
    const options = { input, timeoutMs: LIFE_MS, signal: end.signal, onStdout, holdStdout };
    const [program = "", ...args] = [...prefix, "sh", "-c", RELAY, "ovnha", PERL, PYTHON, path];
    runner
      .run(program, args, options)
      .then(({ stderr }) => reject(new Error(`${runner.name}: ${lastWords(stderr)}`)), reject)
      .finally(() => {
        signal.removeEventListener("abort", giveUp);
        stream.push(null);
      });
  });
}
