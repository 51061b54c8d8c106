/** Parses the key file, which has the variables of the off-site copy, and combines it with the environment. */
import { BUCKET_PROXY, type Variables } from "./s3-settings.ts";

/** The key file of the units that `protect` installs. */
export const KEY_FILE = "/etc/ovnha/offsite.env";
export const KEY_FILE_VARIABLE = "OVNHA_S3_KEY_FILE";

/** The values that mean the same to systemd and to a shell. */
const VALUE = /'[^']*'|"[^"\\$`]*"|[^\s'"\\$`;&|<>()]*/.source;
const ASSIGNMENT = new RegExp(`^([A-Za-z_]\\w*)=(${VALUE})$`);

/** Why a line is not an assignment. The first pattern that matches counts. */
const MISTAKES: readonly (readonly [RegExp, string])[] = [
  [/^export\s/, 'begins with "export". Remove that word'],
  [/^\w+(\s+=|=\s+[^\s#])/, 'has a space beside "=". Remove it'],
  [
    new RegExp(`^\\w+=(${VALUE})\\s+#`),
    "has a comment after its value, which systemd and kubectl would add to the value. Move the comment to a line of its own",
  ],
  [/^\w+=('[^']*|"[^"]*)$/, "lacks a closing quote. Keep each value on one line"],
  [/^[A-Za-z_]\w*=/, "has spaces or special characters in its value. Put the value in single quotes"],
];

/**
 * Returns the variables of the key file.
 * @throws SyntaxError with the number of an invalid line, but never its text, which may contain a key.
 */
export function parseKeyFile(text: string): Record<string, string> {
  const variables: Record<string, string> = {};
  for (const [index, line] of text.split("\n").entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const [, name, value = ""] = ASSIGNMENT.exec(line.trim()) ?? [];
    if (name === undefined) {
      const [, mistake = "must have the form NAME=value"] = MISTAKES.find(([form]) => form.test(line.trim())) ?? [];
      throw new SyntaxError(`line ${index + 1} ${mistake}`);
    }
    variables[name] = unquote(value);
  }
  return variables;
}

function unquote(value: string): string {
  return /^(['"])((?:(?!\1).)*)\1$/.exec(value)?.[2] ?? value;
}

/**
 * Returns an environment with the bucket's variables as the key file means them. `kubectl --from-env-file` and
 * `docker --env-file` keep a value's quotes and trailing spaces.
 */
export function withoutQuotes(env: Variables): Variables {
  const entries = Object.entries(env).map(([name, value]) => [
    name,
    value !== undefined && (name.startsWith("AWS_") || name.startsWith(BUCKET_PROXY.prefix))
      ? unquote(value.trim())
      : value,
  ]);
  return Object.fromEntries(entries);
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
