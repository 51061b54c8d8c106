/** One machine of the lab: its power, its cable, its disk, and commands on it. */
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { waitFor } from "../wait-for.ts";
import { type Child, enter, type Hub, type Init, ready, SCRIPTS, succeeded } from "./hub.ts";

const COMMAND_S = 120;
const JOBS_MS = 300;

export type Verb = "start" | "stop" | "restart" | "crash";

export class Host {
  readonly name: string;
  address: string;
  readonly hasTls: boolean;
  /** A trial changes them if it gives the host another layout. */
  readonly databaseFiles: Record<"nb" | "sb", string> = {
    nb: "/var/lib/ovn/ovnnb_db.db",
    sb: "/var/lib/ovn/ovnsb_db.db",
  };
  /** Its servers run in containers, whose process IDs differ from those on the host. */
  hasContainers = false;
  readonly #hub: Hub;
  readonly #hasSshd: boolean;
  #init: Init | undefined;

  constructor(hub: Hub, name: string, address: string, hasSshd: boolean, hasTls: boolean) {
    this.#hub = hub;
    this.name = name;
    this.address = address;
    this.#hasSshd = hasSshd;
    this.hasTls = hasTls;
  }

  /** What other hosts connect to: the host name in a lab with TLS, and otherwise the IP address. */
  get networkName(): string {
    return this.hasTls ? `${this.name}.lab.test` : this.address;
  }

  /** Returns the OVSDB remote for a port of this host, such as "tcp:10.77.0.1:6641". */
  remote(port: number): string {
    return `${this.hasTls ? "ssl" : "tcp"}:${this.networkName}:${port}`;
  }

  get isOn(): boolean {
    return this.#init !== undefined;
  }

  /** Returns where this process finds a path of the host, also while it is off: below /etc, /var/lib, /root, /run, "log" or "backups". */
  path(path: string): string {
    return join(this.#hub.folder, this.name, path);
  }

  /** Returns where this process finds a file of the host's /proc. */
  procPath(path: string): string {
    return `/proc/${this.#pid()}/root/proc/${path}`;
  }

  async make(): Promise<void> {
    await this.#inHub("bash", `${SCRIPTS}/host.sh`, "make", this.name, this.address, this.#hasSshd ? "sshd" : "none");
  }

  /** Cuts the power, and gives the host a new, empty disk at /var/lib/ovn, with a share that only root can use. */
  async wipe(reservedPercent = 0): Promise<void> {
    await this.powerOff();
    await this.#inHub("bash", `${SCRIPTS}/host.sh`, "format", this.name, `${reservedPercent}`);
  }

  /** The folder of the databases is empty until {@link mountDisk}. The host must be off for both. */
  async unmountDisk(): Promise<void> {
    await this.#inHub("umount", "--lazy", `/run/lab/${this.name}/var/lib/ovn`);
  }

  async mountDisk(): Promise<void> {
    await this.#inHub("mount", "-o", "loop", `/run/lab/${this.name}/disk.img`, `/run/lab/${this.name}/var/lib/ovn`);
  }

  /** Starts the host, its systemd and the enabled units. Those of OVN are not enabled. */
  async powerOn(): Promise<void> {
    if (this.isOn) return;
    const namespaces = [
      "nsenter",
      `--net=/run/netns/${this.name}`,
      "unshare",
      "--mount",
      "--uts",
      "--ipc",
      "--pid",
      "--fork",
    ];
    const boot = ["bash", `${SCRIPTS}/host.sh`, "boot", this.name];
    this.#init = await ready(enter(this.#hub.pid, [...namespaces, ...boot]));
    await waitFor(() => existsSync(this.path("run/systemd/private")), { what: `systemd on ${this.name}` });
    await this.run("systemctl", "start", "multi-user.target");
  }

  /** Starts the host, and then OVN. */
  async boot(): Promise<void> {
    await this.powerOn();
    await this.service("start", "ovn-central");
  }

  /**
   * Returns when systemd has done all that follows from the verb; `systemctl` itself does not wait for the parts of ovn-central.
   * "crash" kills the processes, and the units stay down. It takes no aliases.
   */
  async service(verb: Verb, ...units: readonly string[]): Promise<void> {
    if (verb === "crash") await this.run("bash", `${SCRIPTS}/crash.sh`, ...units);
    else await this.run("systemctl", verb, ...units);
    await waitFor(async () => !(await this.run("systemctl", "list-jobs", "--no-legend")).includes(" ovn-"), {
      what: `the jobs of systemd on ${this.name}`,
      pauseMs: () => JOBS_MS,
    });
  }

  /** Ends all processes at once. The host then refuses connections; {@link unplug} makes them time out. */
  async powerOff(): Promise<void> {
    const init = this.#init;
    this.#init = undefined;
    rmSync(this.path("pid"), { force: true });
    await init?.end();
  }

  async unplug(): Promise<void> {
    await this.#inHub("ip", "link", "set", this.name, "down");
  }

  async plug(): Promise<void> {
    await this.#inHub("ip", "link", "set", this.name, "up");
  }

  /** Lays a cable to another host. It is eth1 on both. */
  async connect(other: Host): Promise<void> {
    await this.#inHub(
      "ip",
      "link",
      "add",
      "eth1",
      "netns",
      this.name,
      "type",
      "veth",
      "peer",
      "eth1",
      "netns",
      other.name,
    );
  }

  async setAddress(address: string): Promise<void> {
    await this.#inNetwork(["ip", "-batch", "-"], `address flush dev eth0\naddress add ${address}/24 dev eth0\n`);
    this.address = address;
  }

  /** Adds a rule of nftables for the packets that arrive. It outlasts a reboot, as a fault of the network does. */
  async filter(rule: string): Promise<void> {
    await this.#inNetwork(
      ["nft", "-f", "-"],
      `table ip lab {\nchain arriving {\ntype filter hook input priority 0\n${rule}\n}\n}\n`,
    );
  }

  async clearFilters(): Promise<void> {
    await this.#inNetwork(["nft", "flush", "ruleset"]);
  }

  /** Leaves no free block on the disk. */
  async fillDisk(): Promise<void> {
    // A large write fails as a whole and leaves room, and a sync gives back blocks that were only reserved.
    const fill = (size: string): string =>
      `dd if=/dev/zero of=/var/lib/ovn/filler bs=${size} oflag=append conv=notrunc,fsync`;
    await this.run("sh", "-c", `${["1M", "1k", "1k"].map(fill).join("; sync -f /var/lib/ovn; ")}; true`);
  }

  freeDisk(): void {
    rmSync(this.path("var/lib/ovn/filler"), { force: true });
  }

  /** Runs a command as root, and returns its output. Throws if it fails. */
  run(...command: readonly string[]): Promise<string> {
    return succeeded(this.start(command));
  }

  /** Starts a command as root. It receives SIGKILL after `limitS`. */
  start(command: readonly string[], limitS: number = COMMAND_S): Child {
    return enter(this.#pid(), ["env", "-C", "/root", "timeout", "--signal=KILL", String(limitS), ...command]);
  }

  #pid(): number {
    if (this.#init === undefined) throw new Error(`the host ${this.name} is off`);
    return this.#init.pid;
  }

  #inHub(...command: readonly string[]): Promise<string> {
    return succeeded(enter(this.#hub.pid, command));
  }

  #inNetwork(command: readonly string[], input?: string): Promise<string> {
    return succeeded(enter(this.#hub.pid, ["nsenter", `--net=/run/netns/${this.name}`, ...command]), input);
  }
}
