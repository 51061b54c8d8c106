/** Makes docs/reference/site-file.md from the schema of the site file. */
import { z } from "zod";
import { siteSchema } from "../../src/site/schema.ts";

type Schema = {
  readonly type?: string;
  readonly description?: string;
  readonly const?: unknown;
  readonly enum?: readonly string[];
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly prefixItems?: readonly Schema[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | boolean;
};

const HEAD = `# Keys of the site file

[The site file](../operate/site.md) explains the common cases. This page is generated from \`packages/cluster/src/site/schema.ts\`.
For an editor, the same is in [site.schema.json](../../packages/cluster/site.schema.json).

Paths are absolute. A command is a list of arguments, such as \`[systemctl, start, my-nb]\`. If a path or a command is left out, the
[profile](../operate/site.md#platforms) gives it.
`;

function typeOf(schema: Schema): string {
  if (schema.anyOf !== undefined) return schema.anyOf.map(typeOf).join(" or ");
  if (schema.const !== undefined) return `\`${String(schema.const)}\``;
  if (schema.enum !== undefined) return schema.enum.map((name) => `\`${name}\``).join(", ");
  if (schema.prefixItems !== undefined) return "command";
  if (schema.items !== undefined) return `list (${typeOf(schema.items)})`;
  if (typeof schema.additionalProperties === "object") return `map (${typeOf(schema.additionalProperties)})`;
  return schema.type === "string" ? "text" : (schema.type ?? "any");
}

/** Returns the object with fixed keys that a value holds, and the path to it. */
function objectIn(schema: Schema, path: string): [path: string, Schema] | undefined {
  if (schema.properties !== undefined) return [path, schema];
  if (schema.items !== undefined) return objectIn(schema.items, `${path}[]`);
  if (typeof schema.additionalProperties === "object") return objectIn(schema.additionalProperties, `${path}.NAME`);
  return schema.anyOf?.map((each) => objectIn(each, path)).find((found) => found !== undefined);
}

/** A member's server takes all keys of the top-level `nb` and `sb`, so its table lists only the additional ones. */
const MEMBER_SERVER = /^members\[\]\.[ns]b$/;
const INHERITS = "A member can also override every key of [the top-level `nb` and `sb`](#nb-sb).\n\n";

/** Returns the page. Objects with the same keys share a table. */
export function siteFilePage(): string {
  const site = z.toJSONSchema(siteSchema, { io: "input", unrepresentable: "any" }) as Schema;
  const serverKeys = Object.keys(site.properties?.["nb"]?.properties ?? {});
  const tables = new Map<string, string[]>();
  const visit = (path: string, { properties = {}, required = [] }: Schema): void => {
    const inherits = MEMBER_SERVER.test(path);
    const own = Object.entries(properties).filter(([key]) => !(inherits && serverKeys.includes(key)));
    const entries = own.map(([key, value]) => ({
      key,
      value,
      whole: path === "" ? key : `${path}.${key}`,
    }));
    const rows = entries.map(({ key, value, whole }) => {
      if (value.description === undefined) throw new Error(`the key ${whole} needs a describe() in schema.ts`);
      return `| \`${key}\`${required.includes(key) ? " (required)" : ""} | ${typeOf(value)} | ${value.description} |\n`;
    });
    const table = `${inherits ? INHERITS : ""}| key | type | meaning |\n|---|---|---|\n${rows.join("")}`;
    tables.set(table, [...(tables.get(table) ?? []), path === "" ? "Top level" : `\`${path}\``]);
    for (const { value, whole } of entries) {
      const inner = objectIn(value, whole);
      if (inner !== undefined) visit(...inner);
    }
  };
  visit("", site);
  return HEAD + [...tables].map(([table, paths]) => `\n## ${paths.join(", ")}\n\n${table}`).join("");
}
