/** docs/reference/client-options.md is made from the declarations of the client's options. `OVNHA_UPDATE=1` writes it. */
import { readFileSync, writeFileSync } from "node:fs";
import type { Node, PropertySignature } from "typescript";
import { expect, test } from "vitest";
import { ts } from "./compiler.ts";

const HEAD = `# OVSDB client options

This page lists the options for connections, TLS and transactions. For examples, see the [client tutorial](../client-tutorial.md) and the
[client guide](../library/client.md). All times are in milliseconds.

The tables are generated from the type declarations in \`packages/ovsdb/src/\`.
`;

/** The heading of each table, the file below packages/ovsdb/src, and the types that it lists. */
const SECTIONS = [
  ["`openDatabase(schema, options)`", "database/edge/options.ts", "OpenOptions"],
  ["`limits` of `openDatabase`", "database/edge/options.ts", "Limits"],
  ["`filesTls(options)`", "connection/edge/tls.ts", "TlsFiles", "TlsOptions"],
  ["`db.transact(write, options)`", "transaction/edge/host.ts", "TransactOptions"],
  ["`db.edit(replica, write, options)`, besides those of `transact`", "transaction/edge/edit.ts", "EditOptions"],
] as const;

function membersOf(file: string, type: string): PropertySignature[] {
  const text = readFileSync(new URL(`../../packages/ovsdb/src/${file}`, import.meta.url), "utf8");
  const tree = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  const alias = tree.statements.filter(ts.isTypeAliasDeclaration).find(({ name }) => name.text === type);
  if (alias === undefined) throw new Error(`${file} declares no type ${type}`);
  const parts: readonly Node[] = ts.isIntersectionTypeNode(alias.type) ? alias.type.types : [alias.type];
  return parts.filter(ts.isTypeLiteralNode).flatMap(({ members }) => members.filter(ts.isPropertySignature));
}

function rowOf(member: PropertySignature): string {
  const name = member.name.getText();
  const comment = ts.getJSDocCommentsAndTags(member).at(-1)?.getText();
  if (comment === undefined) throw new Error(`the option ${name} needs a doc comment`);
  const meaning = comment.replace(/^\/\*\*|\*\/$|^\s*\*(?!\/)/gm, "").replace(/\{@link (\w+)\}/g, "`$1`");
  const type = member.type?.getText().replace(/readonly | \| undefined/g, "");
  const cells = [`\`${name}\`${member.questionToken === undefined ? " (required)" : ""}`, `\`${type}\``, meaning];
  return `| ${cells.map((cell) => cell.replace(/\s+/g, " ").trim().replaceAll("|", "\\|")).join(" | ")} |\n`;
}

test("docs/reference/client-options.md is up to date", () => {
  const tables = SECTIONS.map(([heading, file, ...types]) => {
    const rows = types.flatMap((type) => membersOf(file, type)).map(rowOf);
    return `\n## ${heading}\n\n| option | type | meaning |\n|---|---|---|\n${rows.join("")}`;
  });
  const page = HEAD + tables.join("");
  const path = new URL("../../docs/reference/client-options.md", import.meta.url);
  if (process.env["OVNHA_UPDATE"] === "1") writeFileSync(path, page);
  expect(readFileSync(path, "utf8")).toBe(page);
});
