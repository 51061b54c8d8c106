/** No message, alert or manual page tells an operator to stop or restart a service in a way that costs databases or traffic. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { nextStepText } from "../../packages/cli/src/change/convert.ts";
import { parseSite } from "../../packages/cluster/src/site/parse.ts";
import { northdRestartCommands } from "../../packages/operations/src/convert/northd-restart.ts";

const ROOT = join(import.meta.dirname, "../..");
const PLACES = [
  "docs",
  "packages/cli/deploy",
  "packages/cluster/alerts",
  ...["backup", "cli", "cluster", "operations"].map((name) => `packages/${name}/src`),
];

/** Matches "restart the NAME", `systemctl stop NAME` and the same as a list of arguments, unless it is a prohibition. */
function stopping(name: string): RegExp {
  const notAnInstruction = String.raw`(?<!(?:not|never|start and) (?:\w+ or )?)`;
  return new RegExp(
    String.raw`${notAnInstruction}\b(?:restart|stop|kill)[ ",\x60]+(?:the |each |every |its |all )?(?:${name})`,
    "i",
  );
}

/** Advice that matches `advice` must have its `safeguard` in the same message or paragraph. */
const HAZARDS = [
  {
    // The Debian and RPM units run `ovn-ctl stop_northd`, which stops both databases. Debian's does not start them again.
    advice: stopping("ovn-northd"),
    safeguard: /ovnha recover|use the gate|RESTART_NORTHD/,
    example: "Done. Now restart ovn-northd with the new release.",
  },
  {
    // Both databases are part of this unit, or of this Deployment. A standalone server has no quorum to protect.
    advice: stopping("(?:deployment[ /])?ovn-central"),
    safeguard: /ovnha gate|standalone/,
    example: 'such as [["systemctl", "stop", "ovn-central"]]',
  },
  {
    // When its unit stops it, ovn-controller deletes its chassis and its tunnels.
    advice: stopping("ovn-controller|ovn-host"),
    safeguard: /--restart/,
    example: "systemctl restart ovn-controller",
  },
  {
    // Debian's servers require the guard, so systemd would stop them with it.
    advice: /(?:stop|restart|disable --now|mask) ovnha-check-dirs/,
    safeguard: /never|do not/i,
    example: "systemctl disable --now ovnha-check-dirs@nb",
  },
  {
    // A member without its file can bootstrap an empty cluster.
    advice: /(?<!not |never )\bstart (?:the|all) (?:missing|stopped) members/i,
    safeguard: /ovnha recover/,
    example: "Stop no member. Start the missing members.",
  },
];

const isUnsafe = (text: string): boolean =>
  HAZARDS.some(({ advice, safeguard }) => advice.test(text) && !safeguard.test(text));

/** Splits a page into paragraphs, list items and table rows, and any other file into its lines without comments. */
function passagesOf(path: string): string[] {
  const text = readFileSync(join(ROOT, path), "utf8");
  if (path.endsWith(".md")) return text.split(/\n(?=\n|- |\||\d+\. )/).map((part) => part.replace(/\s+/g, " "));
  // A part of a remedy has its command on the line after its text.
  const rendered = text.replace(/\n\s*command: ovnha\("/g, " ovnha ");
  return rendered.split("\n").filter((line) => !/^\s*(\/\/|\/?\*)/.test(line));
}

test.each(HAZARDS)("unsafe advice is recognized: $example", ({ example }) => {
  expect(isUnsafe(example)).toBe(true);
});

test("all advice to stop or restart a service names its safeguard", () => {
  const paths = PLACES.flatMap((place) =>
    readdirSync(join(ROOT, place), { recursive: true, encoding: "utf8" }).map((name) => join(place, name)),
  ).filter((path) => /\.(ts|md|yaml|txt|tpl|service)$/.test(path));
  const unsafe = ["README.md", ...paths].flatMap((path) =>
    passagesOf(path)
      .filter(isUnsafe)
      .map((passage) => `${path}: ${passage}`),
  );
  expect(unsafe).toEqual([]);
});

describe("the next step after convert", () => {
  function printed(profile: string, member: object = {}): string {
    const members = [{ name: "m1", address: "10.0.0.1", ssh: "ops@m1", ...member }];
    const site = parseSite(JSON.stringify({ profile, sudo: true, members }), "site.yaml");
    return nextStepText({ northdRestart: northdRestartCommands(site) }, { site: "my site.yaml" });
  }
  const gated = "  ovnha gate --site 'my site.yaml' m1 --wait --no-reboot -- ssh ops@m1 sudo systemctl restart";

  test.each([
    ["debian", [`${gated} ovn-central`]],
    ["rpm-northd", [`${gated} ovn-northd`]],
  ])("restarts the right unit inside the gate: %s", (profile, commands) => {
    expect(printed(profile).match(/^ {2}.*/gm)).toEqual(commands);
  });

  test.each([
    ["rpm", {}],
    ["upstream", {}],
    ["kolla", {}],
    ["microovn", {}],
    ["debian", { sb: false }],
    ["debian", { nb: { start: [["my-nb"]] } }],
    ["debian", { northd: { start: [["my-northd"]], stop: [["true"]] } }],
  ])("guesses no command for %s with %j", (profile, member) => {
    expect(printed(profile, member)).toMatch(/one member at a time.*ovnha gate.*ovnha recover/);
    expect(printed(profile, member)).not.toContain("systemctl");
  });
});
