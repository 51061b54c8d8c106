/** What the start script of Kube-OVN needs beside a file that joins a cluster. */
import { type Command, type DatabaseKey, type DatabaseLayout, folderOf } from "../../site/profile.ts";
import { mainContainer } from "./own-pods.ts";
import type { Workloads } from "./workloads.ts";

/**
 * Arguments: the file that joins, the file of the listeners, and its two records.
 *
 * The script deletes a joining file whose birth is two minutes ago, so the file is replaced by a copy. And it does not make the file of
 * the listeners beside a joining file, although the server cannot start without it. At the next start it replaces ours.
 */
const PREPARE = `set -eC; umask 077; file=$1 listeners=$2; shift 2
new=\${file%/*}/.ovnha-new.\${file##*/}; rm -f -- "$new"
if [ "$(head -n 3 -- "$file" | wc -l)" -eq 2 ]; then cp -pP -- "$file" "$new"; sync; mv -f -- "$new" "$file"; fi
[ ! -e "$listeners" ] || exit 0
for record; do
  printf 'OVSDB JSON %s %s\\n%s\\n' $((\${#record} + 1)) "$(printf '%s\\n' "$record" | sha1sum | cut -c-40)" "$record"
done >"$new"
sync; mv -f -- "$new" "$listeners"`;

const TABLES = {
  Config: {
    isRoot: true,
    maxRows: 1,
    columns: { connections: { type: { key: { type: "uuid", refTable: "Connection" }, min: 0, max: "unlimited" } } },
  },
  Connection: { columns: { target: { type: "string" } } },
};

const CONFIG = "00000000-0000-4000-8000-000000000001";
const CONNECTION = "00000000-0000-4000-8000-000000000002";

/** Returns the command for the host of a member. `address`: its IP address, if it is known. */
export function beforeJoin(
  { central, tls }: Workloads,
  key: DatabaseKey,
  { file, clientPort }: Pick<DatabaseLayout, "file" | "clientPort">,
  address: string | undefined,
): Command {
  const { env = [] } = mainContainer(central);
  const isBound = env.some(({ name, value }) => name === "ENABLE_BIND_LOCAL_IP" && value === "true");
  const target = `${tls === undefined ? "ptcp" : "pssl"}:${clientPort}:[${(isBound && address) || "::"}]`;
  const schema = { name: "Local_Config", version: "1.0.0", tables: TABLES };
  const rows = {
    Config: { [CONFIG]: { connections: ["uuid", CONNECTION] } },
    Connection: { [CONNECTION]: { target } },
  };
  const listeners = `${folderOf(file)}/ovn${key}_local_config.db`;
  return ["sh", "-c", PREPARE, "ovnha", file, listeners, JSON.stringify(schema), JSON.stringify(rows)];
}
