/** Parses the key file, which has the variables of the off-site copy, and combines it with the environment. */
import { BUCKET_PROXY, type Variables } from "./s3-settings.ts";

/** The key file of the units that `protect` installs. */
export const KEY_FILE = "/etc/ovnha/offsite.env";
export const KEY_FILE_VARIABLE = "OVNHA_S3_KEY_FILE";

/** The assignments that mean the same to systemd and to a shell. */
const ASSIGNMENT = /^([A-Za-z_]\w*)=(?:'([^']*)'|"([^"\\$`]*)"|([^\s'"\\$`;&|<>()]*))$/;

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

/** Returns whether other tools, such as kubectl, take their proxy settings from a variable. */
export function isProxyVariable(name: string): boolean {
  return /^(https?|no)_proxy$/i.test(name);
}

/** Returns whether variables have keys or an endpoint, and so already choose a store. */
export function choosesStore(env: Variables): boolean {
  const names = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3"];
  return names.some((name) => env[name]?.trim());
}

/** Returns a key file's variables, whose proxy takes precedence over the general one. */
function asBucketVariables(file: Variables): Variables {
  const entries = Object.entries(file).map(([name, value]) => [
    isProxyVariable(name) ? BUCKET_PROXY.prefix + name : name,
    value,
  ]);
  return Object.fromEntries(entries);
}

/** Adds a key file to an environment. Unless that has the same key, as a unit does, its AWS_* variables may be for another store. */
export function withKeyFile(env: Variables, file: Variables): Variables {
  const isSameStore = env["AWS_ACCESS_KEY_ID"] === file["AWS_ACCESS_KEY_ID"];
  const kept = Object.entries(env).filter(([name]) => isSameStore || !name.startsWith("AWS_"));
  return { ...Object.fromEntries(kept), ...asBucketVariables(file) };
}
