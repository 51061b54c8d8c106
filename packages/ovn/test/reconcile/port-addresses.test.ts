/** The index of a switch's ports by address, against reading every port. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Northbound } from "../../src/index.ts";
import { Inventory, type RowUpdate, type Stored } from "../../src/reconcile/inventory.ts";

const SWITCHES = ["left", "right"];
const PORTS = ["a", "b", "c", "d"];
/** In the spelling of `macOfPortAddress`. */
const MACS = ["2:0:0:0:0:1", "2:0:0:0:0:2"];
const IPS = ["192.0.2.1", "192.0.2.2"];

const address = fc.tuple(fc.constantFrom(...MACS), fc.constantFrom(...IPS)).map((words) => words.join(" "));
/** A port exists as long as a switch has it. */
const port = fc.record({ switches: fc.subarray(SWITCHES), addresses: fc.uniqueArray(address, { maxLength: 2 }) });
const step = fc.record({
  ports: fc.dictionary(fc.constantFrom(...PORTS), port),
  areSwitchesFirst: fc.boolean(),
  asked: fc.subarray(SWITCHES),
});
type Port = typeof port extends fc.Arbitrary<infer T> ? T : never;

test("a switch finds its ports by address after any changes", () =>
  fc.assert(
    fc.property(fc.array(step, { maxLength: 8 }), (steps) => {
      const inventory = new Inventory(Northbound.parsed);
      const ports = new Map<string, Port>();
      const portsIn = (name: string): [string, Port][] =>
        [...ports].filter(([, { switches }]) => switches.includes(name));
      for (const { ports: changed, areSwitchesFirst, asked } of steps) {
        const portUpdates = Object.entries(changed).map(([uuid, next]): RowUpdate => {
          ports.set(uuid, next);
          const row = next.switches.length === 0 ? undefined : { name: uuid, addresses: new Set(next.addresses) };
          return { table: "Logical_Switch_Port", uuid, row };
        });
        const switchUpdates = SWITCHES.map((uuid): RowUpdate => {
          const row = { name: uuid, ports: new Set(portsIn(uuid).map(([member]) => member)) };
          return { table: "Logical_Switch", uuid, row };
        });
        inventory.update(areSwitchesFirst ? [...switchUpdates, ...portUpdates] : [...portUpdates, ...switchUpdates]);
        for (const name of asked) {
          for (const wanted of [...MACS, ...IPS]) {
            const found = inventory.portsWith(inventory.get(name) as Stored, wanted);
            const expected = portsIn(name).filter(([, { addresses }]) =>
              addresses.some((text) => text.includes(wanted)),
            );
            expect(Array.from(found, ({ uuid }) => uuid).sort()).toEqual(expected.map(([uuid]) => uuid).sort());
          }
        }
      }
    }),
  ));
