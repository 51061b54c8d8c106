/** Finds what plans hold, and whether a process still works on them. It changes nothing. */
import type { Leftovers } from "@ovnha/cluster/core";
import { folderOf, type Site } from "@ovnha/cluster/internal/core";
import { type OwnPod, ownPodsOf, throughFilePods } from "@ovnha/cluster/internal";
import { mergeRecords, type PlanRecord, RECORD_PREFIX, recordSchema, unfinishedRecords } from "../../../plan/record.ts";
import { placesOf } from "../../../survey/edge/places.ts";
import { parseText } from "../../../survey/small-files.ts";
import { operationsUnderWay, type UnderWay } from "./under-way.ts";

/** Arguments: the beginnings of paths. Prints the line of each such file, with builtins only. */
const RECORDS =
  'for start; do for file in "$start"*; do [ -f "$file" ] && ! [ -L "$file" ] || continue; line=; IFS= read -r line <"$file"; printf "%s\\n" "$line"; done; done';
const OUTPUT_BYTES_MAX = 1 << 20;

/** `leftovers` is undefined while an operation runs, because that one may hold things on purpose. */
export type OwnWork = { readonly operations: UnderWay[]; readonly leftovers: Leftovers | undefined };

/**
 * Returns the operations under way, and what unfinished plans have left. Called together with `observe`, it needs no login and
 * no kubectl process of its own unless it finds something. Hosts that do not answer within `timeoutMs` are left out.
 */
export async function readOwnWork(site: Site, timeoutMs: number, signal?: AbortSignal): Promise<OwnWork> {
  const look = (isFresh: boolean): Promise<[PlanRecord[], OwnPod[]]> =>
    Promise.all([glanceAtRecords(site, timeoutMs, signal), ownPodsOf(site, isFresh, signal).catch(() => [])]);
  const runs = (found: readonly UnderWay[]): boolean => found.some(({ state }) => state === "running");
  const [claimed, [records, pods]] = await Promise.all([operationsUnderWay(site, timeoutMs), look(false)]);
  if (runs(claimed)) return { operations: claimed, leftovers: undefined };
  const leftovers = leftoversOf(records, pods);
  if (leftovers.plans.length + leftovers.pods.length === 0) return { operations: claimed, leftovers };
  // A plan has its claim from before its first hold until after its last. So what is there before and after a moment without
  // a claim belongs to no plan that was just beginning or ending.
  const operations = await operationsUnderWay(throughFilePods(site, pods), timeoutMs);
  return { operations, leftovers: runs(operations) ? undefined : leftoversOf(...(await look(true))) };
}

/** Unlike `readRecords`, it starts one process on a host. Its records are only shown, and no plan is made from them. */
async function glanceAtRecords(site: Site, timeoutMs: number, signal: AbortSignal | undefined): Promise<PlanRecord[]> {
  const { host } = placesOf(site, undefined, signal);
  const found = site.members.map(async ({ name, serves, databases }) => {
    const starts = new Set(serves.map((key) => `${folderOf(databases[key].file)}/${RECORD_PREFIX}`));
    const options = { timeoutMs, outputBytesMax: OUTPUT_BYTES_MAX, readsOnly: true, printsText: true, signal };
    const result = await host(name)
      .runner.run("sh", ["-c", RECORDS, "ovnha", ...starts], options)
      .catch(() => undefined);
    return (result?.stdout ?? "").split("\n").flatMap((line) => parseText(line, recordSchema) ?? []);
  });
  return mergeRecords((await Promise.all(found)).flat());
}

/** While all database pods are held, no record can be read, and only the pods name their plan. */
function leftoversOf(records: readonly PlanRecord[], own: readonly OwnPod[]): Leftovers {
  const pods = own.flatMap(({ name, keepsAway }) => (keepsAway === undefined ? [] : [{ name, keepsAway }]));
  const plans = [
    ...unfinishedRecords(records).map((record) => ({
      ...record,
      awaitsResync: record.stage === "done" && record.awaitsResync,
      name: `${record.kind} ${record.plan}`,
    })),
    ...own.flatMap(({ plan, by, atMs }) => (plan === undefined ? [] : [{ name: plan, by, atMs }])),
  ];
  const once = plans.filter(({ name }, index) => plans.findIndex((other) => other.name === name) === index);
  return { plans: once, pods, hasRecords: records.length > 0 };
}
