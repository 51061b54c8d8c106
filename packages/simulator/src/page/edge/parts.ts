/** Small parts that the views share. */
import { type ComponentChildren, h as element, type VNode } from "preact";

/** `h` of Preact for the elements of HTML and SVG. Children that are strings always stay text. */
export function h(tag: string, attributes: object | null, ...children: ComponentChildren[]): VNode {
  return element(tag, attributes, ...children) as VNode;
}

export function button(id: string, text: string, onClick: () => void, key?: string, more: object = {}): VNode {
  const hint = key !== undefined && h("kbd", { "aria-hidden": true }, key);
  return h("button", { id, type: "button", onClick, "aria-keyshortcuts": key, ...more }, text, hint);
}

/** Scrolls to the restart plan and its result, and moves the keyboard focus there. */
export function toQuestion(): void {
  const question = document.getElementById("question");
  question?.scrollIntoView();
  question?.focus({ preventScroll: true });
}

export type Option<T> = readonly [value: T, text: string];

/** A link can have a value that is not among the options. It becomes one more, with the text that `textOf` gives. */
export function select<T>(
  id: string,
  value: T,
  given: readonly Option<T>[],
  choose: (value: T) => void,
  textOf: (value: T) => string = String,
): VNode {
  const options = given.some(([each]) => each === value) ? given : [...given, [value, textOf(value)] as const];
  const onChange = ({ currentTarget }: { readonly currentTarget: HTMLSelectElement }): void =>
    choose((options[currentTarget.selectedIndex] as Option<T>)[0]);
  return h(
    "select",
    { id, value: String(value), onChange },
    options.map(([each, text]) => h("option", { value: String(each) }, text)),
  );
}
