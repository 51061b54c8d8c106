/** The sources of all packages, as the compiler sees them. */
import { readdirSync } from "node:fs";
import { join, relative } from "node:path";
import type { CallExpression, NewExpression, Node } from "typescript";
import { ts } from "../repository/compiler.ts";

export const PACKAGES: string = join(import.meta.dirname, "../../packages");

const rootNames = readdirSync(PACKAGES)
  .filter((name) => name !== "testkit")
  .flatMap((name) => ts.sys.readDirectory(join(PACKAGES, name, "src"), [".ts"]));
rootNames.push(...ts.sys.readDirectory(join(PACKAGES, "../examples"), [".ts"], ["node_modules", "test"]));
const { config } = ts.readConfigFile(join(PACKAGES, "../tsconfig.base.json"), ts.sys.readFile);
const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, PACKAGES);
const program = ts.createProgram({ rootNames, options });

export const checker = program.getTypeChecker();

/** Every call in the sources. */
export const calls: (CallExpression | NewExpression)[] = [];
function collect(node: Node): void {
  if (ts.isCallExpression(node) || ts.isNewExpression(node)) calls.push(node);
  ts.forEachChild(node, collect);
}
for (const path of rootNames) collect(program.getSourceFile(path)!);

/** Returns the package that contains a node, or ".." for an example or a dependency. */
export function packageOf(node: Node): string {
  return relative(PACKAGES, node.getSourceFile().fileName).split("/")[0]!;
}
