/** What will stop OVN soon, or at the next restart. */
import { advised, ovnha } from "../advice/advice.ts";
import { RELOAD_KEYS } from "../findings/socket-errors.ts";
import { branchOf, releaseOf } from "../observe/releases.ts";
import { earlyConversion, isNewer } from "./early-conversion.ts";
import type { NoticeDefinition, NoticeFacts, Occurrence } from "./types.ts";
import { linesOf } from "./client-logs.ts";
import { missingSchemaIn } from "./missing-schema.ts";

const DAY_MS = 86_400_000;
const CERTIFICATE_DAYS = { warning: 21, critical: 3 };
/** A pool or a table of descriptors is nearly full from this share on. */
const FULL_PERCENT = 90;
const POOLS_MAX = 5;

const isNearlyFull = (used: number, size: number): boolean => used * 100 >= size * FULL_PERCENT;

const certificateExpires: NoticeDefinition = {
  code: "certificate-expires",
  severity: "warning",
  title: `a certificate has expired, or expires within ${CERTIFICATE_DAYS.warning} days`,
  explanation: `Once the certificate expires, members and clients cannot reconnect. The severity rises to critical in the last ${CERTIFICATE_DAYS.critical} days.`,
  remedy: `Renew the certificate. ${RELOAD_KEYS}`,
  command: ["ovnha", "doctor"],
  alerts: {
    OvnCertificateExpires: [`/ 86400 < ${CERTIFICATE_DAYS.warning}`, `lt $value ${CERTIFICATE_DAYS.critical}.0`],
  },
  check({ certificates = [], observation: { endedMs }, duration }) {
    const within = (days: number) => certificates.filter(({ expiresMs }) => expiresMs - endedMs < days * DAY_MS);
    const parts = within(CERTIFICATE_DAYS.warning).map(({ certificate, expiresMs }) =>
      expiresMs > endedMs
        ? `The certificate of ${certificate} expires in ${duration(expiresMs - endedMs)}.`
        : `The certificate of ${certificate} has expired.`,
    );
    if (parts.length === 0) return undefined;
    return { text: parts.join(" "), severity: within(CERTIFICATE_DAYS.critical).length > 0 ? "critical" : "warning" };
  },
};

const schemaMismatch: NoticeDefinition = {
  code: "schema-mismatch",
  severity: "warning",
  title: "a database's schema differs from what a member has installed or a client expects",
  explanation:
    "Usually an OVN upgrade is unfinished. A newer ovn-northd cannot use the older schema, and the start script of an older member may downgrade the schema.",
  remedy: "Install the same OVN version on all members.",
  command: ["ovnha", "doctor"],
  inLog: (who, log) => missingSchemaIn(who, linesOf(log, Number.POSITIVE_INFINITY)),
  check({ limits, verdict, observation, readings }) {
    const known = (limits?.servers ?? []).flatMap(({ schema, ...server }) => (schema ? { ...server, ...schema } : []));
    const differing = known.filter(({ served, installed }) => served !== installed);
    const [first] = differing;
    if (first === undefined) return reportedByController(readings);
    const parts = [...new Set(differing.map(({ database }) => database))].map((name) => {
      const own = differing.filter(({ database }) => database === name);
      const installed = own.map((each) => `${each.installed} on ${each.member}`).join(", ");
      return `${name} uses schema version ${own[0]?.served}, but the installed version is ${installed}.`;
    });
    const [early] = observation.databases.flatMap((seen) => earlyConversion(seen, limits?.servers ?? []) ?? []);
    if (early !== undefined)
      return {
        text: `${parts.join(" ")} ${early.text}.`,
        remedy: `Before any server restarts, ${early.remedy}.`,
      };
    const all = limits?.servers.filter(({ database }) => database === first.database) ?? [];
    const isReady = all.every(({ schema }) => schema?.installed === first.installed);
    if (!isReady) return { text: parts.join(" ") };
    if (!isNewer(first.installed, first.served))
      return {
        text: parts.join(" "),
        remedy: `Upgrade all members to the OVN version that has schema ${first.served}.`,
      };
    // A conversion keeps every server busy and disconnects all clients, which a cluster with a fault may not survive.
    const { health, layout } = verdict.databases.find(({ database }) => database === first.database) ?? {};
    if (health !== "ok" && health !== "not-applicable")
      return {
        text: parts.join(" "),
        remedy: "Repair the database first. Do not convert its schema until the database is healthy.",
      };
    const { members = [] } = observation.databases.find(({ database }) => database === first.database) ?? {};
    if (new Set(members.flatMap((seen) => releaseOf(seen) ?? []).map(branchOf)).size > 1)
      return {
        text: parts.join(" "),
        ...advised([
          "Some servers are still running an older version.",
          { text: "Restart them with {command} before you convert the schema.", command: ovnha("restart") },
        ]),
      };
    if (health === "ok")
      return {
        text: parts.join(" "),
        ...advised([
          { text: "Convert the schema with {command}, which takes a backup first.", command: ovnha("convert") },
          "The conversion disconnects all clients, so choose a suitable time.",
        ]),
        command: ["ovnha", "convert"],
      };
    // A standby and a relay take no writes of their own.
    const writer = differing.find(
      ({ member, database }) =>
        database === first.database && layout?.roles[member] !== "standby" && layout?.roles[member] !== "relay",
    );
    if (writer?.socket === undefined) return { text: parts.join(" ") };
    return {
      text: parts.join(" "),
      ...advised([
        "A schema conversion disconnects all clients, and deletes tables and columns that the new schema lacks.",
        { text: "First upgrade ovn-controller on the chassis and run {command}.", command: ovnha("backup take") },
        `Then convert the database on ${writer.member}.`,
      ]),
      command: ["ovsdb-client", "convert", writer.socket, writer.path],
    };
  },
};

/** It is only information, because ovn-controller is upgraded first and works with an older Southbound. */
function reportedByController(readings: NoticeFacts["readings"]): Occurrence | undefined {
  const [report] = (readings?.at(-1)?.members ?? []).flatMap(
    ({ member, controllerLog }) =>
      (controllerLog && schemaMismatch.inLog?.(`ovn-controller on ${member}`, controllerLog)) ?? [],
  );
  return report && { ...report, severity: "info", command: [] };
}

const descriptorsLow: NoticeDefinition = {
  code: "descriptors-low",
  severity: "warning",
  title: `a server is using at least ${FULL_PERCENT}% of its file descriptors`,
  explanation: "A server that runs out of file descriptors cannot accept connections or compact its database file.",
  remedy: "Raise the open file limit of the ovsdb-server process, and LimitNOFILE in its systemd unit.",
  command: ["ovnha", "doctor"],
  check({ limits }) {
    const low = (limits?.servers ?? []).flatMap(({ descriptors, ...server }) =>
      descriptors && isNearlyFull(descriptors.open, descriptors.limit) ? { ...server, ...descriptors } : [],
    );
    const [first] = low;
    if (first === undefined) return undefined;
    const parts = low.map(
      (one) => `${one.database} on ${one.member} is using ${one.open} of ${one.limit} file descriptors.`,
    );
    return {
      text: parts.join(" "),
      remedy: `On ${first.member}, raise the open file limit of the ovsdb-server process, and LimitNOFILE in its systemd unit.`,
      command: ["prlimit", `--pid=${first.pid}`, `--nofile=${4 * first.limit}`],
    };
  },
};

const poolNearlyFull: NoticeDefinition = {
  code: "pool-nearly-full",
  severity: "warning",
  title: `tunnel keys or a switch's dynamic addresses are at least ${FULL_PERCENT}% used`,
  explanation:
    "When tunnel keys or addresses run out, new switches, routers or ports get no connectivity. VXLAN limits OVN to 4,095 switches and routers, and to 2,047 ports per switch instead of 32,767.",
  remedy:
    "Delete unused ports, switches and routers. If you need more addresses, widen the subnet. If you need more tunnel keys, replace VXLAN with Geneve on all chassis, or split a switch that has too many ports.",
  command: ["ovn-nbctl", "show"],
  check({ limits }) {
    const full = (limits?.pools ?? []).filter(({ used, size }) => isNearlyFull(used, size));
    const parts = full.slice(0, POOLS_MAX).map(({ name, used, size }) => `${name}: ${used} needed, capacity ${size}.`);
    const more = full.length > POOLS_MAX ? ` In total, ${full.length} pools are affected.` : "";
    return full.length === 0
      ? undefined
      : { text: `OVN is running out of tunnel keys or addresses. ${parts.join(" ")}${more}` };
  },
};

export const LIMIT_NOTICES: readonly NoticeDefinition[] = [
  schemaMismatch,
  certificateExpires,
  descriptorsLow,
  poolNearlyFull,
];
