/** Values of clients, read as strictly as ovsdb-server reads them (RFC 7047 §5.1). */
import {
  type Atom,
  type BaseType,
  canonicalInteger,
  type ColumnType,
  Datum,
  isId,
  isUuid,
  type Json,
} from "@ovnha/client/core";
import { OperationError, syntaxError } from "../error.ts";
import { checkAtom } from "./constraints.ts";

/** The uuids behind the `named-uuid`s of one transaction. */
export interface Symbols {
  readonly uuids: Map<string, { uuid: string; isCreated: boolean }>;
  /** Makes a random uuid. */
  readonly newUuid: () => string;
}

/** The uuid of a name; a name that no insert defines gets a random one, which refers to nothing. */
export function symbolOf(symbols: Symbols, name: string): { uuid: string; isCreated: boolean } {
  let symbol = symbols.uuids.get(name);
  if (symbol === undefined) {
    symbol = { uuid: symbols.newUuid(), isCreated: false };
    symbols.uuids.set(name, symbol);
  }
  return symbol;
}

function isTagged(json: Json, tag: string): json is readonly [string, Json] {
  return Array.isArray(json) && json.length === 2 && json[0] === tag;
}

function parseUuid(json: Json, symbols: Symbols | undefined): string {
  if (isTagged(json, "uuid") && typeof json[1] === "string") {
    if (!isUuid(json[1])) throw syntaxError(json, `"${json[1]}" is not a valid UUID`);
    return json[1].toLowerCase();
  }
  if (symbols !== undefined && isTagged(json, "named-uuid") && typeof json[1] === "string") {
    if (!isId(json[1])) throw syntaxError(json, "named-uuid string is not a valid <id>");
    return symbolOf(symbols, json[1]).uuid;
  }
  throw syntaxError(json, 'expected ["uuid", <string>]');
}

const INT64_MIN = -(2n ** 63n);
const INT64_MAX = 2n ** 63n - 1n;

/** A JSON number that ovsdb-server takes for an integer: a whole one that fits into 64 bits. */
export function isInteger(json: Json | undefined): json is number | bigint {
  if (typeof json === "bigint") return json >= INT64_MIN && json <= INT64_MAX;
  return typeof json === "number" && Number.isInteger(json) && json >= -(2 ** 63) && json < 2 ** 63;
}

const UNREADABLE = /[\0\p{Surrogate}]/u;

/** A string that ovsdb-server can read. One with a NUL or half a surrogate pair would end every client that monitors its row. */
export function isString(json: Json): json is string {
  return typeof json === "string" && !UNREADABLE.test(json);
}

function parseAtomUnchecked(json: Json, { type }: BaseType, symbols: Symbols | undefined): Atom {
  switch (type) {
    case "integer":
      if (isInteger(json)) return canonicalInteger(json);
      break;
    case "real":
      if (Number.isFinite(json)) return (json as number) + 0;
      if (typeof json === "bigint") return Number(json);
      break;
    case "boolean":
      if (typeof json === "boolean") return json;
      break;
    case "string":
      if (isString(json)) return json;
      break;
    case "uuid":
      return parseUuid(json, symbols);
    default:
      return type satisfies never;
  }
  throw syntaxError(json, `expected ${type}`);
}

function parseAtom(json: Json, base: BaseType, symbols: Symbols | undefined): Atom {
  const atom = parseAtomUnchecked(json, base, symbols);
  checkAtom(atom, base);
  return atom;
}

const UINT32_MAX = 2 ** 32 - 1;

/** @throws OperationError with the tag "syntax error" or "constraint violation". */
export function parseDatum(json: Json, type: ColumnType, symbols?: Symbols): Datum {
  const { key, value, min, max } = type;
  const kind = value === undefined ? "set" : "map";
  if (value === undefined && !(Array.isArray(json) && json[0] === "set"))
    return new Datum([parseAtom(json, key, symbols)], undefined);
  if (!isTagged(json, kind) || !Array.isArray(json[1])) throw syntaxError(json, `expected ["${kind}", <array>]`);
  const elements = json[1] as readonly Json[];
  if (elements.length < min || elements.length > max) {
    const wanted =
      min === 1 && max === 1
        ? `exactly one member but ${elements.length}`
        : `${min} to ${Math.min(max, UINT32_MAX)} members but ${elements.length}`;
    throw syntaxError(json, `${kind} must have ${wanted} are present`);
  }
  // Arrays that grow would keep room for 16 more elements in every row.
  const keys = new Array<Atom>(elements.length);
  const values = new Array<Atom>(value === undefined ? 0 : elements.length);
  for (let at = 0; at < elements.length; at++) {
    const element = elements[at] as Json;
    if (value === undefined) {
      keys[at] = parseAtom(element, key, symbols);
      continue;
    }
    if (!Array.isArray(element) || element.length !== 2) throw syntaxError(element, "expected 2-element array");
    keys[at] = parseAtom(element[0] as Json, key, symbols);
    values[at] = parseAtom(element[1] as Json, value, symbols);
  }
  const datum = Datum.sorted(keys, value === undefined ? undefined : values);
  if (datum !== undefined) return datum;
  throw new OperationError(
    "ovsdb error",
    value === undefined ? "set contains duplicate" : "map contains duplicate key",
  );
}
