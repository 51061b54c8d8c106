/** The database of a sandbox on a machine without OVN: switches, their ports, and what ovnha itself writes to. */
import type { Json } from "@ovnha/ovsdb/core";

const MANY = { min: 0, max: "unlimited" };
const text = { type: "string" };
const number = { type: "integer" };
const texts = { type: { key: "string", ...MANY } };
const pairs = { type: { key: "string", value: "string", ...MANY } };

/** Names and types are those of ovn-nb(5), so that a program that uses only these columns also works with OVN. */
export const SMALL_NORTHBOUND: Json = {
  name: "OVN_Northbound",
  version: "0.0.0",
  tables: {
    NB_Global: {
      isRoot: true,
      maxRows: 1,
      columns: { name: text, nb_cfg: number, sb_cfg: number, options: pairs, external_ids: pairs },
    },
    Logical_Switch: {
      isRoot: true,
      columns: {
        name: text,
        ports: { type: { key: { type: "uuid", refTable: "Logical_Switch_Port" }, ...MANY } },
        other_config: pairs,
        external_ids: pairs,
      },
    },
    Logical_Switch_Port: {
      indexes: [["name"]],
      columns: {
        name: text,
        type: text,
        addresses: texts,
        up: { type: { key: "boolean", min: 0, max: 1 } },
        external_ids: pairs,
      },
    },
    Address_Set: { isRoot: true, indexes: [["name"]], columns: { name: text, addresses: texts, external_ids: pairs } },
  },
};
