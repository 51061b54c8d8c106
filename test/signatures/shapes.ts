/** Turns a type into the shape that the argument checks compare values with. */
import type { ValueShape } from "../../packages/ovsdb/src/internal.ts";
import type { Type, Symbol as TypeSymbol } from "typescript";
import { ts } from "../repository/compiler.ts";
import { checker } from "./program.ts";
import { HINTS, NESTED_OPTIONS } from "./rules.ts";

type Kind = NonNullable<ValueShape["kinds"]>[number];

/** Enough properties to recognize a type. All those of a Raft node would add several kilobytes to a bundle. */
const REQUIRED_MAX = 8;

const PRIMITIVES: readonly (readonly [number, Kind])[] = [
  [ts.TypeFlags.StringLike, "string"],
  [ts.TypeFlags.NumberLike, "number"],
  [ts.TypeFlags.BigIntLike, "bigint"],
  [ts.TypeFlags.BooleanLike, "boolean"],
  [ts.TypeFlags.Null, "null"],
  [ts.TypeFlags.VoidLike, "undefined"],
];

/** Returns the members of a union, with constraints in place of type parameters. */
export function alternativesOf(type: Type): Type[] {
  if (type.isUnion()) return type.types.flatMap(alternativesOf);
  const base = checker.getBaseConstraintOfType(type) ?? type;
  return base.isUnion() ? base.types : [base];
}

/** Returns undefined if any kind of value may fit. */
function kindsOf(type: Type): Kind[] | undefined {
  const parts = type.isIntersection() ? type.types : [type];
  const primitive = PRIMITIVES.find(([flags]) => parts.some((part) => part.flags & flags));
  if (primitive !== undefined) return [primitive[1]];
  if (!parts.some((part) => part.flags & (ts.TypeFlags.Object | ts.TypeFlags.NonPrimitive))) return undefined;
  if (checker.isArrayLikeType(type)) return ["array"];
  if (type.getCallSignatures().length > 0) return ["function"];
  return type.symbol?.name === "Iterable" ? ["array", "object"] : ["object"];
}

/** Returns the public properties that have a string as their name. */
export function propertiesOf(type: Type): TypeSymbol[] {
  const isInternal = (property: TypeSymbol): boolean => property.getJsDocTags().some(({ name }) => name === "internal");
  return type
    .getProperties()
    .filter((each) => !/^(__@|#)/.test(each.name) && !(each.flags & ts.SymbolFlags.Method && isInternal(each)));
}

function requiredOf(objects: readonly Type[]): string[] {
  const lists = objects.map((type) =>
    propertiesOf(type)
      .filter(({ flags }) => !(flags & ts.SymbolFlags.Optional))
      .map(({ name }) => name),
  );
  const common = (lists[0] ?? []).filter((name) => lists.every((list) => list.includes(name)));
  // A few properties identify a class of Node.js, and the rest depends on the version.
  const isForeign = objects.some(({ symbol }) => symbol?.valueDeclaration?.getSourceFile().isDeclarationFile);
  return common.slice(0, isForeign ? 1 : REQUIRED_MAX);
}

function optionsOf(objects: readonly Type[]): Record<string, ValueShape> {
  const properties = objects.flatMap(propertiesOf);
  const entries = [...new Set(properties.map(({ name }) => name))].sort().map((name) => {
    const types = properties.filter((each) => each.name === name).map((each) => checker.getTypeOfSymbol(each));
    return [name, shapeOf(types, NESTED_OPTIONS.includes(name) ? "options" : "value")];
  });
  return Object.fromEntries(entries);
}

/** Returns the shape of the values that have one of the types. */
export function shapeOf(types: readonly Type[], role: "options" | "value" | "item"): ValueShape {
  const alternatives = types.flatMap(alternativesOf);
  if (alternatives.some((type) => kindsOf(type) === undefined)) return {};
  const ofKind = (kind: Kind): Type[] => alternatives.filter((type) => kindsOf(type)?.includes(kind));
  const [strings, objects] = [ofKind("string"), ofKind("object")];
  const elements = ofKind("array").map((type) => type.getNumberIndexType() ?? checker.getAnyType());
  const required = requiredOf(objects);
  const hasChoices = strings.length > 0 && strings.every((type) => type.isStringLiteral());
  const hasOptions = role === "options" && objects.length > 0 && !objects.some((type) => type.getStringIndexType());
  const hint = objects.map((type) => HINTS[(type.aliasSymbol ?? type.symbol)?.name]).find(Boolean);
  return {
    kinds: [...new Set(alternatives.flatMap((type) => kindsOf(type) ?? []))].sort(),
    ...(hasChoices && { choices: [...new Set(strings.map(({ value }) => value))].sort() }),
    ...(required.length > 0 && { required: required.sort() }),
    ...(elements.length > 0 && role !== "item" && { items: shapeOf(elements, "item") }),
    ...(hint !== undefined && { hint }),
    ...(hasOptions && { options: optionsOf(objects) }),
  };
}
