/** The namespaces of one lab, and its machines: the nodes and the operators' machines. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Child, enter, type Hub, type Init, ready, start, succeeded } from "../lab/hub.ts";
import { ovnhaProgram } from "../ovnha-program.ts";
import { fetchPrograms } from "./programs.ts";

/** Where the hub has the lab's files. */
export const LAB = "/run/lab";
const MACHINE = ["bash", `${LAB}/scripts/machine.sh`];
const COMMAND_S = 120;

/** Starts the control plane, and does not wait for it. */
export async function startHub(): Promise<Hub> {
  const sources = fileURLToPath(new URL(".", import.meta.url));
  const script = [`${sources}scripts/hub.sh`, sources, fetchPrograms(), process.execPath, await ovnhaProgram()];
  const namespaces = ["unshare", "--mount", "--net", "--uts", "--ipc", "--pid", "--fork", "--kill-child"];
  const init = await ready(start([...namespaces, "bash", ...script]));
  return { ...init, folder: `/proc/${init.pid}/root${LAB}` };
}

export class Machine {
  readonly name: string;
  readonly address: string;
  readonly #hub: Hub;
  readonly #kind: "node" | "operator";
  readonly #number: string;
  #init: Init | undefined;

  constructor(hub: Hub, kind: "node" | "operator", name: string, number: number) {
    this.#hub = hub;
    this.#kind = kind;
    this.name = name;
    this.#number = String(kind === "node" ? number : 100 + number);
    this.address = kind === "node" ? `10.77.0.1${number}` : `10.78.0.${this.#number}`;
  }

  get isOn(): boolean {
    return this.#init !== undefined;
  }

  /** Returns where this process finds a path below a node's /etc, /var or /opt, or an operator's "home"; also while it is off. */
  path(path: string): string {
    return join(this.#hub.folder, this.name, path);
  }

  /** Returns where this process finds a path below /run or /proc of a machine that is on. */
  livePath(path: string): string {
    return `/proc/${this.#pid()}/root${path}`;
  }

  /** A node then has containerd and a kubelet, which starts its pods. */
  async powerOn(): Promise<void> {
    if (this.isOn) return;
    await succeeded(enter(this.#hub.pid, [...MACHINE, "plug", this.name, this.#number]));
    const namespaces = ["nsenter", `--net=/run/netns/${this.name}`, "unshare", "-muipf"];
    this.#init = await ready(enter(this.#hub.pid, [...namespaces, ...MACHINE, this.#kind, this.name, this.#number]));
  }

  /** Ends all processes at once. The machine closes no connection, and answers no packet. */
  async powerOff(): Promise<void> {
    const init = this.#init;
    if (init === undefined) return;
    this.#init = undefined;
    rmSync(this.path("pid"), { force: true });
    await succeeded(enter(this.#hub.pid, [...MACHINE, "unplug", this.name]));
    await init.end();
  }

  /** Hides a directory behind an empty one on the same disk, as if its bind mount were missing. The machine must be off. */
  async cover(directory: string): Promise<void> {
    const path = join(LAB, this.name, directory);
    const script = 'mkdir -p "$1.empty" && chown --reference="$1" "$1.empty" && mount --bind "$1.empty" "$1"';
    await succeeded(enter(this.#hub.pid, ["sh", "-c", script, "sh", path]));
  }

  /** Undoes {@link cover}. The machine must be off. */
  async uncover(directory: string): Promise<void> {
    await succeeded(enter(this.#hub.pid, ["umount", "--lazy", join(LAB, this.name, directory)]));
  }

  /** Runs a command as root, and returns its output. Throws if it fails. */
  run(...command: readonly string[]): Promise<string> {
    return succeeded(this.start(command));
  }

  /** Starts a command as root. It receives SIGKILL after `limitS`. */
  start(command: readonly string[], limitS: number = COMMAND_S): Child {
    const home = `${LAB}/${this.name}/home`;
    const path = "PATH=/usr/local/lib/lab:/usr/local/bin:/usr/sbin:/usr/bin";
    const environment = ["env", "-C", "/", `HOME=${home}`, `KUBECONFIG=${home}/.kube/config`, path];
    return enter(this.#pid(), [...environment, "timeout", "--signal=KILL", String(limitS), ...command]);
  }

  #pid(): number {
    if (this.#init === undefined) throw new Error(`${this.name} is off`);
    return this.#init.pid;
  }
}
