/** The last steps of a recovery: they show that the databases, ovn-northd and the network work again. */
import {
  DATABASE_KEYS,
  DATABASE_NAMES,
  type DatabaseKey,
  folderOf,
  type Site,
  type SiteMember,
} from "@ovnha/cluster/internal/core";
import { renderAdvice, RESTART_NORTHD } from "@ovnha/cluster/internal";
import { serverRef } from "../plan/server.ts";
import { isInDatabasePod } from "../plan/site.ts";
import { type Action, type FactRef, type Proof, type ServerRef, type Step, step } from "../plan/step.ts";
import type { StepId } from "../plan/step-id.ts";
import type { Target } from "./context.ts";
import { hasRoom } from "./servers.ts";
import { commandText } from "../plan/text.ts";

export interface ProofOptions {
  /** The members that must be in the cluster of each database. A database that is absent is not proved. */
  readonly members: Readonly<Partial<Record<DatabaseKey, readonly string[]>>>;
  /** The databases whose only server is standalone. */
  readonly standalone?: readonly DatabaseKey[] | undefined;
  /** Leaves out ovn-northd, the pods and the network. */
  readonly databasesOnly?: boolean;
  /** By database, what the step that made a new cluster has counted in its source. */
  readonly counted?: Readonly<Partial<Record<DatabaseKey, FactRef>>>;
  /** The new databases that start without rows, and so have none to lose. */
  readonly empty?: readonly DatabaseKey[];
  /** How long a member of a new cluster may take to read its file and hear the leader, in ms. */
  readonly connectMs?: number;
  /** The steps that wait until ovn-northd has translated a change. */
  readonly afterProof?: readonly Step[];
}

/** For members that catch up, and for ovn-northd, which reconnects after up to 8 s and then computes everything again. */
const DATABASES_MS = 60_000;
/** Kubernetes waits up to 5 minutes before it starts a container again that kept crashing. */
const PODS_MS = 360_000;
const PING_MS = 120_000;

const FIND_CAUSE = "run `ovnha doctor` to find the cause";

/** Returns steps that each leave one note. None of them stops a server or changes a row of the operator. */
export function proofSteps(site: Site, options: ProofOptions): Step[] {
  const membersOf = (key: DatabaseKey): SiteMember[] =>
    site.members.filter(({ name }) => options.members[key]?.includes(name) === true);
  const { standalone = [] } = options;
  const servers = (key: DatabaseKey): ServerRef[] => membersOf(key).map((member) => serverRef(member, key, standalone));
  const keys = DATABASE_KEYS.filter((key) => membersOf(key).length > 0);
  const present = [...new Set(keys.flatMap(membersOf))];
  const [[nb], [sb]] = [servers("nb"), servers("sb")];
  // The start of a new cluster ends with a majority, and ovn-northd then reads all rows again.
  const isNew = keys.some((key) => options.counted?.[key] !== undefined);
  const waitMs = Math.max(DATABASES_MS, isNew ? (options.connectMs ?? 0) : 0);
  const ofDatabases = [
    ...keys.map((key) =>
      proving(
        key,
        `${DATABASE_NAMES[key]} ${standalone.includes(key) ? "" : "has one leader and "}commits a write`,
        { type: "write", servers: servers(key) },
        waitMs,
        FIND_CAUSE,
      ),
    ),
    ...keys
      .filter((key) => options.empty?.includes(key) !== true)
      .flatMap((key) => rowsSteps(key, servers(key), options.counted?.[key])),
  ];
  const created = keys.filter((key) => options.counted?.[key] !== undefined);
  const room = roomSteps(created.flatMap((key) => membersOf(key).map((member) => ({ member, key }))));
  if (options.databasesOnly === true) return [...ofDatabases, ...room];
  return [
    ...ofDatabases,
    ...refillSteps(site, present),
    ...(nb === undefined || sb === undefined
      ? (options.afterProof ?? [])
      : [
          proving("northd", "ovn-northd updates Southbound", { type: "northd", nb, sb }, waitMs, northdRemedy(site)),
          ...(options.afterProof ?? []),
          ...networkSteps(site, present),
        ]),
    ...room,
  ];
}

/** A server on a full disk is connected and looks caught up, although it stores nothing. */
function roomSteps(targets: readonly Target[]): Step[] {
  const members = [...new Set(targets.map(({ member }) => member.name))];
  const title = `Verify that there is free disk space on ${members.join(", ")}`;
  return targets.length === 0 ? [] : [{ ...last("prove.room", title, [], false), before: targets.map(hasRoom) }];
}

/** The remedy if a restored database works, but has lost most of its network. */
const ROWS_DELETED =
  "find the client that deleted the rows, and stop it. " +
  "The old database files were kept, so you can then run `ovnha restore FILE` with one of them";

function rowsSteps(key: DatabaseKey, [server, ...others]: readonly ServerRef[], counted: FactRef | undefined): Step[] {
  if (server === undefined || counted === undefined) return [];
  const claim = `${DATABASE_NAMES[key]} has not lost its ${key === "nb" ? "switches and routers" : "datapaths"}`;
  return [proving(`rows.${key}`, claim, { type: "rows", server, others, counted }, DATABASES_MS, ROWS_DELETED)];
}

/**
 * Returns the step that directly follows the start of a new cluster. A server that cannot load its file still joins the quorum, and
 * a start script that ignores the file creates an empty database. No controller, ovn-northd or backup may get to see either.
 */
export function loadedStep(key: DatabaseKey, servers: readonly ServerRef[], counted: FactRef, isEmpty: boolean): Step {
  const proof: Proof = { type: "loaded", servers, counted };
  const claim = `the ${DATABASE_NAMES[key]} servers have loaded the ${isEmpty ? "empty database" : "restored data"}`;
  return { ...proving(key, claim, proof, DATABASES_MS, FIND_CAUSE), id: `count.${key}`, phase: "verify" };
}

function proving(id: string, claim: string, proof: Proof, waitMs: number, remedy: string): Step {
  return last(`prove.${id}`, `Verify that ${claim}`, [{ kind: "prove", proof, waitMs, remedy }], false);
}

function last(id: StepId, title: string, actions: readonly Action[], acts: boolean): Step {
  return step({ id, phase: "prove", title, do: actions, effects: [], acts });
}

function northdRemedy({ profile }: Site): string {
  if (profile.northd === true)
    return "the database servers are working, so do not change them. Run `ovnha doctor` to find out what is wrong with ovn-northd";
  const resets = profile.clients.filter(({ who }) => who === "ovn-northd").map(({ command }) => commandText(command));
  const cure =
    resets.length === 0 ? `restart it. ${renderAdvice(RESTART_NORTHD)}` : `reset every instance (${resets.join("; ")})`;
  return `the databases are working, so do not change them. First make sure that no member serves an empty Northbound. Then, if ovn-northd is not running, start it. Otherwise, ${cure}`;
}

function refillSteps({ profile }: Site, present: readonly SiteMember[]): Step[] {
  const { cni = false } = profile.proof ?? {};
  // The database pod does not see this folder of its host.
  const members = present.filter((member) => !isInDatabasePod(member)).map(({ name }) => name);
  if (cni === false || members.length === 0) return [];
  return [
    last(
      "refill",
      `Restore the CNI configuration on nodes where ${folderOf(cni.file)} is empty`,
      [{ kind: "refill", members, ...cni }],
      true,
    ),
  ];
}

function networkSteps(site: Site, present: readonly SiteMember[]): Step[] {
  const { pods = [], ping = false } = site.profile.proof ?? {};
  const absent = site.members
    .filter((member) => !present.includes(member))
    .map(({ name, tools, host }) => [tools, host].flatMap((at) => (at.kind === "pod" && at.node) || [])[0] ?? name);
  const steps = pods.map((selector) => {
    const describe = commandText(["kubectl", "describe", "pods", "--all-namespaces", `--selector=${selector}`]);
    const remedy = `the databases are working, so do not change them. To see why the pods are not ready, run: ${describe}`;
    return proving(
      `pods.${selector}`,
      `the pods matching ${selector} are ready`,
      { type: "pods", selector, absent },
      PODS_MS,
      remedy,
    );
  });
  if (ping === false) return steps;
  const remedy =
    "the databases are working, so do not change them. " +
    "Check the node agents and the gateway address (values.joinGateway in the site file)";
  return [...steps, proving("ping", "a pod can reach its gateway", { type: "ping", command: ping }, PING_MS, remedy)];
}
