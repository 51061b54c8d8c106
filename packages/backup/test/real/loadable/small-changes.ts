/** Valid files with one small change: a value is replaced, or a member or record is removed, added, renamed or repeated. */
import * as fc from "fast-check";
import { fileBytes, type Format, id, type Tree, validRecords, Verbatim } from "./valid-files.ts";

export type ChangedFile = { readonly change: string; readonly text: string };

/** A member of an object, or an element of an array. */
type Place = { readonly parent: Tree[] | { [name: string]: Tree }; readonly key: string; readonly path: string };

/** No value is a Raft address, so a server never connects to anything. */
const VALUES: readonly string[] = [
  ...["null", "true", "false", "0", "1", "-1", "3", "5000", "1.5", "2.0", "1e3", "1700000000000.25"],
  ...["9223372036854775807", "9223372036854775808", "1e30"],
  ...['""', '"a"', '"b"', '"long"', '"_Net"', '"\\u0000"', '"\\ud800"', '"\\udc00"', '"integer"', '"Port"', '"weak"'],
  ...["[]", "{}", '["set",[]]', '["set",[1,1]]', '["set",[1,2,3]]', '["map",[]]', '["map",[["k","v"],["k","w"]]]'],
  ...[2, 4, 9].flatMap((digit) => [`"${id(digit)}"`, `["uuid","${id(digit)}"]`]),
];

const NAMES: readonly string[] = [
  ...["_date", "_comment", "_is_diff", "_other", "_uuid", "_version", "other", "Port", "name", "tag", "ports"],
  ...["ephemeral", "mutable", "isRoot", "maxRows", "comment", "note", "election_timer"],
  ...[id(2), id(2).toUpperCase(), id(9)],
];

/** The parts of a file are picked first, because the schema alone has most of the places. */
const PARTS: readonly ((path: string) => boolean)[] = [
  (path) => /\/_[a-z_]+$/.test(path),
  (path) => !path.includes("/tables") && /\/(Global|Switch|Port)/.test(path),
  (path) => path.includes("/tables") || /\/(name|version|cksum)$/.test(path),
  (path) => path.split("/").length <= 3,
];

/** The server's socket stays where the test expects it, and the pair `[schema, transaction]` keeps its form. */
const UNCHANGED = /\/(local_address|(prev_)?data(\/[01])?)$/;

function placesIn(tree: Tree, path: string): Place[] {
  if (typeof tree !== "object" || tree === null || tree instanceof Verbatim) return [];
  return Object.entries(tree).flatMap(([key, value]) => [
    { parent: tree, key, path: `${path}/${key}` },
    ...placesIn(value, `${path}/${key}`),
  ]);
}

type Kind = "replace" | "remove" | "add" | "rename";

/** Changes the tree, and returns a description of the change. */
function change({ parent, key, path }: Place, kind: Kind, name: string, text: string): string {
  const value = new Verbatim(text);
  if (Array.isArray(parent)) {
    const at = Number(key);
    if (kind === "replace") parent[at] = value;
    else if (kind === "remove") parent.splice(at, 1);
    else parent.splice(at, 0, parent[at] as Tree);
    return kind === "replace" ? `replace ${path} with ${text}` : `${kind === "remove" ? kind : "repeat"} ${path}`;
  }
  const old = parent[key] as Tree;
  if (kind === "remove" || kind === "rename") delete parent[key];
  if (kind === "replace") parent[key] = value;
  if (kind === "add") parent[name] = value;
  if (kind === "rename") parent[name] = old;
  const details = { replace: ` with ${text}`, remove: "", add: `'s sibling ${name}: ${text}`, rename: ` to ${name}` };
  return `${kind} ${path}${details[kind]}`;
}

export const changedFiles: fc.Arbitrary<ChangedFile> = fc
  .record({
    format: fc.constantFrom<Format>("standalone", "clustered"),
    transactions: fc.constantFrom(1, 3),
    part: fc.constantFrom(...PARTS),
    position: fc.noBias(fc.nat()),
    kind: fc.constantFrom<Kind>("replace", "remove", "add", "rename"),
    name: fc.noBias(fc.constantFrom(...NAMES)),
    value: fc.noBias(fc.constantFrom(...VALUES)),
  })
  .map(({ format, transactions, part, position, kind, name, value }) => {
    const records = validRecords(format, transactions);
    const places = placesIn(records, "").filter(({ path }) => part(path) && !UNCHANGED.test(path));
    const what = change(places[position % places.length] as Place, kind, name, value);
    return { change: `${format} with ${transactions}: ${what}`, text: fileBytes(format, records).toString() };
  });
