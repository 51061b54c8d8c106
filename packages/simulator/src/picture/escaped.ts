/** Returns text that is safe in HTML and SVG, in elements and in attributes. */
export const escaped = (text: string): string => text.replace(/[&<>"']/g, (c) => `&#${c.charCodeAt(0)};`);

/** Returns the address of a link as an attribute value, or undefined unless it leads to a page on http, https, or beside this one. */
export function safeLink(href: string): string | undefined {
  try {
    const { protocol } = new URL(href, "https://here.invalid/");
    return protocol === "https:" || protocol === "http:" ? escaped(href) : undefined;
  } catch {
    return undefined;
  }
}
