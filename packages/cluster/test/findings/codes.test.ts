import { describe, expect, it } from "vitest";
import { FINDINGS } from "../../src/findings/index.ts";
import { assess, type Expected, type Finding } from "../../src/index.ts";
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { CASES, OVER_TIME } from "./cases.ts";
import { INCIDENTS } from "./incidents.ts";

function found(built: SampleCluster, expected?: Expected): readonly Finding[] {
  return assess(built.observation(), expected === undefined ? {} : { expected }).databases[0]?.findings ?? [];
}

describe("the catalogue", () => {
  it("shows every class of incident, and each finding belongs to one", () => {
    expect(Object.values(INCIDENTS).flat().sort()).toEqual(Object.keys(FINDINGS).sort());
  });

  it("says what each finding means and what to do, in whole sentences", () => {
    for (const [code, { title, explanation, remedy }] of Object.entries(FINDINGS)) {
      expect(title, code).toMatch(/^([a-z]|TLS ).*[^.]$/);
      for (const text of [explanation, remedy.text, remedy.untilConfirmed ?? "None."])
        expect(text, code).toMatch(/^[A-Z`].*\.$/);
    }
  });

  it("has a case for every code", () => {
    const covered = new Set<string>([...CASES.map(({ code }) => code), ...OVER_TIME]);
    expect(Object.keys(FINDINGS).filter((code) => !covered.has(code))).toEqual([]);
  });

  it.each([1, 3, 5, 7])("says nothing of %i members that are well", (size) => {
    expect(found(new SampleCluster(size), { members: size })).toEqual([]);
  });

  it.each(CASES.map((one) => [one.code, one] as const))("%s", (code, { make, size = 3, expected }) => {
    const built = new SampleCluster(size);
    make(built);
    const findings = found(built, expected);
    const finding = findings.find((one) => one.code === code);
    expect(finding, `among ${findings.map((one) => one.code).join(", ")}`).toBeDefined();
    expect(finding?.evidence.length).toBeGreaterThan(0);
  });

  function firstCase(code: string) {
    const { make, size = 3, expected } = CASES.find((one) => one.code === code)!;
    const built = new SampleCluster(size);
    make(built);
    return found(built, expected).find((one) => one.code === code);
  }

  it("defines and reports removing-live-member as info", () => {
    const code = "removing-live-member";
    expect([FINDINGS[code].severity, firstCase(code)?.severity]).toEqual(["info", "info"]);
  });

  it.each(["disk-full", "send-backlog"])("prints the sizes of %s with units", (code) => {
    expect(firstCase(code)?.evidence[0]?.text).toMatch(/\d (B|[KMG]iB) /);
  });

  it("proposes nothing destructive on the word of one", () => {
    for (const { make, size = 3, expected } of CASES) {
      const built = new SampleCluster(size);
      make(built);
      for (const { code, remedy, witnesses } of found(built, expected)) {
        if (remedy.isDestructive) expect(witnesses.length, code).toBeGreaterThanOrEqual(2);
        // Only the rules that say so may be destructive at all.
        if (remedy.isDestructive) expect(FINDINGS[code].remedy.untilConfirmed, code).toBeDefined();
      }
      // And of any single member's word alone, nothing at all.
      for (const member of built.members) {
        const alone = { ...built.observation(), databases: [{ database: "OVN_Southbound", members: [member] }] };
        const findings = assess(alone).databases[0]?.findings ?? [];
        expect(
          findings.filter(
            ({ remedy, evidence }) =>
              remedy.isDestructive && !evidence.some(({ source }) => source === "log" || source === "file"),
          ),
        ).toEqual([]);
      }
    }
  });
});
