/** Faults for {@link serveFaults}: every wrong value in every message, and faults of all kinds at random. */
import * as fc from "fast-check";
import { correctMessage, type Fault, type FaultEffect, FAULTY_METHODS } from "./faulty-server.ts";
import type { RawJson } from "./raw-client.ts";

const NUMBERS = ["1e999", "-0", "9223372036854775808", `0.${"1".repeat(20_000)}`, `1${"0".repeat(20_000)}`];

/** Texts that are not messages, or messages that answer no request. */
const TEXTS = [
  "",
  "}{",
  '"',
  "[",
  " ".repeat(1_000),
  "HTTP/1.1 400 Bad Request\r\n\r\n",
  '{"a":'.repeat(2_000),
  `{"id":1,"result":${"[".repeat(1_500)}`,
  `{"id":null,"method":"x","params":[${"{},".repeat(5_000)}{}]}`,
  ...NUMBERS.map((number) => `{"id":null,"method":"x","params":[${number}]}`),
  '{"id":424242,"result":{},"error":null}',
  '{"id":"echo","method":"echo","params":[]}',
  '{"id":null,"method":"monitor_canceled","params":[["ovnha","_Server"]]}',
  '{"id":null,"method":"monitor_canceled","params":[["ovnha",1,1]]}',
  '{"id":null,"method":"update3","params":[["ovnha",1,1],"x",{"T":{"x":{"modify":{"name":7}}}}]}',
  '{"id":null,"method":"update2","params":[["ovnha","_Server"],{"Database":{"x":{"insert":{"schema":"{"}}}}]}',
  '{"id":null,"method":"stolen","params":["job"]}{"id":null,"method":"locked","params":["job"]}',
  '{"__proto__":{"id":1},"id":null,"method":"__proto__","params":[]}',
];

/** `undefined` removes the value from the message. */
const VALUES: readonly (RawJson | undefined)[] = [
  undefined,
  null,
  true,
  "",
  "{",
  -1,
  2 ** 53 - 1,
  1e300,
  [],
  {},
  ["set", []],
  ["set", [1, "a"]],
  ["map", [["a"]]],
  ["uuid", "x"],
  ["uuid", { toString: 1 }],
];

/** Paths to every value of a message. */
function pathsIn(json: RawJson): number[][] {
  if (typeof json !== "object" || json === null) return [[]];
  return [[], ...Object.values(json).flatMap((child, index) => pathsIn(child).map((path) => [index, ...path]))];
}

/** Every value of a message, replaced by a value of each wrong type, and by these. */
export function wrongValuesIn(about: string, message: RawJson, ...more: readonly RawJson[]): Fault[] {
  return pathsIn(message).flatMap((path) =>
    [...VALUES, ...more].map((value): Fault => ({ about, effect: { kind: "value", path, value } })),
  );
}

/** The wrong values of every message of the server. */
export const wrongValues: readonly Fault[] = FAULTY_METHODS.flatMap((about) =>
  wrongValuesIn(about, correctMessage(about)),
);

const effect: fc.Arbitrary<FaultEffect> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constantFrom("before" as const, "instead" as const),
      text: fc.constantFrom(...TEXTS),
      times: fc.constantFrom(1, 50),
    }),
  },
  { weight: 1, arbitrary: fc.constantFrom<FaultEffect>({ kind: "half" }, { kind: "mute" }, { kind: "close" }) },
);

/** One to three faults of any kind. */
export const anyFaults: fc.Arbitrary<readonly Fault[]> = fc.array(
  fc.oneof(fc.constantFrom(...wrongValues), fc.record({ about: fc.constantFrom(...FAULTY_METHODS), effect })),
  { minLength: 1, maxLength: 3 },
);
