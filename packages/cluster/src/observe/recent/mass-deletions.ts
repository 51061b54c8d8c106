/**
 * Tells a mass deletion from ordinary churn. Controllers replace rows all the time, so only a net loss counts. They
 * also remove whole namespaces and projects, but then the workloads' ports go together with their rules and networks.
 */
import type { RowCounts } from "../tables.ts";
import {
  type Decline,
  findDeclines,
  netLoss,
  stillMissing,
  type TableChange,
  tableChanges,
  unusualDeclines,
} from "./declines.ts";
import { commentText, NO_CLIENT, programOf, UNKNOWN_CLIENT } from "./transactions.ts";
import type { LoggedTransaction, MassDeletion } from "./types.ts";

const PORTS = "Logical_Switch_Port";
const NETWORKS: readonly string[] = ["Logical_Switch", "Logical_Router"];

/** `many` rows are a large loss in a table of any size. A workload that is removed takes at most `perPort` rows with it. */
type Scale = { readonly many: number; readonly perPort: number };

const NETWORK: Scale = { many: 10, perPort: 1 };
const GROUP: Scale = { many: 100, perPort: 2 };
const RULE: Scale = { many: 500, perPort: 10 };

/** The tables whose loss is a finding. Other tables are only reported together with one of these. */
const SCALES: ReadonlyMap<string, Scale> = new Map([
  [PORTS, { many: 1_000, perPort: 1 }],
  ...NETWORKS.map((table) => [table, NETWORK] as const),
  ...["Port_Group", "Address_Set", "Load_Balancer", "Logical_Router_Port", "DHCP_Options", "Chassis"].map(
    (table) => [table, GROUP] as const,
  ),
  ...["ACL", "NAT", "QoS", "Logical_Router_Policy", "Logical_Router_Static_Route"].map(
    (table) => [table, RULE] as const,
  ),
]);

/** A smaller loss is a finding only if it leaves a table empty, and has at least {@link EMPTIED_ROWS_MIN} rows. */
const ROWS_MIN = 10;
const EMPTIED_ROWS_MIN = 3;
const SHARE = { notable: 0.2, most: 0.5, all: 0.95 };
/** Declines that are this close belong to one event, in ms. */
const NEAR_MS = 30_000;
/** A namespace loses its policies at once, and its pods after their grace period. In ms. */
const TEARDOWN_MS = 120_000;
/** The most recent declines that are evaluated, because each needs a pass over its table's changes. */
const DECLINES_MAX = 500;
/** How many rows of a deletion are looked up on the server. */
const SAMPLE_ROWS = 20;

/** `sample` has some of the missing rows. They can have returned in a period that no log covers. */
export type FoundDeletion = {
  readonly deletion: MassDeletion;
  readonly sample: readonly { readonly table: string; readonly uuid: string }[];
};

type Period = Pick<Decline, "sinceMs" | "untilMs">;

const isNear = (a: Period, b: Period, ms: number): boolean =>
  a.sinceMs <= b.untilMs + ms && b.sinceMs <= a.untilMs + ms;
const timeOf = ({ transaction: { atMs } }: TableChange): Period => ({ sinceMs: atMs, untilMs: atMs });

/** An ovn-controller that is stopped removes its own chassis. The continuous backup has no comment that would rule that out. */
function mayBeCleanExit({ table, client, transaction }: TableChange): boolean {
  return table === "Chassis" && (client === "ovn-controller" || transaction.path !== undefined);
}

/** The deletions in a log. Evaluating them needs the present sizes of {@link DeletionSearch.tablesToCount}. */
export class DeletionSearch {
  readonly #tables: ReadonlyMap<string, readonly TableChange[]>;
  readonly #declines: readonly Decline[];
  readonly #candidates: readonly Decline[];

  constructor(log: readonly LoggedTransaction[]) {
    this.#tables = tableChanges(log);
    this.#declines = [...SCALES.keys()].flatMap((table) =>
      findDeclines((this.#tables.get(table) ?? []).filter((change) => !mayBeCleanExit(change))),
    );
    const large = this.#declines.filter(({ lost }) => lost >= ROWS_MIN);
    const small = unusualDeclines(this.#declines).filter(
      ({ table, lost }) => table !== PORTS && lost >= EMPTIED_ROWS_MIN && lost < ROWS_MIN,
    );
    const newestFirst = (a: Decline, b: Decline): number => b.untilMs - a.untilMs;
    this.#candidates = [...large.sort(newestFirst), ...small.sort(newestFirst)]
      .slice(0, DECLINES_MAX)
      .sort(newestFirst);
  }

  /** It is empty if no table has lost enough rows. */
  get tablesToCount(): string[] {
    return this.#candidates.length === 0 ? [] : [...new Set(this.#declines.map(({ table }) => table))];
  }

  /** Returns the mass deletions, the most recent first. Without the size of a table, only a large number of rows counts. */
  find(sizes: RowCounts): FoundDeletion[] {
    const massive = this.#candidates.filter((decline) => this.#isMassive(decline, sizes));
    const open = new Set(massive);
    const found: FoundDeletion[] = [];
    for (const first of open) {
      const event = this.#eventAround(first, massive);
      for (const decline of event) open.delete(decline);
      found.push(this.#describe(event, sizes));
    }
    return found;
  }

  #isMassive(decline: Decline, sizes: RowCounts): boolean {
    const { table, changes } = decline;
    const all = this.#tables.get(table) ?? [];
    const missing = stillMissing(decline, all.slice(all.indexOf(changes.at(-1) as TableChange) + 1));
    if (missing < (sizes[table] === 0 ? EMPTIED_ROWS_MIN : ROWS_MIN)) return false;
    const share = missing / (this.#sizeBefore(changes[0] as TableChange, sizes) ?? Number.POSITIVE_INFINITY);
    const { many, perPort } = SCALES.get(table) as Scale;
    if (table === PORTS) {
      // Controllers remove workloads one by one.
      const isInBulk = missing >= ROWS_MIN * changes.filter(({ deleted }) => deleted.length > 0).length;
      return share >= (isInBulk || missing >= many ? SHARE.most : SHARE.all);
    }
    const lostPorts = this.#declines
      .filter((other) => other.table === PORTS && isNear(other, decline, TEARDOWN_MS))
      .reduce((most, { lost }) => Math.max(most, lost), 0);
    // ovn-kubernetes has a NAT rule for each pod.
    if (lostPorts * perPort >= missing) return table !== "NAT" && share >= SHARE.most && missing >= many;
    return missing >= many || share >= SHARE.most || (share >= SHARE.notable && missing >= many * SHARE.notable);
  }

  #sizeBefore(first: TableChange, sizes: RowCounts): number | undefined {
    const all = this.#tables.get(first.table) ?? [];
    const size = sizes[first.table];
    return size === undefined ? undefined : size + netLoss(all.slice(all.indexOf(first)));
  }

  /** Returns a decline with those that its client has caused at about the same time. A controller deletes table by table. */
  #eventAround(first: Decline, massive: readonly Decline[]): Decline[] {
    const notable = unusualDeclines(this.#declines).filter(
      ({ table, lost }) => lost >= ROWS_MIN || NETWORKS.includes(table),
    );
    const own = [...massive, ...notable].filter(({ client }) => client === first.client);
    const event = new Set([first]);
    for (const member of event) {
      // Small losses occur all the time, so they must not prolong the event further.
      if (member.lost < ROWS_MIN && !massive.includes(member)) continue;
      for (const other of own) {
        const mayBeChurn = other.table === PORTS && !massive.includes(other) && !NETWORKS.includes(member.table);
        if (!mayBeChurn && isNear(member, other, NEAR_MS)) event.add(other);
      }
    }
    return [...event];
  }

  /** Returns the clients to select. `paths` are the files of an event, with undefined for a member's log. */
  #clientsOf(client: string | undefined, paths: ReadonlySet<string | undefined>, period: Period): string | undefined {
    if (!paths.has(undefined)) return undefined;
    if (paths.size > 1) return `${client ?? NO_CLIENT},${UNKNOWN_CLIENT}`;
    const isNamedDeletion = (one: TableChange): boolean =>
      programOf(one.transaction.comment) !== undefined && one.deleted.length > 0 && isNear(timeOf(one), period, 0);
    return client ?? ([...this.#tables.values()].flat().some(isNamedDeletion) ? NO_CLIENT : undefined);
  }

  #describe(event: readonly Decline[], sizes: RowCounts): FoundDeletion {
    const { client } = event[0] as Decline;
    const sinceMs = event.reduce((first, one) => Math.min(first, one.sinceMs), Number.POSITIVE_INFINITY);
    const untilMs = event.reduce((last, one) => Math.max(last, one.untilMs), 0);
    const ownWithin = (changes: readonly TableChange[], afterMs: number): TableChange[] =>
      changes.filter((one) => one.client === client && isNear(timeOf(one), { sinceMs, untilMs: untilMs + afterMs }, 0));
    const core = new Set(
      event.flatMap(({ changes }) => changes.flatMap(({ deleted, transaction }) => (deleted[0] ? transaction : []))),
    );
    const hasLostNetworks = event.some(({ table }) => NETWORKS.includes(table));
    const affected = [...this.#tables].flatMap(([table, all]) => {
      const changes = ownWithin(all, 0).filter(({ deleted }) => deleted.length > 0);
      // If the client goes on creating rows in a table, its deletions there are routine.
      const isRoutine =
        (table === PORTS && !hasLostNetworks) || ownWithin(all, NEAR_MS).some(({ created }) => created > 0);
      const belongs = !isRoutine || changes.some(({ transaction }) => core.has(transaction));
      const gone = changes.flatMap(({ deleted }) => deleted).filter(({ isBack }) => !isBack);
      return changes.length === 0 ? [] : [{ table, changes, belongs, gone }];
    });
    const parts = affected.filter(({ belongs }) => belongs).sort((a, b) => b.gone.length - a.gone.length);
    const transactions = [...new Set(parts.flatMap(({ changes }) => changes.map((one) => one.transaction)))];
    // A deletion that has been undone does not explain the rows that are reported.
    const [first] = event
      .flatMap(({ changes }) => changes.filter(({ deleted }) => deleted.some(({ isBack }) => !isBack)))
      .filter(({ transaction }) => transaction.path === undefined)
      .sort((a, b) => a.transaction.atMs - b.transaction.atMs);
    const comment = first?.transaction.comment;
    const paths = new Set(transactions.map(({ path }) => path));
    const rows = parts.flatMap(({ table, gone }) => gone.map(({ uuid }) => ({ table, uuid })));
    const deletion: MassDeletion = {
      tables: parts
        .filter(({ gone }) => gone.length > 0)
        .map(({ table, changes, gone }) => {
          const before = this.#sizeBefore(changes[0] as TableChange, sizes);
          return { table, deleted: gone.length, before: before && Math.max(before, gone.length) };
        }),
      transactions: transactions.length,
      comment: comment && commentText(comment),
      selection: {
        sinceMs,
        untilMs,
        tables: parts.length === affected.length ? undefined : parts.map(({ table }) => table),
        client: this.#clientsOf(client, paths, { sinceMs, untilMs }),
        from: paths.has(undefined) ? undefined : [...paths].filter((path) => path !== undefined),
      },
    };
    const step = Math.ceil(rows.length / SAMPLE_ROWS);
    return { deletion, sample: rows.filter((_, at) => at % step === 0) };
  }
}
