/** Three members with both databases in one folder, on real servers. The recorder and the tests of its records share this. */
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { freePort, SCHEMAS } from "../../../packages/testkit/src/index.ts";

export const MEMBERS = ["m1", "m2", "m3"] as const;
export const DATABASES = {
  nb: { name: "OVN_Northbound", table: "Logical_Switch" },
  sb: { name: "OVN_Southbound", table: "Datapath_Binding" },
} as const;

export type Key = keyof typeof DATABASES;
export const KEYS = ["nb", "sb"] as const;

/** A server is named by the path of its files without their endings, from the folder of the lab: `m1/nb`. */
export const SERVERS: readonly string[] = MEMBERS.flatMap((member) => KEYS.map((key) => `${member}/${key}`));

/** The service manager of the lab: `sh service start m1/nb`. */
export const SERVICE = `base=$(dirname "$0")/$2
pid=$(cat "$base.pid" 2>/dev/null)
runs() { [ -e "$base.pid" ] && kill -0 "$pid" 2>/dev/null; }
if [ "$1" = start ]; then
  runs || OVS_RUNDIR=$(dirname "$base") exec ovsdb-server --detach --no-chdir -vconsole:off -vsyslog:off \\
    --log-file="$base.log" --pidfile="$base.pid" --unixctl="$base.ctl" --remote="punix:$base.sock" \\
    --remote="ptcp:$(cut -d: -f3 "$base.remote"):127.0.0.1" "$base.db"
elif runs; then
  kill "$pid"
  for _ in $(seq 500); do runs || exit 0; sleep 0.02; done
  exit 1
fi
`;

export async function tool(program: string, ...args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(program, args, { timeout: 60_000 })).stdout.trim();
}

export async function service(folder: string, verb: "start" | "stop", server: string): Promise<void> {
  await tool("sh", join(folder, "service"), verb, server);
}

export function runningServers(folder: string): string[] {
  return SERVERS.filter((server) => existsSync(join(folder, `${server}.pid`)));
}

/** Sends a signal to each server and each ovn-northd of this lab. */
export function signalServers(folder: string, signal: NodeJS.Signals): void {
  for (const server of [...SERVERS, ...MEMBERS.map((member) => `${member}/ovn-northd`)]) {
    try {
      const pid = Number.parseInt(readFileSync(join(folder, `${server}.pid`), "utf8"), 10);
      // The id of a server that was killed may belong to another process by now.
      if (readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(folder)) process.kill(pid, signal);
    } catch (error) {
      if (!["ESRCH", "ENOENT"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
    }
  }
}

/** Waits until the member is connected to its cluster, and runs one operation there. Returns the answer as text. */
export async function transact(folder: string, member: string, key: Key, operation: object): Promise<string> {
  const [remote, { name }] = [`unix:${folder}/${member}/${key}.sock`, DATABASES[key]];
  await tool("ovsdb-client", "--timeout=50", "wait", remote, name, "connected");
  return tool(
    "ovsdb-client",
    "--timeout=50",
    "--no-leader-only",
    "transact",
    remote,
    JSON.stringify([name, operation]),
  );
}

/** Adds a switch, and the datapath that ovn-northd would make for it. */
export async function addSwitch(folder: string, member: string, name: string, tunnelKey: number): Promise<void> {
  const ids = { external_ids: ["map", [["name", name]]] };
  const rows = { nb: { ...ids, name }, sb: { ...ids, tunnel_key: tunnelKey } };
  for (const key of KEYS) {
    const answer = await transact(folder, member, key, { op: "insert", table: DATABASES[key].table, row: rows[key] });
    if (answer.includes("error")) throw new Error(`${member} refused ${name}: ${answer}`);
  }
}

const selection = (key: Key): object => ({ op: "select", table: DATABASES[key].table, where: [] });

function namesIn(answer: string): string[] {
  const [{ rows }] = JSON.parse(answer) as [{ rows: { external_ids: ["map", [string, string][]] }[] }];
  return rows.map(({ external_ids: [, pairs] }) => new Map(pairs).get("name") ?? "").sort();
}

/** The names of the switches or datapaths that a member serves. */
export async function namesServed(folder: string, member: string, key: Key): Promise<string[]> {
  return namesIn(await transact(folder, member, key, selection(key)));
}

/** The same for the file of a member that is stopped. */
export async function namesStored(folder: string, member: string, key: Key): Promise<string[]> {
  const copy = join(folder, `${member}.${key}.standalone`);
  await tool("ovsdb-tool", "cluster-to-standalone", copy, join(folder, member, `${key}.db`));
  return namesIn(await tool("ovsdb-tool", "query", copy, JSON.stringify([DATABASES[key].name, selection(key)])));
}

const SCHEMA_FILES = { nb: SCHEMAS.northbound, sb: SCHEMAS.southbound };

const NORTHD_RESETS = KEYS.map((key) => ({
  who: "ovn-northd",
  command: ["ovn-appctl", "-t", "ovn-northd", `${key}-cluster-state-reset`],
  note: "for every instance on the members",
  at: "members",
}));

/** Starts all servers, and writes `site.yaml`. */
export async function makeCluster(folder: string, { hasNorthd = false } = {}): Promise<void> {
  // On a busy machine, a needless election could pass the Southbound lock to another ovn-northd.
  const create = [...(hasNorthd ? ["--election-timer=3000"] : []), "create-cluster"];
  writeFileSync(join(folder, "service"), SERVICE);
  const members = [];
  const first: Record<string, string> = {};
  for (const name of MEMBERS) {
    mkdirSync(join(folder, name));
    const member: Record<string, unknown> = { name };
    for (const key of KEYS) {
      const [base, schema] = [join(folder, name, key), join(folder, `${key}.ovsschema`)];
      const [remote, address] = [`tcp:127.0.0.1:${await freePort()}`, `tcp:127.0.0.1:${await freePort()}`];
      writeFileSync(schema, JSON.stringify(JSON.parse(readFileSync(SCHEMA_FILES[key], "utf8"))));
      writeFileSync(`${base}.remote`, `${remote}\n`);
      first[key] ??= address;
      if (first[key] === address) await tool("ovsdb-tool", ...create, `${base}.db`, schema, address);
      else await tool("ovsdb-tool", "join-cluster", `${base}.db`, DATABASES[key].name, address, first[key]);
      await service(folder, "start", `${name}/${key}`);
      await namesServed(folder, name, key);
      const [start, stop] = ["start", "stop"].map((verb) => [["sh", join(folder, "service"), verb, `${name}/${key}`]]);
      const paths = { file: `${base}.db`, control: `${base}.ctl`, socket: `${base}.sock`, pidFile: `${base}.pid` };
      member[key] = { remote, address, ...paths, log: `${base}.log`, schema, start, stop };
    }
    members.push(member);
  }
  for (const key of KEYS)
    await transact(folder, "m1", key, { op: "insert", table: `${key.toUpperCase()}_Global`, row: {} });
  const site = { members, layout: { northd: hasNorthd, clients: hasNorthd ? NORTHD_RESETS : [] } };
  writeFileSync(join(folder, "site.yaml"), JSON.stringify(site, undefined, 1), { mode: 0o600 });
}

/** Wipes m1 and starts it with new empty clusters, as the start script of a first member does. */
export async function splitBrain(folder: string): Promise<void> {
  for (const key of KEYS) {
    const file = join(folder, "m1", `${key}.db`);
    await service(folder, "stop", `m1/${key}`);
    const address = await tool("ovsdb-tool", "db-local-address", file);
    rmSync(file);
    await tool("ovsdb-tool", "create-cluster", file, join(folder, `${key}.ovsschema`), address);
    await service(folder, "start", `m1/${key}`);
  }
}
