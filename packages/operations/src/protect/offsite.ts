/** How the units get the keys of the off-site copy. They are read from a file, so no plan or unit contains them. */
import { KEY_FILE, KEY_FILE_VARIABLE } from "@ovnha/backup/internal";

export type Offsite = {
  readonly address: string;
  readonly keysModifiedMs: number;
  /** Where the periodic backup records the result of its last upload. */
  readonly statusFile: string;
  /** Whether systemd would misread the key file, and might log a line with a key. */
  readonly needsDecoding?: boolean;
  /** The names of the proxy variables in the key file. */
  readonly proxyVariables?: readonly string[];
};

/** Returns the comment that identifies a unit's bucket and keys. When it changes, `protect` restarts the unit. */
export function offsiteComment({ address, keysModifiedMs }: Offsite): string {
  return `# Off-site copy: ${address} (keys of ${new Date(keysModifiedMs).toISOString()})\n`;
}

/**
 * Returns the lines for a unit that uses the bucket. ovnha reads the key file itself. If systemd can, it loads the file too, for
 * variables such as NODE_EXTRA_CA_CERTS, but without the proxy, which kubectl would inherit. The dash lets the keeper and the
 * local backups start even if the file is lost.
 */
export function offsiteLines(offsite: Offsite): string {
  const { needsDecoding = false, proxyVariables = [] } = offsite;
  const named = `${offsiteComment(offsite)}Environment=${KEY_FILE_VARIABLE}=${KEY_FILE}\n`;
  if (needsDecoding) return named;
  const withoutProxy = proxyVariables.map((name) => `UnsetEnvironment=${name}\n`).join("");
  return `${named}EnvironmentFile=-${KEY_FILE}\n${withoutProxy}`;
}
