/** Runs a real sshd on the loopback interface, with its own keys and configuration. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createConnection } from "node:net";
import { userInfo } from "node:os";
import { join } from "node:path";
import { clientPath } from "./client-path.ts";
import { freePort, removeFolder, runCommand, startProcess, temporaryFolder } from "./processes.ts";
import { serverPath } from "./server-path.ts";
import { waitFor } from "./wait-for.ts";

/** sshd must be started with its absolute path. */
const SSHD = ["/usr/sbin/sshd", "/usr/local/sbin/sshd", "/usr/bin/sshd"];
/** An empty folder that sshd needs if root starts it. Usually systemd creates it. */
const EMPTY_FOLDER = "/run/sshd";

export interface Sshd extends AsyncDisposable {
  /** Options for `sshRunner` of `@ovnha/runner`, and for `ssh` in a site file. */
  readonly target: {
    readonly host: string;
    readonly port: number;
    readonly user: string;
    readonly identityFile: string;
    readonly options: Readonly<Record<string, string>>;
  };
  /** Returns the log of sshd. */
  log(): string;
  /** Ends sshd and all its connections. */
  kill(): Promise<void>;
}

/**
 * Starts sshd. Returns undefined if OpenSSH is not installed, or this user may not start it. `login` is shell text that stands for
 * the user's login shell, and finds the command in `$SSH_ORIGINAL_COMMAND`.
 */
export async function startSshd(login?: string): Promise<Sshd | undefined> {
  const folder = temporaryFolder();
  const inside = (name: string): string => join(folder, name);
  try {
    for (const name of ["host", "client"])
      await runCommand("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", inside(name)]);
    if (process.getuid?.() === 0) mkdirSync(EMPTY_FOLDER, { recursive: true, mode: 0o755 });
  } catch {
    removeFolder(folder);
    return undefined;
  }
  const port = await freePort();
  const [type, key] = readFileSync(inside("host.pub"), "utf8").split(" ");
  writeFileSync(inside("known_hosts"), `[127.0.0.1]:${port} ${type} ${key}\n`);
  const config = {
    Port: port,
    ListenAddress: "127.0.0.1",
    HostKey: inside("host"),
    AuthorizedKeysFile: inside("client.pub"),
    PidFile: "none",
    StrictModes: "no",
    PasswordAuthentication: "no",
    KbdInteractiveAuthentication: "no",
    PermitRootLogin: "prohibit-password",
    UsePAM: "no",
    ...(login !== undefined && { ForceCommand: login }),
    // SHLVL makes Bash skip the startup files of this user, which can be slow or print text.
    SetEnv: `SHLVL=2 "PATH=${clientPath(await serverPath())}"`,
  };
  const text = Object.entries(config).map(([name, value]) => `${name} ${value}\n`);
  writeFileSync(inside("config"), text.join(""));
  for (const program of SSHD) {
    const child = startProcess(program, ["-D", "-e", "-f", inside("config")], inside("log"));
    const ended = new Promise<void>((resolve) => {
      for (const event of ["exit", "error"]) child.once(event, () => resolve());
    });
    let isOver = false;
    void ended.then(() => {
      isOver = true;
    });
    await waitFor(async () => isOver || (await answers(port)), { what: "sshd" });
    if (isOver) continue;
    const kill = async (): Promise<void> => {
      child.kill("SIGTERM");
      await ended;
    };
    return {
      target: {
        host: "127.0.0.1",
        port,
        user: userInfo().username,
        identityFile: inside("client"),
        options: {
          UserKnownHostsFile: inside("known_hosts"),
          StrictHostKeyChecking: "yes",
          IdentitiesOnly: "yes",
        },
      },
      log: () => readFileSync(inside("log"), "utf8"),
      kill,
      [Symbol.asyncDispose]: async () => {
        await kill();
        removeFolder(folder);
      },
    };
  }
  removeFolder(folder);
  return undefined;
}

function answers(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createConnection({ host: "127.0.0.1", port });
    socket.once("data", () => {
      resolve(true);
      socket.destroy();
    });
    socket.once("error", () => resolve(false));
  });
}
