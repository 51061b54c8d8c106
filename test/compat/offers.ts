/** What a release offers, as lines of text. A later release may add lines, and may lose none. */
import { createProgram } from "../../packages/cli/src/program.ts";
import { EXIT } from "../../packages/cli/src/terminal/exit.ts";
import { JSON_VERSION } from "../../packages/cli/src/terminal/json.ts";
import { fakeTerminal } from "../../packages/cli/test/support/terminal.ts";
import { METRICS } from "../../packages/cluster/src/metrics/exposition.ts";
import { siteSchema } from "../../packages/cluster/src/site/schema.ts";
import { scenarioSchema } from "../../packages/simulator/src/scenario/file.ts";
import { type Exported, readExports } from "../repository/entries.ts";

type Command = Awaited<ReturnType<typeof createProgram>>;

type Schema = {
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
};

/** The offers of this checkout. */
export async function readOffers(): Promise<string[]> {
  const lines = [
    ...readExports().flatMap(exportOffers),
    ...commandOffers(await createProgram({ terminal: fakeTerminal() })),
    ...Object.entries(EXIT).map(([name, code]) => `exit code ${code}: ${name}`),
    `JSON version ${JSON_VERSION}`,
    ...metricOffers(METRICS),
    ...keyOffers(siteSchema.toJSONSchema({ io: "input", unrepresentable: "any" }) as Schema, "site"),
    ...keyOffers(scenarioSchema(), "scenario"),
  ];
  return [...new Set(lines)].sort();
}

export function findLost(released: readonly string[], today: readonly string[]): string[] {
  const kept = new Set(today);
  const needs = today.flatMap((line) => needsOf(line) ?? []);
  return released.filter((line) => {
    // Where any text is accepted, each of the former choices is.
    if (kept.has(line) || kept.has(line.replace(/ = ".*"$/, ": string"))) return false;
    const old = needsOf(line);
    return !needs.some(({ place, names }) => place === old?.place && names.every((name) => old.names.includes(name)));
  });
}

/** Reads a line about required keys or flags. To require fewer is no loss. */
function needsOf(line: string): { readonly place: string; readonly names: readonly string[] } | undefined {
  const [, place, names = ""] = /^(.*) needs only \{(.*)\}$/.exec(line) ?? [];
  return place === undefined ? undefined : { place, names: names.split(", ").filter((name) => name !== "") };
}

function exportOffers({ entry, name, isValue, isType }: Exported): string[] {
  return [...(isValue ? [`${entry} exports ${name}`] : []), ...(isType ? [`${entry} exports type ${name}`] : [])];
}

function commandOffers(command: Command, parent = ""): string[] {
  return [command.name(), ...command.aliases()].flatMap((name) => {
    const path = parent + name;
    const lines = [path];
    const values = (place: string, choices: readonly string[] | undefined, isVariadic: boolean): void => {
      lines.push(...(choices?.map((choice) => `${place} = "${choice}"`) ?? [`${place}: string`]));
      if (isVariadic) lines.push(`${place} takes several values`);
    };
    for (const option of command.options)
      for (const flag of [option.short, option.long].filter((each) => each !== undefined)) {
        if (!option.required) lines.push(`${path} ${flag}`);
        if (option.required || option.optional) values(`${path} ${flag}`, option.argChoices, option.variadic);
      }
    for (const [index, { argChoices, variadic }] of command.registeredArguments.entries())
      values(`${path} argument ${index + 1}`, argChoices, variadic);
    const needed = command.registeredArguments.filter(({ required }) => required).length;
    for (let count = needed; count <= command.registeredArguments.length; count++)
      lines.push(`${path} runs with ${count} arguments`);
    const mandatory = command.options.filter((option) => option.mandatory).map(({ long }) => long);
    lines.push(`${path} needs only {${mandatory.join(", ")}}`);
    return [...lines, ...command.commands.flatMap((child) => commandOffers(child, `${path} `))];
  });
}

function metricOffers(metrics: readonly { name: string; labels: readonly string[] }[]): string[] {
  return metrics.flatMap(({ name, labels }) => [`metric ${name}`, ...labels.map((each) => `metric ${name}{${each}}`)]);
}

/** The keys of a JSON Schema with their types and choices, and which of them may be left out. */
function keyOffers(schema: Schema, path: string): string[] {
  const { properties = {}, required = [], additionalProperties: others, items } = schema;
  const choices = schema.enum ?? ("const" in schema ? [schema.const] : undefined);
  const types = [schema.type ?? []].flat().flatMap((type) => (type === "number" ? [type, "integer"] : [type]));
  return [
    ...(choices?.map((choice) => `${path} = ${JSON.stringify(choice)}`) ?? types.map((type) => `${path}: ${type}`)),
    ...(schema.properties === undefined ? [] : [`${path} needs only {${required.toSorted().join(", ")}}`]),
    ...Object.entries(properties).flatMap(([key, value]) => [`${path}.${key}`, ...keyOffers(value, `${path}.${key}`)]),
    ...(typeof others === "object" ? keyOffers(others, `${path}.*`) : []),
    ...(items === undefined ? [] : keyOffers(items, `${path}[]`)),
    ...[...(schema.anyOf ?? []), ...(schema.oneOf ?? [])].flatMap((each) => keyOffers(each, path)),
  ];
}
