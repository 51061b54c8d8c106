/** Decides whether the databases may get the schemas that are installed on their members. */
import { observe } from "@ovnha/cluster";
import type { Observation } from "@ovnha/cluster/core";
import { DATABASE_NAMES, type DatabaseKey, databasesOf, type Site } from "@ovnha/cluster/internal/core";
import { advised, branchOf, ovnha, releaseOf } from "@ovnha/cluster/internal";
import { formatSchema, stringifyJson } from "@ovnha/client/core";
import { GATE_EXTRAS } from "../../execute/gate/edge/hosts.ts";
import { type PassOptions, passGate } from "../../execute/gate/edge/pass.ts";
import { gate, type GateReason, OF_RESTARTS, withOption } from "../../execute/gate/gate.ts";
import { withSiteFileHints } from "../../plan/site-file-advice.ts";
import { compareVersions } from "../../planners/findings.ts";
import { judge } from "../../survey/conditions.ts";
import { placesOf } from "../../survey/edge/places.ts";
import { droppedBy } from "../losses.ts";
import { northdRestartCommands } from "../northd-restart.ts";
import { askClient, installedSchema, type ServerAt, servedSchema } from "./servers.ts";

export type ConversionOptions = Pick<PassOptions, "accept" | "track" | "signal">;

export type ConversionPlan = {
  /** The databases that need a conversion: the versions of both schemas, and the empty tables and columns that go. */
  readonly conversions: readonly Conversion[];
  /** Why nothing may be converted. */
  readonly blockers: readonly Blocker[];
  /** The command lines that safely restart ovn-northd after the conversion. Empty if the members' units are not known. */
  readonly northdRestart?: readonly (readonly string[])[] | undefined;
};

type Conversion = {
  readonly database: DatabaseKey;
  readonly leader: string;
  readonly from: string;
  readonly to: string;
  readonly removes: readonly string[];
};
type Blocker = {
  readonly code: "NOT_HEALTHY" | "RELEASES_DIFFER" | "SCHEMAS_DIFFER" | "NOT_NEWER" | "DATA_LOST" | "NO_BACKUPS";
  readonly text: string;
  readonly remedy: string;
};

/**
 * Returns what `convertSchemas` would do, after a sample of the gate. It changes nothing.
 * @throws PlanError `TOOL_FAILED` if a schema cannot be read
 */
export async function planConversion(site: Site, options: ConversionOptions = {}): Promise<ConversionPlan> {
  const { reasons } = await passGate(site, { ...options, keepsMemory: true });
  const blockers = healthBlockers(reasons);
  if (blockers.length > 0) return { conversions: [], blockers };
  const plan = await planNow(site, await look(site, options), options);
  return plan.conversions.length === 0 ? plan : { ...plan, northdRestart: northdRestartCommands(site) };
}

export function look(site: Site, { signal }: ConversionOptions): Promise<Observation> {
  return observe(site, { extras: GATE_EXTRAS, signal });
}

/** With `previous`, all members must have the entries of that time. */
export async function planNow(
  site: Site,
  seen: Observation,
  { accept, signal }: ConversionOptions,
  previous?: Observation,
): Promise<ConversionPlan> {
  const { expected } = site;
  const { reasons } = gate(seen, { expected, accept, previous, keepsMemory: true });
  const blockers = healthBlockers(reasons.filter(({ code }) => code !== "NOT_SETTLED"));
  if (blockers.length > 0) return { conversions: [], blockers };
  const conversions: Conversion[] = [];
  const places = placesOf(site, undefined, signal);
  const judged = judge(seen, { expected });
  for (const key of databasesOf(site)) {
    const { members = [], leader } = judged.get(DATABASE_NAMES[key])?.view ?? {};
    const servers = site.members
      .filter(({ name }) => members.some(({ member }) => member === name))
      .map((member) => ({ places, member, key }));
    const releases = members.map((member) => releaseOf(member.seen));
    const [only, ...others] = members;
    const writer = only?.isStandalone === true && others.length === 0 ? only : leader;
    const found = await planDatabase(servers, writer?.member, releases);
    if (found !== undefined && "code" in found)
      blockers.push({ ...found, text: `${DATABASE_NAMES[key]}: ${found.text}` });
    else if (found !== undefined) conversions.push(found);
  }
  if (conversions.length > 0 && site.backups === undefined)
    blockers.push({
      code: "NO_BACKUPS",
      text: "a schema conversion requires a backup, but no backup directory is configured",
      ...advised({ text: 'set "backups" in the site file to a directory', needs: "site-file" }),
    });
  return { conversions, blockers: withSiteFileHints(site, blockers) };
}

/** No server stops, so the dangers of a restart do not count. */
function healthBlockers(reasons: readonly GateReason[]): Blocker[] {
  const texts = reasons
    .filter(({ code }) => !OF_RESTARTS.includes(code))
    .map((reason) => `${reason.database} ${withOption(reason)}`.trim());
  return texts.length === 0
    ? []
    : [
        {
          code: "NOT_HEALTHY",
          text: texts.join("; "),
          ...advised([
            "resolve this and try again.",
            { text: "If a member is unhealthy, {command} shows the cause", command: ovnha("doctor") },
          ]),
        },
      ];
}

async function planDatabase(
  servers: readonly ServerAt[],
  leader: string | undefined,
  releases: readonly (string | undefined)[],
): Promise<Conversion | Blocker | undefined> {
  const at = servers.find(({ member }) => member.name === leader);
  if (at === undefined)
    return {
      code: "NOT_HEALTHY",
      text: "the database is not a Raft cluster",
      remedy: "restart the database server's service, whose start script converts the schema",
    };
  const onEach = (values: readonly (string | undefined)[]): string =>
    servers.map(({ member }, index) => `${values[index] ?? "unknown"} on ${member.name}`).join(", ");
  const [served, ...schemas] = await Promise.all([servedSchema(at), ...servers.map(installedSchema)]);
  const [installed = served] = schemas;
  if (new Set(schemas.map((schema) => stringifyJson(formatSchema(schema)))).size > 1) {
    const text = `the installed schema files differ: ${onEach(schemas.map(({ version }) => version))}`;
    return { code: "SCHEMAS_DIFFER", text, remedy: "install the same OVN package version on all members" };
  }
  const [from = "0.0.0", to = "0.0.0"] = [served.version, installed.version];
  if (installed.name !== served.name || compareVersions(to, from) < 0) {
    const text = `the installed schema (${installed.name} ${to}) is not an upgrade from the version in use (${from})`;
    return { code: "NOT_NEWER", text, remedy: "install the newer OVN version. ovnha does not downgrade schemas" };
  }
  if (from === to) return undefined;
  // Within one branch, every release reads what the others write.
  if (releases.includes(undefined) || new Set(releases.map((release) => branchOf(release ?? ""))).size > 1) {
    const text = `the servers are running different or unknown Open vSwitch versions: ${onEach(releases)}`;
    return {
      code: "RELEASES_DIFFER",
      text,
      ...advised(
        releases.includes(undefined)
          ? "make sure that every server answers `ovs-appctl version` on its control socket, then try again"
          : { text: "upgrade the older servers, then restart them with {command}", command: ovnha("restart") },
      ),
    };
  }
  const dropped = droppedBy(served, installed);
  const lost: string[] = [];
  for (const { name, isEmpty } of dropped) {
    const answer = await askClient(at, "query", stringifyJson([served.name, isEmpty]));
    if (answer.trim() !== "[{}]") lost.push(name);
  }
  if (lost.length === 0)
    return { database: at.key, leader: at.member.name, from, to, removes: dropped.map(({ name }) => name) };
  const text = `converting to schema version ${to} would delete the data in ${lost.join(", ")}`;
  return { code: "DATA_LOST", text, remedy: "migrate or delete that data first (see the OVN release notes)" };
}
