/** Reads what `@ovnha/dbfile` reports about a database file. Fields that are absent are not judged. */
import type { FileEvidence, FileFacts } from "./types.ts";

function pick<T>(file: FileEvidence, names: readonly string[], isRight: (value: unknown) => value is T): T | undefined {
  for (const name of names) {
    const value = name
      .split(".")
      .reduce<unknown>(
        (at, part) => (typeof at === "object" && at !== null ? (at as Record<string, unknown>)[part] : undefined),
        file,
      );
    if (isRight(value)) return value;
  }
  return undefined;
}

const isNumber = (value: unknown): value is number => typeof value === "number";
const isText = (value: unknown): value is string => typeof value === "string" && value !== "";
const isFlag = (value: unknown): value is boolean => typeof value === "boolean";
const isRecord = (value: unknown): value is Record<string, string> =>
  typeof value === "object" &&
  value !== null &&
  !Array.isArray(value) &&
  Object.values(value).every((one) => typeof one === "string");
const isPresent = (value: unknown): value is object | string =>
  (typeof value === "object" && value !== null) || isText(value);

/** Returns the facts about a file from the result of `inspect` of `@ovnha/dbfile`. It also accepts the names of `ovsdb-tool`. */
export function fileFacts(file: FileEvidence): FileFacts {
  const damage = pick(file, ["damage", "damages.0", "violations.0"], isPresent);
  const format = pick(file, ["format"], isText);
  const hasLeft = pick(file, ["hasLeft", "left", "isLeft"], isFlag);
  const isMember = pick(file, ["isMember"], isFlag);
  // A server that left or is missing from its own list has another finding.
  const refusal = hasLeft === true || isMember === false ? undefined : pick(file, ["refusal"], isText);
  const isCut = typeof damage === "object" && (damage as { kind?: unknown }).kind === "length";
  const facts = {
    path: file.path,
    serverId: pick(file, ["serverId", "sid", "server_id"], isText),
    clusterId: pick(file, ["clusterId", "cid", "cluster_id"], isText),
    address: pick(file, ["localAddress", "local_address", "address"], isText),
    term: pick(file, ["term", "lastTerm"], isNumber),
    lastTerm: pick(file, ["lastTerm", "log.lastTerm"], isNumber),
    lastIndex: pick(file, ["lastIndex", "log.last"], isNumber) ?? minusOne(pick(file, ["logEnd", "log.end"], isNumber)),
    commitIndex: pick(file, ["commitIndex", "commit_index"], isNumber),
    servers: pick(file, ["servers", "members"], isRecord),
    hasLeft,
    hasJoined: format === "joining" ? false : pick(file, ["hasJoined", "joined"], isFlag),
    damage: refusal ?? (damage === undefined ? undefined : typeof damage === "string" ? damage : describe(damage)),
    isTorn: refusal === undefined && isCut ? true : pick(file, ["isTorn", "torn"], isFlag),
  };
  return Object.fromEntries(Object.entries(facts).filter(([, value]) => value !== undefined)) as FileFacts;
}

function minusOne(value: number | undefined): number | undefined {
  return value === undefined ? undefined : value - 1;
}

function describe(damage: object): string {
  const { message, kind, offset } = damage as { message?: unknown; kind?: unknown; offset?: unknown };
  if (typeof message === "string") return message;
  return (
    [kind, offset === undefined ? undefined : `at offset ${String(offset)}`].filter(Boolean).join(" ") || "damaged"
  );
}
