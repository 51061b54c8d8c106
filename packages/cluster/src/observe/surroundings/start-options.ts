/** Reads the options that systemd gives ovn-ctl from a file such as /etc/default/ovn-central. */

/** A value ends with its closing quote, or else with the first line that has no backslash at its end. */
const ASSIGNMENT = /^[ \t]*(OVN_CTL_OPTS|OVN_NORTHD_OPTS)=("[^"]*"|'[^']*'|(?:\\\n|.)*)/gm;
const NO_CONVERSION = /--(no-db-cluster-schema-upgrade|db-cluster-schema-upgrade=no)(?![\w-])/;

/**
 * Returns whether the options keep ovn-ctl from converting the schema. Only the last assignment of a variable reaches it, and
 * a word outside of an assignment never does. `lines`: those that are no comments.
 */
export function forbidsConversion(lines: readonly string[]): boolean {
  const values = new Map([...lines.join("\n").matchAll(ASSIGNMENT)].map(([, name, value = ""]) => [name, value]));
  return [...values.values()].some((value) => NO_CONVERSION.test(value));
}
