/** HTML in which every value is escaped, unless it is markup itself. Members, logs and files may send hostile text. */
import { escaped } from "@ovnha/simulator/internal/core";
import { visibleLine } from "../terminal/output.ts";

export class Markup {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** `false` and `undefined` add nothing. */
type Value = string | number | false | undefined | Markup | readonly Value[];

const CHARACTERS_MAX = 2_000;

/** A tag for template literals. Attributes must be in quotes. */
export function markup(parts: TemplateStringsArray, ...values: readonly Value[]): Markup {
  return new Markup(parts.map((part, index) => part + textOf(values[index])).join(""));
}

function textOf(value: Value): string {
  if (value === false || value === undefined) return "";
  if (value instanceof Markup) return value.text;
  if (typeof value === "object") return value.map(textOf).join("");
  return escaped(visibleLine(shortened(String(value), CHARACTERS_MAX)));
}

/** Escapes a text, and shows the commands that it has between backticks in a monospace font. */
export function prose(text: string): Markup {
  return new Markup(textOf(text).replace(/`([^`]+)`/g, "<kbd>$1</kbd>"));
}

/** Cuts a text that is longer than `most` characters, and ends it with an ellipsis. */
export function shortened(text: string, most: number): string {
  return text.length <= most ? text : `${text.slice(0, most - 1)}…`;
}

/** Returns `2026-12-24 19:20:11 UTC`. */
export function timeOf(atMs: number): string {
  return `${new Date(atMs).toISOString().slice(0, 19).replace("T", " ")} UTC`;
}
