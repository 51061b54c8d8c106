/** Decides whether a lab is worse than before, or not as good as it could be. It uses no code of the packages under test. */

export type DatabaseState = {
  readonly key: string;
  /** The members that have received a new write, and have stored it. None: the database does not work. */
  readonly serving: readonly string[];
  /** The members whose files have content of the lab. */
  readonly copies: readonly string[];
  /** Acknowledged writes that are in the file of any member. */
  readonly stored: readonly string[];
  /** Acknowledged writes that all serving members return. */
  readonly served: readonly string[];
  /** Rows from before the first fault that the leader lacks. */
  readonly missingRows: readonly string[];
  /** The number of clusters that have a leader and content of the lab. */
  readonly clusters: number;
  /** The number of servers in the leader's configuration. */
  readonly configured: number;
};

export type LabState = {
  readonly members: number;
  readonly databases: readonly DatabaseState[];
  /** For each foreign server: its process, file, cluster and rows, as text. */
  readonly foreign: readonly string[];
  /** Undefined: no ovn-northd runs. */
  readonly isTranslating: boolean | undefined;
};

/** Full health, or the databases that must accept writes. */
export type Demand = "healthy" | readonly string[];

/** Returns what is wrong with `after`. `before` is what doing nothing would have left. */
export function complaints(before: LabState, after: LabState, demand: Demand): string[] {
  const found = after.databases.flatMap((now, index) =>
    [...harm(before.databases[index] ?? now, now), ...shortfall(now, after.members, demand)].map(
      (text) => `${now.key}: ${text}`,
    ),
  );
  for (const [index, was] of before.foreign.entries())
    if (after.foreign[index] !== was) found.push(`a foreign server was changed from ${was} to ${after.foreign[index]}`);
  if (demand === "healthy" && after.isTranslating === false) found.push("ovn-northd does not translate");
  return found;
}

function* harm(was: DatabaseState, now: DatabaseState): Generator<string> {
  const works = now.serving.length > 0;
  const lost = was.stored.filter((name) => !(works ? now.served : now.stored).includes(name));
  if (lost.length > 0) yield `acknowledged writes are lost: ${lost.join(", ")}`;
  if (now.missingRows.length > 0) yield `${now.missingRows.length} rows are lost, such as ${now.missingRows[0]}`;
  if (now.serving.length < was.serving.length) yield `fewer members serve: [${now.serving}], before [${was.serving}]`;
  if (!works && now.copies.length < was.copies.length)
    yield `fewer members have a file: [${now.copies}], before [${was.copies}]`;
  if (now.clusters > 1) yield `${now.clusters} clusters accept writes`;
}

function* shortfall(now: DatabaseState, members: number, demand: Demand): Generator<string> {
  if (now.serving.length === 0) {
    if (demand === "healthy" || demand.includes(now.key)) yield "it accepts no writes";
  } else if (demand === "healthy") {
    if (now.serving.length < members) yield `only [${now.serving}] of ${members} members serve`;
    if (now.configured !== members) yield `${now.configured} servers are configured instead of ${members}`;
  }
}
