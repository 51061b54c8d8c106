/**
 * Decodes the atoms of messages. This is a hot path, so there is one function for each base type and integer policy.
 */
import { decodeAtom } from "./atom.ts";
import { ValueSet } from "./collections.ts";
import { type Place, show } from "./atom-encoder.ts";
import { IntegerRangeError, ProtocolError } from "../error/index.ts";
import type { Json } from "../wire/json.ts";
import { shared } from "../wire/shared-strings.ts";
import type { AtomType, BaseType } from "../schema/schema.ts";
import type { AtomValue, IntegerPolicy } from "./value.ts";

/** @throws ProtocolError if the value is not of the type; IntegerRangeError by policy. */
export type AtomDecoder = (json: Json) => AtomValue;
/** Decodes the inside of `["set", […]]`. */
export type ElementsDecoder = (elements: readonly Json[]) => ReadonlySet<AtomValue>;

/** Returns the function that decodes the atoms of one base type. */
export function atomDecoder(place: Place, base: BaseType, policy: IntegerPolicy): AtomDecoder {
  switch (base.type) {
    case "integer":
      return integerDecoder(place, policy);
    case "real":
      return (json) => (typeof json === "number" ? json + 0 : strictly(place, "real", json));
    case "boolean":
      return (json) => (typeof json === "boolean" ? json : strictly(place, "boolean", json));
    case "string":
      return (json) => (typeof json === "string" ? shared(json) : strictly(place, "string", json));
    case "uuid":
      return (json) => {
        // The shape is enough here: the writer has checked the digits, and a wrong one only fails to match.
        if (Array.isArray(json) && json.length === 2 && json[0] === "uuid") {
          const text = json[1] as Json;
          if (typeof text === "string" && text.length === 36) return shared(text);
        }
        return strictly(place, "uuid", json);
      };
  }
}

/** Returns the function that decodes the elements of a set. */
export function elementsDecoder(decode: AtomDecoder): ElementsDecoder {
  return (elements) => {
    const set = new ValueSet<AtomValue>();
    for (let index = 0; index < elements.length; index++) set.put(decode(elements[index] as Json));
    return set;
  };
}

function integerDecoder(place: Place, policy: IntegerPolicy): AtomDecoder {
  if (policy === "bigint") {
    return (json) => (Number.isSafeInteger(json) ? BigInt(json as number) : BigInt(strictly(place, "integer", json)));
  }
  return (json) => {
    if (Number.isSafeInteger(json)) return (json as number) + 0;
    const integer = strictly(place, "integer", json);
    if (policy === "checked" && typeof integer === "bigint")
      throw new IntegerRangeError(place.table, place.column, integer);
    return integer;
  };
}

/** The slow path. It also builds the error message. */
function strictly(place: Place, type: AtomType, json: Json): AtomValue {
  const atom = decodeAtom(type, json);
  if (atom !== undefined) return atom;
  const text = JSON.stringify(json, (_name, value) => (typeof value === "bigint" ? value.toString() : value));
  throw new ProtocolError(`${place.table}.${place.column}: found ${show(text)} where ${type} was expected`, place);
}
