/** A Northbound in the shape of Kube-OVN's: a few huge rows, each of which changes once for every pod. */
import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { SCHEMAS } from "@ovnha/testkit";
import { recordOf, uuid } from "./northbound.ts";

const [SWITCH, GROUP, ADDRESSES, BALANCER] = [uuid(3, 0), uuid(5, 0), uuid(1, 0), uuid(6, 0)];

const portOf = (pod: number): [string, string] => ["uuid", uuid(2, pod)];
const addressOf = (pod: number): string => `10.${16 + (pod >> 16)}.${(pod >> 8) & 255}.${pod & 255}`;
const serviceOf = (pod: number): [string, string] => [`10.96.${pod >> 8}.${pod & 255}:80`, `${addressOf(pod)}:8080`];
const portRow = (pod: number): object => ({ name: `pod-${pod}`, addresses: `0a:00:00:00:00:01 ${addressOf(pod)}` });

/** Of three changes, two add a pod, and one removes the oldest. Each pod has a service. */
function podChange(pods: number, number: number): { readonly pod: number; readonly isAdded: boolean } {
  const removed = Math.floor(number / 3);
  return number % 3 === 2 ? { pod: removed, isAdded: false } : { pod: pods + number - removed, isAdded: true };
}

/** Writes a standalone file with a snapshot of `pods` pods, and then a log of `changes` differences, a second apart. */
export async function makePodNetwork(path: string, pods: number, changes: number): Promise<void> {
  const all = Array.from({ length: pods }, (_, pod) => pod);
  const ports = ["set", all.map(portOf)];
  const snapshot = {
    NB_Global: { [uuid(7, 0)]: {} },
    Logical_Switch_Port: Object.fromEntries(all.map((pod) => [uuid(2, pod), portRow(pod)])),
    Logical_Switch: { [SWITCH]: { name: "switch-0", ports, load_balancer: ["uuid", BALANCER] } },
    Port_Group: { [GROUP]: { name: "all", ports } },
    Address_Set: { [ADDRESSES]: { name: "all", addresses: ["set", all.map(addressOf)] } },
    Load_Balancer: { [BALANCER]: { name: "services", vips: ["map", all.map(serviceOf)] } },
  };
  const log = Array.from({ length: changes }, (_, number) => {
    const { pod, isAdded } = podChange(pods, number);
    return {
      Logical_Switch_Port: { [uuid(2, pod)]: isAdded ? portRow(pod) : null },
      Logical_Switch: { [SWITCH]: { ports: portOf(pod) } },
      Port_Group: { [GROUP]: { ports: portOf(pod) } },
      Address_Set: { [ADDRESSES]: { addresses: addressOf(pod) } },
      Load_Balancer: { [BALANCER]: { vips: ["map", [serviceOf(pod)]] } },
    };
  });
  const firstMs = Date.now() - 1_000 * (changes + 1);
  const transactions = [snapshot, ...log].map((tables, at) => ({
    ...tables,
    _date: firstMs + 1_000 * at,
    _is_diff: true,
  }));
  const records = [JSON.parse(readFileSync(SCHEMAS.northbound, "utf8")), ...transactions];
  await writeFile(path, Buffer.concat(records.flatMap((record) => recordOf("JSON", [JSON.stringify(record)]))));
}

/** The first pods of a client stay. It removes each later one at once, so that every round has the same size. */
export const LASTING_PODS = 100;

/** Returns the operations of a client that adds a pod to such a database, or removes the one before. `group` is a UUID that marks its port. */
export function podOperations(group: string, number: number): object[] {
  const isAdded = number < LASTING_PODS || number % 2 === 0;
  const pod = isAdded ? number : number - 1;
  const id = pod.toString(16).padStart(8, "0") + group.slice(8);
  const [verb, port, address] = [isAdded ? "insert" : "delete", ["uuid", id], `${group}-${pod}`];
  const mutate = (table: string, row: string, column: string, value: unknown): object => ({
    op: "mutate",
    table,
    where: [["_uuid", "==", ["uuid", row]]],
    mutations: [[column, verb, value]],
  });
  return [
    ...(isAdded ? [{ op: "insert", table: "Logical_Switch_Port", uuid: id, row: { name: address, type: group } }] : []),
    mutate("Logical_Switch", SWITCH, "ports", port),
    mutate("Port_Group", GROUP, "ports", port),
    mutate("Address_Set", ADDRESSES, "addresses", address),
    mutate("Load_Balancer", BALANCER, "vips", ["map", [[address, address]]]),
  ];
}
