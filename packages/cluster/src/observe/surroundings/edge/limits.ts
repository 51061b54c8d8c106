/** What changes slowly: schemas, listeners, file descriptors, tunnel keys and pools of addresses. */
import { z } from "zod";
import { forbidsConversion } from "../start-options.ts";
import type { SiteLimits } from "../types.ts";
import { type Observation, serverRowOf } from "../../types.ts";
import { DATABASE_KEYS, type DatabaseKey } from "../../../site/profile.ts";
import { DATABASE_OF } from "../../../site/targets.ts";
import { type Asked, askRows, askScript, type Reach } from "./questions.ts";
import type { Target } from "../../../site/targets.ts";

/** With VXLAN, ovn-northd has only so many keys for datapaths. Without it, it has millions (ovn-architecture(7)). */
const VXLAN_KEYS = 4_095;
/** The keys for the ports of one switch, and the first of the last tenth of them. */
const PORT_KEYS = { vxlan: { size: 2_047, high: 1_843 }, geneve: { size: 32_767, high: 29_491 } } as const;
/** The addresses of the network, of the router and for broadcasts are never assigned. */
const RESERVED_ADDRESSES = 3;
const DYNAMIC_PORTS = { table: "Logical_Switch_Port", where: [["addresses", "includes", "dynamic"]] };

/** Arguments: the database, the schema file, the pid file, the control socket, and the socket for clients. */
const SCRIPT = `
[ -S "$4" ] || exit 0
echo "installed $(head -c 1000 "$2" | tr -d ' \\t\\r\\n')"
ovsdb-tool --version | sed 's/^/release /'
grep -hsv '^[[:space:]]*#' /etc/default/ovn-central /etc/sysconfig/ovn /etc/sysconfig/ovn-northd | sed -n '1,500s/^/setting /p'
grep -qs DB_CLUSTER_SCHEMA_UPGRADE "\${2%/*}/scripts/ovn-ctl" && echo "option known"
[ -S "$5" ] && ovsdb-client --timeout=2 --no-leader-only get-schema-version "unix:$5" "$1" | sed 's/^/served /'
ovs-appctl --timeout=2 -t "$4" ovsdb-server/list-remotes | sed 's/^/remote /'
read -r pid <"$3" && grep -qa ovsdb "/proc/$pid/cmdline" || exit 0
echo "descriptors $pid $(ls "/proc/$pid/fd" | wc -l) $(sed -n 's/^Max open files *//p' "/proc/$pid/limits")"`;

const map = z
  .tuple([z.literal("map"), z.array(z.tuple([z.string(), z.string()]))])
  .transform(([, all]) => new Map(all));
const uuid = z.tuple([z.literal("uuid"), z.string()]).transform(([, id]) => id);
const setOf = <T>(atom: z.ZodType<T>): z.ZodType<T[]> =>
  z.union([z.tuple([z.literal("set"), z.array(atom)]).transform(([, all]) => all), atom.transform((one) => [one])]);
const rowsOf = <T extends z.ZodRawShape>(shape: T, rows: unknown[] = []) => z.array(z.object(shape)).parse(rows);

/** `before`: as in {@link askRows}. */
export function askLimits(reach: Reach, before?: Observation): Asked<SiteLimits> {
  const targets = DATABASE_KEYS.flatMap((key) =>
    (reach.targets.get(DATABASE_OF[key]) ?? []).map((to) => ({ key, to })),
  );
  const servers = targets.map(({ key, to }) => askServer(reach, key, to));
  // Every member may get this query. A select returns equal rows only once, so its reply is small even with many such ports.
  const dynamic = { ...DYNAMIC_PORTS, columns: ["type"] };
  const northRows = askRows(reach, DATABASE_OF.nb, [{ table: "NB_Global", columns: ["options"] }, dynamic], before);
  const keys = { table: "Datapath_Binding", columns: ["tunnel_key"], where: [["tunnel_key", "<=", VXLAN_KEYS]] };
  // Only a switch with a high key can be nearly full, so most sites need not list their ports.
  const high = [PORT_KEYS.vxlan, PORT_KEYS.geneve].map(({ high: key }) => ({
    table: "Port_Binding",
    columns: ["datapath"],
    where: [["tunnel_key", ">=", key]],
  }));
  const southRows = askRows(
    reach,
    DATABASE_OF.sb,
    [{ table: "Connection", columns: ["target"] }, keys, ...high],
    before,
  );
  return async (observation) => {
    const [north = [], south = []] = await Promise.all([northRows(observation), southRows(observation)]);
    const size = Number(rowsOf({ options: map }, north[0])[0]?.options.get("max_tunid"));
    const ofKeys = size <= VXLAN_KEYS ? [{ name: "Tunnel keys", used: south[1]?.length ?? 0, size }] : [];
    const [portKeys, crowded = []] = size <= VXLAN_KEYS ? [PORT_KEYS.vxlan, south[2]] : [PORT_KEYS.geneve, south[3]];
    const hasPools = (north[1]?.length ?? 0) > 0 || crowded.length > 0;
    // A server that did not answer the observation would keep this waiting.
    const hasAnswered = ({ database, member }: Target): boolean =>
      observation.databases.some(
        (seen) => seen.database === database && seen.members.some((one) => one.member === member && one.status?.ok),
      );
    return {
      servers: await Promise.all(
        targets.map(
          ({ to }, index) => (hasAnswered(to) && servers[index]) || { member: to.member, database: to.database },
        ),
      ),
      connections: south[0] && rowsOf({ target: z.string() }, south[0]).map(({ target }) => target),
      pools: [
        ...ofKeys,
        ...(hasPools ? await poolsOfSwitches(reach, preferFollowers(observation), portKeys.size) : []),
      ],
    };
  };
}

/** Returns what the host of one server shows. What cannot be read there is absent. */
export async function askServer(
  reach: Pick<Reach, "site" | "signal" | "timeoutMs">,
  key: DatabaseKey,
  target: Pick<Target, "member" | "database" | "control" | "toolPrefix" | "runner">,
): Promise<SiteLimits["servers"][number]> {
  const { member, database, control, toolPrefix = [] } = target;
  const layout = reach.site.members.find(({ name }) => name === member)?.databases[key];
  // The schema and the process of a server in a container are not those of its host.
  if (layout === undefined || control === undefined || toolPrefix.length > 0) return { member, database };
  const { schema: path, pidFile, clientSocket } = layout;
  const lines = await askScript(reach, target, SCRIPT, [database, path, pidFile, control, clientSocket]);
  const installed = /"version":"([\d.]+)"/.exec(lines("installed")[0] ?? "")?.[1];
  const release = /\d+\.\d+\.\d+/.exec(lines("release")[0] ?? "")?.[0];
  const [served] = lines("served");
  const [pid = 0, open = 0, limit = 0] = lines("descriptors")[0]?.split(/ +/).map(Number) ?? [];
  return {
    member,
    database,
    release,
    // Before OVN 24.03, ovn-ctl ignores the option. That matters only once a newer schema is installed.
    keepsSchema: forbidsConversion(lines("setting")) && (installed === served || lines("option").includes("known")),
    socket: `unix:${clientSocket}`,
    schema: installed === undefined || served === undefined ? undefined : { served, installed, path },
    descriptors: limit > 0 ? { pid, open, limit } : undefined,
    remotes: lines("remote").length === 0 ? undefined : lines("remote"),
  };
}

/** Leaves out each leader that has a connected follower. Listing all ports can block a leader for long enough to cause an election. */
function preferFollowers(observation: Observation): Observation {
  const databases = observation.databases.map((seen) => {
    const followers = seen.members.filter((member) => {
      const row = serverRowOf(member);
      return row?.model === "clustered" && row.connected && !row.leader;
    });
    return followers.length === 0 ? seen : { ...seen, members: followers };
  });
  return { ...observation, databases };
}

/** Counts the ports of each switch, and those that ask for a dynamic address if it has a subnet for them. */
async function poolsOfSwitches(reach: Reach, seen: Observation, portKeys: number): Promise<SiteLimits["pools"]> {
  const shape = { name: z.string(), other_config: map, ports: setOf(uuid) };
  const select = { table: "Logical_Switch", columns: Object.keys(shape) };
  const tables = await askRows(reach, DATABASE_OF.nb, [select, { ...DYNAMIC_PORTS, columns: ["_uuid"] }], seen)(seen);
  const dynamic = new Set(rowsOf({ _uuid: uuid }, tables?.[1]).map((row) => row._uuid));
  return rowsOf(shape, tables?.[0]).flatMap(({ name, other_config: config, ports }) => {
    const prefix = Number(/^[\d.]+\/(\d+)$/.exec(config.get("subnet") ?? "")?.[1]);
    const size = 2 ** (32 - prefix) - RESERVED_ADDRESSES;
    const used = ports.filter((port) => dynamic.has(port)).length;
    const keys = { name: `Port tunnel keys of switch ${name}`, used: ports.length, size: portKeys };
    return size > 0 ? [keys, { name: `Dynamic addresses of switch ${name}`, used, size }] : [keys];
  });
}
