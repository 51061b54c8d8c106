/** How the units get the keys of the off-site copy. systemd reads them from a file, so no plan or unit contains them. */

export const KEY_FILE = "/etc/ovnha/offsite.env";

export type Offsite = {
  readonly address: string;
  readonly keysModifiedMs: number;
  /** Where the periodic backup records the result of its last upload. */
  readonly statusFile: string;
};

/** The assignments that mean the same to systemd and to a shell. */
const ASSIGNMENT = /^([A-Za-z_]\w*)=(?:'([^']*)'|"([^"\\$`]*)"|([^\s'"\\$`;&|<>()]*))$/;

/**
 * Returns the lines for a unit that uses the bucket. The comment changes with the address and the keys, which makes `protect`
 * restart the unit. The dash lets the keeper and the local backups start even if the file is lost.
 */
export function offsiteLines({ address, keysModifiedMs }: Offsite): string {
  return `# Off-site copy: ${address} (keys of ${new Date(keysModifiedMs).toISOString()})\nEnvironmentFile=-${KEY_FILE}\n`;
}

/**
 * Returns the variables of the key file.
 * @throws SyntaxError with the number of an invalid line, but never its text, which may contain a key.
 */
export function parseKeyFile(text: string): Record<string, string> {
  const variables: Record<string, string> = {};
  for (const [index, line] of text.split("\n").entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const [, name, singleQuoted, doubleQuoted, plain = ""] = ASSIGNMENT.exec(line.trim()) ?? [];
    if (name === undefined)
      throw new SyntaxError(
        `line ${index + 1} must have the form NAME=value. Omit "export", and put a value with special characters in single quotes`,
      );
    variables[name] = singleQuoted ?? doubleQuoted ?? plain;
  }
  return variables;
}
