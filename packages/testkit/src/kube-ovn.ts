/**
 * Kube-OVN without Kubernetes: a script stands in for kubectl. Each of three pods has real servers of both databases and a real
 * ovn-northd, and each node a real sshd. The site file keeps every command of the profile.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey } from "@ovnha/cluster/internal/core";
import { freePort, removeFolder, runCommand, temporaryFolder } from "./processes.ts";
import { serverRow } from "./raw-client.ts";
import { type Sshd, startSshd } from "./sshd.ts";
import { waitFor } from "./wait-for.ts";

export const NODES: readonly string[] = ["master1", "master2", "master3"];
const KUBECTL = fileURLToPath(new URL("kubectl.sh", import.meta.url));

export interface KubeOvn extends AsyncDisposable {
  readonly folder: string;
  /** The site file. */
  readonly path: string;
  /** The CNI configuration, which all nodes share here. Its folder is empty at first. */
  readonly cniFile: string;
  remote(node: string, key: DatabaseKey): string;
  file(node: string, key: DatabaseKey): string;
  /** Kills the containers. They stay down until their pods are deleted. */
  crash(...nodes: readonly string[]): Promise<void>;
  /** Deletes the pods, and waits until the servers of their successors answer. */
  boot(...nodes: readonly string[]): Promise<void>;
  /** Deletes the files of one database, or of both. */
  wipe(node: string, key?: DatabaseKey): void;
  kubectl(...args: readonly string[]): Promise<void>;
  /** Takes a node away for good. */
  lose(node: string): Promise<void>;
  /** The calls of kubectl that changed something. */
  changes(): string[];
}

/** Starts the pods, and puts the stand-in first on `PATH` until the result is disposed. Undefined: there is no sshd. */
export async function startKubeOvn(): Promise<KubeOvn | undefined> {
  const hosts = new Map<string, Sshd>();
  for (const node of NODES) {
    const sshd = await startSshd();
    if (sshd === undefined) return undefined;
    hosts.set(node, sshd);
  }
  const folder = temporaryFolder();
  const inside = (...names: readonly string[]): string => join(folder, ...names);
  const kubectl = async (...args: readonly string[]): Promise<void> => {
    await runCommand("sh", [KUBECTL, folder, ...args], 120_000);
  };
  // A test may have added masters.
  const allNodes = (): string[] => readdirSync(folder).filter((name) => /^master\d$/.test(name));
  const crashAll = (): unknown => spawnSync("sh", [KUBECTL, folder, "crash", ...allNodes()]);
  // Before the folder is removed.
  process.prependListener("exit", crashAll);
  // The servers have their usual ports, on loopback addresses that no other test gets.
  const unique = await freePort();
  const file = (node: string, key: DatabaseKey): string => inside(node, "ovn", `ovn${key}_db.db`);
  const socket = (node: string, key: DatabaseKey): string => inside(node, "run", `ovn${key}_db.sock`);
  const members = NODES.map((name, index) => {
    const address = `127.${unique >> 8}.${unique & 255}.${index + 1}`;
    for (const part of ["ovn", "run", "log"]) mkdirSync(inside(name, part), { recursive: true });
    writeFileSync(inside(name, "address"), `${address}\n`);
    writeFileSync(inside(name, "label"), "");
    const paths = (key: DatabaseKey): object => ({
      file: file(name, key),
      companions: [inside(name, "ovn", `ovn${key}_db.hdr`)],
      socket: socket(name, key),
      control: inside(name, "run", `ovn${key}_db.ctl`),
      pidFile: inside(name, "run", `ovn${key}_db.pid`),
      log: inside(name, "log", `ovsdb-server-${key}.log`),
    });
    return { name, address, ssh: hosts.get(name)?.target, nb: paths("nb"), sb: paths("sb") };
  });
  for (const part of ["bin", "net.d"]) mkdirSync(inside(part));
  const cni = { file: inside("net.d", "01-kube-ovn.conflist"), template: inside("template") };
  writeFileSync(cni.template, '{"name":"kube-ovn"}\n');
  writeFileSync(inside("kube-ovn-controller"), "3");
  writeFileSync(inside("bin", "kubectl"), `#!/bin/sh\nexec sh '${KUBECTL}' '${folder}' "$@"\n`, { mode: 0o755 });
  const layout = { owner: { user: `${process.getuid?.()}`, group: `${process.getgid?.()}` }, proof: { cni } };
  const site = { profile: "kube-ovn", members, layout, identity: inside("identity") };
  writeFileSync(inside("site.yaml"), JSON.stringify(site), { mode: 0o600 });
  const { PATH } = process.env;
  process.env["PATH"] = `${inside("bin")}:${PATH}`;
  const remote = (node: string, key: DatabaseKey): string => `unix:${socket(node, key)}`;
  const serving = async (node: string, mustConnect: boolean): Promise<void> => {
    for (const key of DATABASE_KEYS)
      await waitFor(
        async () => (await serverRow(remote(node, key), DATABASE_NAMES[key]))?.connected === true || !mustConnect,
        {
          what: `${DATABASE_NAMES[key]} on ${node}`,
          deadlineMs: 120_000,
        },
      );
  };
  await kubectl("scale", "deployment", "ovn-central", "--replicas=3");
  for (const node of NODES) await serving(node, true);
  return {
    folder,
    path: inside("site.yaml"),
    cniFile: cni.file,
    remote,
    file,
    kubectl,
    crash: (...nodes) => kubectl("crash", ...nodes),
    async boot(...nodes) {
      for (const node of nodes) {
        await kubectl("delete", "pod", `--field-selector=spec.nodeName=${node}`);
        await serving(node, false);
      }
    },
    wipe(node, key) {
      for (const name of readdirSync(inside(node, "ovn")))
        if (key === undefined || name.includes(`ovn${key}_`)) rmSync(inside(node, "ovn", name), { recursive: true });
    },
    async lose(node) {
      await kubectl("crash", node);
      writeFileSync(inside(node, "lost"), "");
      await hosts.get(node)?.kill();
    },
    changes: () => readFileSync(inside("changes"), "utf8").trim().split(/ *\n/),
    async [Symbol.asyncDispose]() {
      process.env["PATH"] = PATH;
      process.off("exit", crashAll);
      crashAll();
      for (const sshd of hosts.values()) await sshd[Symbol.asyncDispose]();
      removeFolder(folder);
    },
  };
}
