import { globSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { expect, test } from "vitest";
import { ts } from "./compiler.ts";
import { BELOW_ALL_DIRECTORIES, DIRECTORY_ORDER, MAY_IMPORT, TESTS_MAY_IMPORT } from "./layers.ts";

const top = join(import.meta.dirname, "../..");

/** Whether the file at `path`, relative to the repository, may import `specifier`. */
function mayImport(path: string, specifier: string): boolean {
  if (specifier.startsWith("@ovnha/")) return mayImportPackage(path, specifier);
  if (specifier.startsWith(".")) return mayImportFile(path, posix.join(path, "..", specifier));
  return !specifier.startsWith("/") && !specifier.startsWith("file:");
}

function mayImportPackage(path: string, specifier: string): boolean {
  const [root, name = "", part] = path.split("/");
  if (root !== "packages" || name === "cli" || name === "testkit") return true;
  if (specifier.startsWith("@ovnha/client/util/")) return true;
  const entry = specifier.replace("@ovnha/client", "ovsdb").replace("@ovnha/", "").replace("/internal/core", "/core");
  const forTests = part === "test" ? ["testkit", name, ...(TESTS_MAY_IMPORT[name] ?? [])] : [];
  const allowed = [...(MAY_IMPORT[name] ?? []), ...forTests];
  return allowed.some((each) => each === entry || each === entry.split("/")[0]);
}

function mayImportFile(path: string, target: string): boolean {
  const [root, name = "", part, directory = "", ...rest] = path.split("/");
  if (root !== "packages") return target.startsWith(`${root}/`);
  if (part === "test") return target.startsWith(`packages/${name}/`);
  if (!target.startsWith(`packages/${name}/src/`)) return false;

  const order = DIRECTORY_ORDER[name];
  // The entry files are in no directory, and may export from all of them.
  if (order === undefined || rest.length === 0) return true;
  const [, , , imported = ""] = target.split("/");
  if (BELOW_ALL_DIRECTORIES.includes(imported)) return order.includes(directory);
  return order.includes(imported) && order.indexOf(imported) <= order.indexOf(directory);
}

test("every import follows the order in layers.ts", () => {
  const exclude = ["**/node_modules", "**/dist"];
  const paths = globSync(["packages/*/{src,test}/**/*.ts", "{examples,bench}/**/*.ts"], { cwd: top, exclude });
  expect(paths).toContain("packages/ovsdb/src/index.ts");
  const forbidden = paths.flatMap((path) =>
    ts
      .preProcessFile(readFileSync(join(top, path), "utf8"))
      .importedFiles.filter(({ fileName }) => !mayImport(path, fileName))
      .map(({ fileName }) => `${path} imports ${fileName}`),
  );
  expect(forbidden).toEqual([]);
});

test.each([
  ["packages/raft/src/a.ts", "@ovnha/client"],
  ["packages/simulator/src/a.ts", "@ovnha/cluster/internal"],
  ["packages/dbfile/src/edge/a.ts", "@ovnha/testkit"],
  ["packages/unlisted/src/a.ts", "@ovnha/client"],
  ["packages/ovsdb/test/a.test.ts", "@ovnha/raft"],
  ["packages/operations/src/survey/a.ts", "../steps/a.ts"],
  ["packages/operations/src/plan/edge/a.ts", "../../index.ts"],
  ["packages/operations/src/unlisted/a.ts", "../plan/a.ts"],
  ["packages/ovsdb/src/a.ts", "../../raft/src/step.ts"],
  ["packages/ovsdb/src/a.ts", "../test/support.ts"],
  ["packages/ovsdb/test/a.test.ts", "../../testkit/src/index.ts"],
  ["examples/a.ts", "../packages/ovsdb/src/index.ts"],
  ["bench/a.ts", "/home/me/a.ts"],
])("%s may not import %s", (path, specifier) => {
  expect(mayImport(path, specifier)).toBe(false);
});
