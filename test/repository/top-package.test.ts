/** The top package.json describes the one package that users install. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

type Table = Readonly<Record<string, string>>;
type Manifest = { dependencies?: Table; devDependencies?: Table; engines?: Table };

const top = join(import.meta.dirname, "../..");
const read = (...path: string[]): string => readFileSync(join(top, ...path), "utf8");
const manifestOf = (): Manifest => JSON.parse(read("package.json")) as Manifest;
const catalog = new Map(
  [...read("pnpm-workspace.yaml").matchAll(/^ {2}"?([@\w/.-]+)"?: (\S+)$/gm)].map(([, name, range]) => [name, range]),
);

test("it has no dependencies, which a global install from a git URL would lose", () => {
  expect(manifestOf().dependencies).toBeUndefined();
});

test("npm can read the versions of its tools, and they are those of the catalog", () => {
  for (const [name, range] of Object.entries(manifestOf().devDependencies ?? {})) {
    expect(range, name).not.toMatch(/^(catalog|workspace):/);
    expect(range, name).toBe(catalog.get(name) ?? range);
  }
});

test.each(["packages/cli/bin.mjs", "scripts/run.mjs"])(
  "%s names the required Node.js if it runs on an older one",
  (program) => {
    const required = manifestOf().engines?.["node"]?.slice(">=".length);
    const older = `data:text/javascript,Object.defineProperty(process.versions, "node", { value: "26.9.0" })`;
    const { status, stderr } = spawnSync(process.execPath, ["--import", older, join(top, program), "--version"], {
      encoding: "utf8",
    });
    expect(stderr).toContain(`Node.js ${required} or newer`);
    expect(status).toBe(1);
  },
);
