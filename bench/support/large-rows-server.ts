/** A Northbound server of Kube-OVN's shape: one switch, port group, address set and load balancer, each with a member for every pod. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { atExit, type OvsdbServer, removeFolder, SCHEMAS, startStandalone, temporaryFolder } from "@ovnha/testkit";
import { recordOf, uuid } from "./northbound.ts";

/** The switch, the port group, the address set and the load balancer all have this name. */
export const NAME = "pods";

export const portOf = (pod: number): string => uuid(1, pod);
export const macOf = (pod: number): string =>
  `0a:00:00:00:${[pod >> 8, pod & 255].map((byte) => byte.toString(16).padStart(2, "0")).join(":")}`;
export const ipOf = (pod: number): string => `10.16.${pod >> 8}.${pod & 255}`;

export function startLargeRowsServer(pods: number): Promise<OvsdbServer> {
  const each = <T>(make: (pod: number) => T): T[] => Array.from({ length: pods }, (_, pod) => make(pod));
  const port = (pod: number): object => ({
    name: `pod${pod}`,
    addresses: `${macOf(pod)} ${ipOf(pod)}`,
    external_ids: [
      "map",
      [
        ["pod", `default/pod${pod}`],
        ["vendor", "kube-ovn"],
      ],
    ],
  });
  const ports = ["set", each((pod) => ["uuid", portOf(pod)])];
  const vips = ["map", each((pod) => [`${ipOf(pod)}:80`, `${ipOf(pod)}:8080`])];
  const tables = {
    NB_Global: { [uuid(0, 0)]: {} },
    Logical_Switch_Port: Object.fromEntries(each((pod) => [portOf(pod), port(pod)])),
    Logical_Switch: { [uuid(2, 0)]: { name: NAME, ports } },
    Port_Group: { [uuid(3, 0)]: { name: NAME, ports } },
    Address_Set: { [uuid(4, 0)]: { name: NAME, addresses: ["set", each(ipOf)] } },
    Load_Balancer: { [uuid(5, 0)]: { name: NAME, vips } },
  };
  const folder = temporaryFolder();
  atExit(() => removeFolder(folder));
  const file = join(folder, "northbound.db");
  const records = [JSON.parse(readFileSync(SCHEMAS.northbound, "utf8")), tables];
  writeFileSync(file, Buffer.concat(records.flatMap((record) => recordOf("JSON", [JSON.stringify(record)]))));
  return startStandalone({ databaseFiles: [file] });
}
