/** `npm run release` in a small repository. Stand-ins replace the checks, the formatter, gh, and publishing with provenance. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ONE_TIME_PASSWORD, startRegistry } from "./two-factor-registry.ts";

const CHECK = `import { execSync } from "node:child_process";
import { saveSizes } from "./sizes.mjs";
if (process.env.BROKEN) process.exit(1);
saveSizes(process.argv[2], { install: Number(process.env.BYTES ?? 1) });
execSync("npm pack --silent . --pack-destination " + process.argv[2]);`;

/** The registry has the package from a manual publication. With PUBLISHED, it has every version from the workflow. npm 12 prints an array. */
const NPM = `#!/bin/sh
case $1 in
view) case $PUBLISHED:$2 in 1:*) echo '[{"attestations":{}}]' ;; */ovsdb@latest) echo {} ;; *) exit 1 ;; esac ;;
publish) echo "PUBLISH \${2##*/} $3 $4" ;;
*) PATH=\${PATH#*:} exec npm "$@" ;;
esac`;

/** The workflow has passed on this commit if its artifact is in the home directory. */
const GH = `#!/bin/sh
case $* in
"run list "*"--commit=$(git rev-parse HEAD) --status=success"*) [ -d ~/artifact ] && echo '[{"databaseId":7}]' || echo '[]' ;;
"run download 7 "*) cp -R ~/artifact "\${6#--dir=}" ;;
*) exit 1 ;;
esac`;

describe("npm run release", { timeout: 120_000 }, () => {
  let top: string;
  /** The commands that the last release has printed for npm's trusted publishing. */
  let trustCommands: string[] = [];
  const read = (path: string): string => readFileSync(join(top, path), "utf8");

  /** Returns the exit code and all output. */
  function sh(line: string): string {
    const git = { GIT_CONFIG_GLOBAL: "/dev/null", GIT_DIR: undefined, GITHUB_REPOSITORY: undefined };
    const env = { ...process.env, ...git, PATH: `${top}/bin:${process.env["PATH"]}`, npm_config_offline: "true" };
    const { status, stdout, stderr } = spawnSync("sh", ["-c", line], { cwd: top, env, timeout: 100_000 });
    return `${status} ${stdout}${stderr}`;
  }

  /** Like `sh`, but in a terminal, and with the real npm, which knows only this registry. Answers the prompts for a password. */
  async function inTerminal(line: string, registry: string): Promise<string> {
    const env = {
      PATH: `${top}/home/bin:${process.env["PATH"]}`,
      HOME: join(top, "home"),
      npm_config_globalconfig: "/dev/null",
      npm_config_registry: registry,
      npm_config_browser: "false",
      npm_config_progress: "false",
      npm_config_update_notifier: "false",
    };
    const child = spawn("script", ["-qec", line, "/dev/null"], { cwd: top, env, timeout: 100_000 });
    let text = "";
    let answered = 0;
    child.stdout.on("data", (chunk) => {
      text += chunk;
      for (; answered < text.split("Enter OTP:").length - 1; answered++) child.stdin.write(`${ONE_TIME_PASSWORD}\n`);
    });
    const [status] = await once(child, "close");
    return `${status} ${text.replaceAll("\r", "")}`;
  }

  beforeAll(() => {
    top = mkdtempSync(join(tmpdir(), "ovnha-release-"));
    cpSync(join(import.meta.dirname, "../../scripts"), join(top, "scripts"), { recursive: true });
    const version = "0.1.0";
    const config = { repository: "https://github.com/acme/watch", scope: "@acme" };
    const bugs = "https://github.com/acme/w/issues";
    const files = {
      ".gitignore": "release/\nhome/",
      "CHANGELOG.md": "# Changelog\n",
      "scripts/check.mjs": CHECK,
      "bin/npm": NPM,
      "home/bin/gh": GH,
      "package.json": { name: "@old/ovsdb", version, bugs, files: [], config, scripts: { format: "true" } },
      "packages/cli/package.json": { name: "@old/cli", private: true, version },
      "packages/cli/dist/ovnha.mjs": "",
      "packages/cli/dist/bundled.json": [{ name: "@a/b", version: "1.0.0", license: "MIT" }],
      "packages/cli/src/version.ts": 'import "@old/runner"; export const VERSION = "0.1.0";',
      "packages/cli/deploy/chart/Chart.yaml": 'version: "0.1.0"',
      "packages/cli/deploy/pod.yaml": "image: registry.example/ovnha:0.1.0 # 10.1.0.1",
    };
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(dirname(join(top, path)), { recursive: true });
      const text = typeof content === "string" ? content : JSON.stringify(content, undefined, 2);
      writeFileSync(join(top, path), text, { mode: 0o755 });
    }
    const identity = "git config user.name Owner && git config user.email owner@example.org";
    expect(sh(`git init -q && ${identity} && git add -A && git commit -qm Start`)).toMatch(/^0 /);
  });
  afterAll(() => rmSync(top, { recursive: true, force: true }));

  test("refuses a wrong version, uncommitted changes, failed checks, and a commit without a tag", () => {
    expect(sh("node scripts/release.mjs v1")).toMatch(/^1 release: give a version/);
    expect(sh("node scripts/release.mjs --publish")).toMatch(/^1 .*does not have the tag v0.1.0/);
    expect(sh("BROKEN=1 node scripts/release.mjs 0.2.0")).toMatch(/^1 .*Nothing was committed/s);
    expect(sh("node scripts/release.mjs 0.2.0")).toMatch(/^1 .*uncommitted changes/);
    expect(sh("git restore . && git status --porcelain && git tag")).toBe("0 ");
  });

  test("writes version and names, packs, and tags, but does not publish", () => {
    expect(sh("BYTES=42 node scripts/release.mjs 0.2.0")).toMatch(/^0 Tagged v0.2.0/);
    expect(JSON.parse(read("scripts/released-sizes.json"))).toEqual({ install: 42 });
    expect(sh("git status --porcelain && git describe")).toBe("0 v0.2.0\n");
    expect(read("packages/cli/src/version.ts")).toBe('import "@acme/runner"; export const VERSION = "0.2.0";');
    expect(read("packages/cli/deploy/pod.yaml")).toBe("image: registry.example/ovnha:0.2.0 # 10.1.0.1");
    expect(read("packages/cli/deploy/chart/Chart.yaml")).toBe('version: "0.2.0"');
    expect(JSON.parse(read("packages/cli/package.json"))).toMatchObject({ name: "@acme/cli", version: "0.2.0" });
    expect(JSON.parse(read("package.json"))).toMatchObject({
      bugs: "https://github.com/acme/watch/issues",
      config: { repository: "https://github.com/acme/watch" },
    });
    const sums = read("release/SHA256SUMS").match(/(?<=^[\da-f]{64} {2}).*/gm) ?? [];
    expect([...sums, "SHA256SUMS"].sort()).toEqual(readdirSync(join(top, "release")).sort());
    expect(sums.filter((name) => name.endsWith(".tgz"))).toEqual(["acme-ovsdb-0.2.0.tgz"]);
    expect(read("release/sbom.cdx.json").match(/pkg:npm\/%40[^"]+/g)).toEqual([
      "pkg:npm/%40acme/ovsdb@0.2.0",
      "pkg:npm/%40a/b@1.0.0",
    ]);
    expect(read("release/sbom.cdx.json")).not.toContain("ovnha-release-");
    expect(sh("node scripts/release.mjs 0.2.0")).toMatch(/^1 .*the tag v0.2.0 exists/);
    expect(sh("node scripts/release.mjs 0.1.10")).toMatch(/^1 .*below the present version 0.2.0/);
  });

  test("a later release lists its commits, and sets up trusted publishing just before the workflow", () => {
    const printed = sh("git commit -q --allow-empty -m 'A fix' && node scripts/release.mjs 0.3.0-rc.1");
    expect(printed).toMatch(/^0 .*npm trust.*gh workflow run/s);
    trustCommands = printed.match(/npm trust .*\n.*/g) ?? [];
    expect(trustCommands.map((line) => line.split(" ")[3])).toEqual(["@acme/ovsdb"]);
    expect(read("CHANGELOG.md")).toMatch(/\n\n## 0.3.0-rc.1\n\n- A fix\n\n## 0.2.0\n\nThe first release.\n$/);
    expect(read("release/NOTES.md")).toBe("- A fix\n");
  });

  test("publishes only in the workflow, and only a version that is missing", () => {
    expect(sh("node scripts/release.mjs --publish")).toMatch(/^1 release: provenance needs a workflow/);
    const line = "GITHUB_REPOSITORY=acme/watch node scripts/release.mjs --publish";
    expect(sh(line)).toBe("0 PUBLISH acme-ovsdb-0.3.0-rc.1.tgz --provenance --tag=next\n");
    expect(sh(`PUBLISHED=1 ${line}`)).toBe("0 @acme/ovsdb@0.3.0-rc.1 is already published.\n");
  });

  // The options of script(1) are those of util-linux.
  test.skipIf(process.platform !== "linux")(
    "first publishes the tested archive, with a login, and resumes",
    async () => {
      await using registry = await startRegistry();
      const line = "node scripts/release.mjs --first-publish";
      const run = (command: string): Promise<string> => inTerminal(command, registry.url);
      expect(await run(`${line} </dev/null`)).toMatch(/^1 .*run this in a terminal/);
      expect(await run(line)).toMatch(/^1 .*has not passed on this commit/);
      // Packing a tag must not move the baseline of the sizes.
      expect(sh("BYTES=7 node scripts/release.mjs && mv release home/artifact && git status -s")).toBe("0 ");

      registry.refused.add("@acme/ovsdb");
      expect(await run(line)).toMatch(/^1 .*Logged in.*Enter OTP.*could not publish @acme\/ovsdb/s);
      registry.refused.clear();
      registry.secondFactor = "browser";
      const resumed = await run(line);
      expect(resumed).toMatch(/^0 .*Authenticate your account/s);
      expect(resumed).not.toContain("Logged in");
      expect(await run(line)).toMatch(/^0 .*already published/s);
      expect(registry.uploads).toEqual([readFileSync(join(top, "home/artifact/acme-ovsdb-0.3.0-rc.1.tgz"), "base64")]);

      // A trusted publisher from now would expire before the next release.
      expect(resumed).not.toContain("npm trust");
      // Older versions of npm lack the command or its flag.
      if (!sh("npm trust github --help").includes("--allow-publish")) return;
      expect(await run(trustCommands[0]!)).toMatch(/^0 /);
      expect(registry.trusted).toMatchObject([
        { type: "github", claims: { repository: "acme/watch", workflow_ref: { file: "release.yml" } } },
      ]);
    },
  );

  test("releases the version that the files have already, and keeps its section of the changelog", () => {
    const changelog = "# Changelog\n\n## 0.3.0-rc.1\n\nBy hand.\n";
    writeFileSync(join(top, "CHANGELOG.md"), changelog);
    const line = "git tag -d v0.3.0-rc.1 && git commit -qam Notes && PUBLISHED=1 node scripts/release.mjs 0.3.0-rc.1";
    const printed = sh(line);
    expect(printed).toMatch(/^0 .*Tagged v0.3.0-rc.1/s);
    expect(printed).not.toContain("npm trust");
    expect([read("CHANGELOG.md"), read("release/NOTES.md")]).toEqual([changelog, "By hand.\n"]);
  });
});
