/** The pictures say what the run says; the report is opened in a browser. */
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { HTML_SCRIPT } from "../src/picture/html-script.ts";
import { findScenario, report, mermaid, simulate, storyOf, timeline } from "../src/index.ts";
import { lanesOf } from "../src/picture/lanes.ts";

const scenario = findScenario("s1");
const run = simulate(scenario, { seed: 1, trace: "full" });

test("lanes cover the whole run, without holes, and say who led", () => {
  for (const { stretches } of lanesOf(run)) {
    expect(stretches[0]?.fromUs).toBe(0);
    expect(stretches.at(-1)?.toUs).toBe(run.endUs);
    for (let i = 1; i < stretches.length; i++) expect(stretches[i]?.fromUs).toBe(stretches[i - 1]?.toUs);
  }
  const atEnd = lanesOf(run).filter(({ stretches }) => stretches.at(-1)?.state === "leader");
  expect(atEnd.map(({ member }) => member)).toEqual([run.leader]);
});

test("the timeline has a line for each member, the writes and the scale", () => {
  const lines = timeline(run, 60);
  expect(lines.slice(0, 4).map((line) => line.split(" ")[0])).toEqual(["m1", "m2", "m3", "writes"]);
  expect(lines[3]).toMatch(/·/);
  for (const line of lines.slice(0, 4)) expect(line.length).toBe(67);
});

test("the story tells the faults and the leaders in order, and no more lines than asked for", () => {
  const story = storyOf(run);
  expect(story.join("\n")).toMatch(
    /m1 leads term 1[\s\S]*m1: is killed[\s\S]*m2: is killed[\s\S]*m3: is killed[\s\S]*leads term/,
  );
  const short = storyOf(run, { limit: 5 });
  expect(short).toHaveLength(6);
  expect(short[5]).toMatch(/… and \d+ more/);
});

test("attempts that lead to nothing are told once", () => {
  const lost = simulate(findScenario("s5"), { seed: 1 });
  expect(lost.elections).toBeGreaterThan(50);
  expect(storyOf(lost).length).toBeLessThan(60);
});

test("the sequence diagram is one that mermaid reads", () => {
  const [first, ...lines] = mermaid(run).trimEnd().split("\n");
  expect(first).toBe("sequenceDiagram");
  for (const line of lines)
    expect(line).toMatch(/^ {2}(participant m\d|m\d->>m\d: [a-z_]+( t\d+)?|Note over m\d: [^;#<>{}]+)$/);
});

const CHROMIUM = ["chromium", "chromium-browser", "google-chrome"].find(
  (name) => spawnSync(name, ["--version"]).error === undefined,
);

const hashOf = (script: string): string => createHash("sha256").update(script).digest("base64");

/** The page after its script has run, and after `more` has. */
function opened(html: string, more: string): string {
  const folder = mkdtempSync(join(tmpdir(), "quorum-html-"));
  try {
    const file = join(folder, "report.html");
    // The page allows its own script alone: that rule stays, and gets one more script.
    const open = html.replace("script-src ", `script-src 'sha256-${hashOf(more)}' `);
    writeFileSync(file, open.replace("</body>", `<script>${more}</script></body>`));
    const args = [
      "--headless",
      "--no-sandbox",
      "--disable-gpu",
      "--dump-dom",
      `--user-data-dir=${folder}/profile`,
      `file://${file}`,
    ];
    return execFileSync(CHROMIUM ?? "", args, {
      encoding: "utf8",
      timeout: 50_000,
      stdio: ["ignore", "pipe", "ignore"],
    });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

type Seen = {
  readonly clock: string;
  readonly members: readonly string[];
  readonly past: number;
  readonly lanes: number;
};

/** Goes to some moments by the slider and by keys, and leaves on the page what it showed there. */
const MOVES = `
const seen=[],key=name=>document.dispatchEvent(new KeyboardEvent("keydown",{key:name,bubbles:true}));
const go=at=>{slider.value=at;slider.oninput()};
const look=()=>seen.push({clock:clock.textContent,members:[...body.rows].map(({cells})=>cells[0].textContent+" "+cells[1].textContent),past:document.querySelectorAll("#story .past").length,lanes:near.querySelectorAll(".name").length});
look();go(0);look();go(15000000);look();go(0);key("n");key("n");look();key("p");look();
const pre=document.createElement("pre");pre.id="seen";pre.textContent=JSON.stringify(seen);document.body.append(pre);
`;

describe("the report", () => {
  const html = report(run, scenario);

  test("is under a megabyte, asks for nothing from elsewhere, and escapes what it is given", () => {
    expect(html.length).toBeLessThan(1_000_000);
    expect(html).not.toMatch(/(src|href)\s*=/);
    const evil = report(run, { ...scenario, title: `</title><script>alert(1)</script>`, reason: "<b>" });
    expect(evil).not.toContain("<script>alert");
  });

  test("allows no script but its own, and escapes the names of members", () => {
    const hash = hashOf(HTML_SCRIPT);
    expect(html).toContain(`default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-${hash}'`);
    const evil = '"><img src=x onerror=alert(1)>';
    const renamed = JSON.parse(JSON.stringify(run).replaceAll('"m2"', JSON.stringify(evil))) as typeof run;
    const page = report({ ...renamed, traceHash: evil }).replace(
      /<script type="application\/json"[\s\S]*?<\/script>/,
      "",
    );
    expect(page).not.toContain("<img");
  });

  test("has no links that run scripts", () => {
    const links = ["javascript:alert(1)", " java\nscript:alert(1)", "data:text/html,x", "https://example.org/a"].map(
      (href) => ({ text: "next", href, isHere: false }),
    );
    expect(report(run, { ...scenario, links }).match(/<a href="[^"]*"/g)).toEqual(['<a href="https://example.org/a"']);
  });

  test("links to the other pages of a story, each named", () => {
    const links = [
      { text: "1. <too fast>", href: "1.html", isHere: true },
      { text: "2. well done", href: "2.html", isHere: false },
    ];
    const page = report(run, { ...scenario, links });
    expect(page).toContain('aria-current="page">1. &#60;too fast&#62;');
    expect(page).toContain('<a href="2.html">2. well done</a>');
  });

  test.skipIf(CHROMIUM === undefined && process.env["OVNHA_REQUIRE_OVS"] !== "1")(
    "opens in a browser; the slider shows any moment",
    () => {
      const page = opened(html, MOVES);
      const seen = JSON.parse(/<pre id="seen">(.*?)<\/pre>/.exec(page)?.[1] ?? "[]") as readonly Seen[];
      const [first, atStart, between, next, back] = seen;
      // It opens at the first fault.
      expect(first?.clock).toBe("10.000 s");
      expect(atStart?.members[0]).toBe("m1 leader");
      expect(between).toMatchObject({ clock: "15.000 s", members: ["m1 down", "m2 down", "m3 down"], lanes: 3 });
      expect(between?.past).toBeGreaterThan(5);
      // By keyboard alone: n and p go from event to event.
      expect(Number.parseFloat(next!.clock)).toBeGreaterThan(10);
      expect(Number.parseFloat(back!.clock)).toBeLessThan(Number.parseFloat(next!.clock));
    },
  );
});
