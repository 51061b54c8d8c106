/** Reads and writes the few XML elements that ovnha needs from S3. None of them has attributes or contains itself. */

const ENTITIES: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

/** Returns the inner XML of all elements with a name. */
export function elementsOf(xml: string, name: string): string[] {
  const [, ...starts] = xml.split(`<${name}>`);
  return starts.map((rest) => rest.split(`</${name}>`, 1).join(""));
}

/** Returns the text of the first element with a name. */
export function textOf(xml: string, name: string): string | undefined {
  return elementsOf(xml, name)[0]?.replace(
    /&(?:#(\d{1,6}|x[\da-fA-F]{1,5})|(amp|lt|gt|quot|apos));/g,
    (_, number = "", entity = "") => ENTITIES[entity] ?? String.fromCodePoint(Number(`0${number}`)),
  );
}

/** Returns the body of a DeleteObjects request. */
export function deletionXml(keys: readonly string[]): string {
  const escaped = keys.map((key) => key.replace(/[&<>]/g, (character) => `&#${character.charCodeAt(0)};`));
  return `<Delete><Quiet>true</Quiet>${escaped.map((key) => `<Object><Key>${key}</Key></Object>`).join("")}</Delete>`;
}
