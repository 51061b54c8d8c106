/** Finds every use of `signatures.NAME` in the sources, and describes the function that it checks. */
import type { CallSignature } from "../../packages/ovsdb/src/internal.ts";
import type { Node, ParameterDeclaration, Signature, Type } from "typescript";
import { ts } from "../repository/compiler.ts";
import { calls, checker, packageOf } from "./program.ts";
import { HINTS, HOT_METHODS, OPTIONS_PARAMETER, RETURNS, SAFETY, SPREADS, STRICT, WRITERS } from "./rules.ts";
import { propertiesOf, shapeOf } from "./shapes.ts";

export type Described = Omit<CallSignature, "error" | "methods"> & {
  /** The name in rules.ts. */
  readonly key: string;
  /** The export that lists the methods of the result. */
  readonly methods: string | undefined;
  readonly declarations: readonly Node[];
};

/** The exports of each package's signatures.ts. */
export const described = new Map<string, Map<string, Described | Described[]>>();

function parameterOf(call: string, overloads: readonly Signature[], index: number): Described["parameters"][number] {
  const symbols = overloads.flatMap(({ parameters }) => parameters[index] ?? []);
  const declaration = symbols[0]!.valueDeclaration as ParameterDeclaration;
  const isOptional = checker.isOptionalParameter(declaration);
  const typeName = declaration.type?.getText() ?? "";
  const unnamed = isOptional || OPTIONS_PARAMETER.test(typeName) ? "options" : "value";
  const declared = ts.isIdentifier(declaration.name) ? declaration.name.text : unnamed;
  // Some implementations name a parameter after its state. The caller knows it by its type.
  const name = /^(given|written|more|seen|value)$/.test(declared)
    ? (/(Site|Options|Observation|Survey|Plan)\b/.exec(typeName)?.[1]?.toLowerCase() ?? declared)
    : declared;
  if (declaration.dotDotDotToken !== undefined) return { name: `...${name}` };
  // The server decides which tables and columns exist.
  if (/^(table|column)$/.test(name) || call === "table")
    return { name, kinds: isOptional ? ["string", "undefined"] : ["string"] };
  const types = symbols.map((symbol) => checker.getTypeOfSymbol(symbol));
  const spread =
    SPREADS[call] === undefined
      ? undefined
      : calls.find((each) => each.arguments?.[1]?.getText() === `signatures.${SPREADS[call]}`);
  if (spread !== undefined) types.push(checker.getTypeAtLocation(spread).getCallSignatures()[0]!.getReturnType());
  if (isOptional) types.push(checker.getUndefinedType());
  // `fakeNorthd` takes a running server, of which it reads two properties.
  const isOptions = name !== "server" && (OPTIONS_PARAMETER.test(name) || OPTIONS_PARAMETER.test(typeName));
  const hint = HINTS[`${call}.${name}`];
  return { name, ...shapeOf(types, isOptions ? "options" : "value"), ...(hint !== undefined && { hint }) };
}

function usageOf({ name, kinds, options, required = [] }: Described["parameters"][number]): string {
  if (kinds?.includes("undefined")) return `${name}?`;
  if (options === undefined || required.length === 0 || name === "site") return name;
  return `{ ${required.join(", ")}${Object.keys(options).length > required.length ? ", …" : ""} }`;
}

function describe(home: string, key: string, overloads: readonly Signature[]): Described {
  const name = key.split(".").at(-1)!;
  const first = overloads[0]!;
  const parameters = first.parameters.map((_, index) => parameterOf(name, overloads, index));
  const returned = RETURNS[key];
  if (returned !== undefined) describeMethods(home, returned, checker.getAwaitedType(first.getReturnType())!);
  return {
    key,
    name,
    usage: `${name}(${parameters.map(usageOf).join(", ")})`,
    ...(first.getReturnType().symbol?.name === "Promise" && { isAsync: true }),
    ...(STRICT.includes(key) && { isStrict: true }),
    ...(WRITERS.includes(key) && { isWriter: true }),
    ...(SAFETY[key] !== undefined && { safety: SAFETY[key] }),
    parameters,
    methods: returned && `methodsOf${returned}`,
    declarations: overloads.map((each) => each.getDeclaration()),
  };
}

function describeMethods(home: string, owner: string, type: Type): void {
  if (described.get(home)!.has(`methodsOf${owner}`)) return;
  const methods = propertiesOf(type).flatMap((property) => {
    const overloads = checker.getTypeOfSymbol(property).getNonNullableType().getCallSignatures();
    const declaration = overloads[0]?.getDeclaration();
    // Methods from another package have been checked there.
    if (declaration === undefined || declaration.parameters.length === 0 || packageOf(declaration) !== home) return [];
    const inherited = ts.isClassDeclaration(declaration.parent) ? declaration.parent.name?.text : undefined;
    const key = `${inherited ?? owner}.${property.name}`;
    return HOT_METHODS.test(key) ? [] : [describe(home, key, overloads)];
  });
  described.get(home)!.set(`methodsOf${owner}`, methods);
}

for (const call of calls) {
  if (!ts.isIdentifier(call.expression) || !/^check(ed|edOnFailure|Methods|Arguments)$/.test(call.expression.text))
    continue;
  const name = /\bsignatures\.(\w+)/.exec(call.getText())?.[1];
  if (name === undefined) continue;
  const home = packageOf(call);
  const exports = described.get(home) ?? new Map();
  described.set(home, exports);
  if (call.expression.text === "checkArguments") {
    const member = ts.findAncestor(call, ts.isFunctionLike)!;
    const owner = ts.findAncestor(call, ts.isClassDeclaration)?.name?.text ?? home;
    const key = member.name === undefined ? `new ${owner}` : `${owner}.${member.name.getText()}`;
    exports.set(name, describe(home, key, [checker.getSignatureFromDeclaration(member)!]));
    continue;
  }
  const type = checker.getApparentType(checker.getTypeAtLocation(call.arguments![0]!));
  if (call.expression.text === "checkMethods") describeMethods(home, name.replace("methodsOf", ""), type);
  else exports.set(name, describe(home, name, type.getCallSignatures()));
}

/** Every checked function, method and constructor. */
export const allDescribed: readonly Described[] = [...described.values()].flatMap((each) => [...each.values()].flat());
