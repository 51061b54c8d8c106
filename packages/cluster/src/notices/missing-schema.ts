/** Recognizes a client's report that the database lacks a table or column, whichever OVSDB library the client uses. */
import { advised, ovnha } from "../advice/advice.ts";
import type { Line } from "../observe/log-lines.ts";
import type { Occurrence } from "./types.ts";

/** Python raises generic exceptions, so they count only with the name of an OVN table. */
const OVN_TABLE = String.raw`(?:ACL|BFD|NAT|FDB|QoS|Copp|Mirror|Chassis|(?:Logical|Chassis|Load|Port|Address|HA|MAC|Static|Gateway|DHCP|Sample|Sampling|Forwarding|Service|Meter|Mirror|Datapath|IGMP|Advertised|Learned|Network|[NS]B)_(?:MAC_)?[A-Z][a-z]\w{1,40})`;

const REPORTS: readonly RegExp[] = [
  // The C IDL. ovn-controller routinely reports the same about an older local Open_vSwitch database.
  /\bOVN_\w{1,30} database lacks \w{1,80} (?:table|column)/,
  // The server's reply, which any library may quote.
  /\b(?:No column \w{1,80} in table \w|No table named \w|no table named \w)|(?<=\w) is not a valid column name/,
  // python-ovs and ovsdbapp.
  /assert (?:table_name in schema\.tables|column_name in table\.columns)/,
  new RegExp(`KeyError: u?'${OVN_TABLE}'|AttributeError: (?:Row|${OVN_TABLE}) instance has no attribute`),
  // libovsdb.
  /model for table \w{1,80} that does not exist in schema|ovs tag \w{1,80}: Column does not exist in schema/,
  // @ovnha/ovsdb and @ovnha/ovn. A pasted log has no error codes, and may come from any released version.
  /: is not a (?:table of OVN_|column of this table|column that can be written)|: the server lacks this column/,
  /: is required, and the server's OVN_|: OVN [\d.]{4,8} has it, [\d.]{4,8} does not/,
];

/** A server logs the mistakes of any peer, so among the modules of Open vSwitch only those of a client count. */
const OTHER_MODULE = /^[^|]{0,40}\|\d{1,15}\|(?!ovsdb_(?:idl|cs)\b)/;
const CONTEXT = { before: 100, after: 200 };

/** Returns whether a line is a client's report of a missing table or column. */
export function reportsMissingSchema(text: string): boolean {
  return !OTHER_MODULE.test(text) && REPORTS.some((pattern) => pattern.test(text));
}

/** Returns the client's last report. A conversion disconnects all clients, so a later connection makes a report obsolete. */
export function missingSchemaIn(who: string, lines: readonly Line[]): (Occurrence & { remedy: string }) | undefined {
  const last = lines.findLast(
    ({ text }) => reportsMissingSchema(text) || /\|reconnect\|.{1,300}: connected$/.test(text),
  );
  if (last === undefined || !reportsMissingSchema(last.text)) return undefined;
  const message = last.text.replace(/^(?:[^|]{0,40}\|){4}/, "");
  const at = Math.max(...REPORTS.map((pattern) => message.search(pattern)));
  const quoted = message.slice(Math.max(0, at - CONTEXT.before), at + CONTEXT.after);
  return {
    text: `${who} expects a table or column that the database's schema lacks: "${quoted}".`,
    ...advised([
      "Compare the OVN version that the client needs with `ovsdb-client get-schema-version`.",
      {
        text: "Finish the upgrade on all members and then run {command}, or use a client version that matches the database.",
        command: ovnha("convert"),
      },
    ]),
  };
}
