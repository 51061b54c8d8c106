/**
 * What `ovs-appctl` prints in place of a status. These messages are not findings: a paste does not show which member
 * printed them, and a wrong command causes the same ones.
 */

const MEANINGS: readonly (readonly [RegExp, string])[] = [
  [
    /(?<=^|[:>\]-] ?|^ |\d | F )unknown cluster(?= ?$)/,
    "The server has no clustered database with this name. Check that the database name matches the control socket. If it does, check the server's log: the server has left the cluster, or its storage has failed.",
  ],
  [
    /"cluster\/status" is not a valid command/,
    "This process has no clustered database. It is a standalone server, a relay or another daemon. Check the control socket that you passed with -t.",
  ],
  [
    /"cluster\/status" command (?:requires|takes) at \w+ \d arguments?/,
    "Pass exactly one database name to cluster/status, such as OVN_Northbound.",
  ],
  [/cannot (?:connect to|read pidfile) "[^"]{1,300}" \(Permission denied\)/, "Run the command as root."],
  [
    /cannot (?:connect to|read pidfile) "[^"]{1,300}" \((?:No such file or directory|No such process)\)/,
    "The server is not running, or its control socket has a different path. Look for the socket in /var/run/ovn and /var/run/openvswitch, inside the container if there is one.",
  ],
  [
    /cannot connect to "[^"]{1,300}" \(Connection refused\)/,
    "The socket exists, but no server is listening on it. The server probably crashed or was killed. Check the end of its log.",
  ],
  [
    /cannot connect to "[^"]{1,300}" \((?:Protocol error|Resource temporarily unavailable)\)|Alarm clock(?= ?$)/,
    "The server did not respond in time, because it is busy or frozen. Try again, and check its log.",
  ],
  [
    /ov[sn]-appctl(?:: (?:command )?not found|": executable file not found)/,
    "The appctl tool is not installed where you ran the command. Run it on the database host or in the database container.",
  ],
  [
    /(?<=^|[ >:-])status: (?:ovsdb|I\/O|syntax) error.{0,200}/,
    "A server reports that its storage has failed. Paste its cluster/status output and its log too.",
  ],
];

/** Returns the error message in a line and what it means, or undefined. */
export function meaningOf(line: string): { readonly text: string; readonly meaning: string } | undefined {
  for (const [pattern, meaning] of MEANINGS) {
    const text = pattern.exec(line)?.[0];
    if (text !== undefined) return { text, meaning };
  }
  return undefined;
}
