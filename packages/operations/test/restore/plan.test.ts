import { describe, expect, test } from "vitest";
import { findProfile } from "@ovnha/cluster/internal/core";
import { type Action, planRestore, renderPlan, type RestorePlan } from "../../src/index.ts";
import { initialState } from "../../src/plan/progress.ts";
import { checkPlan } from "../../src/plan/schema.ts";
import type { MemberDatabaseFacts, RestoreFacts, RowReference, SourceFacts } from "../../src/survey/facts.ts";
import { CID, DOWN, makeFacts, makeSite, NOW_MS, SOURCE, sidOf, up } from "../support/scene.ts";

const ids = (plan: RestorePlan): string[] => plan.steps.map(({ id }) => id);
const codes = ({ blockers, warnings }: RestorePlan): string[] => [
  ...blockers.map(({ code }) => `refuse ${code}`),
  ...warnings.map(({ code }) => `warn ${code}`),
];
const isRefused = ({ blockers }: RestorePlan): boolean => blockers.length > 0;
const SB: SourceFacts = { ...SOURCE, database: "sb", databaseName: "OVN_Southbound", path: "/backup/sb.db" };

describe("the plan for a lost cluster", () => {
  const actionsOf = (plan: RestorePlan, step: string): readonly Action[] =>
    plan.steps.find(({ id }) => id === step)?.do ?? [];

  test("the operator reads that a message is sent to a Raft port", () => {
    expect(renderPlan(planRestore(makeSite(), makeFacts()))).toContain("become_leader");
  });

  test("on plain hosts: new files are at the hosts before servers stop, old ones are away before new ones are in place", () => {
    const plan = planRestore(makeSite(), makeFacts());
    expect(codes(plan)).toEqual([]);
    expect(ids(plan)).toEqual(
      "preflight convert.nb create.nb send stop move place start count.nb verify.nb backup prove.nb prove.rows.nb prove.room".split(
        " ",
      ),
    );
    const sent = actionsOf(plan, "send").filter(({ kind }) => kind === "put");
    expect(sent).toHaveLength(3);
    expect(sent[0]).toMatchObject({
      to: "/var/lib/ovn/ovnha-restore-0a0b0c0d/ready/ovnnb_db.db",
      owner: { user: "ovn" },
      mode: 0o600,
    });
    const files = actionsOf(plan, "create.nb").filter((action) => action.kind === "create-cluster");
    const servers = Object.fromEntries(files.map(({ sid, address }) => [sid, address]));
    expect(Object.values(servers)).toEqual([1, 2, 3].map((n) => `tcp:10.0.0.${n}:6643`));
    for (const { finished } of files) expect(finished).toEqual({ ...files[0]?.finished, servers, index: 100 * NOW_MS });
    expect(plan.clients).toEqual([]);
  });

  test("while servers are stopped, files are only renamed, and all members of both databases side by side", () => {
    const plan = planRestore(makeSite(), makeFacts(undefined, [SOURCE, SB]));
    expect(codes(plan)).toEqual([]);
    const order = ids(plan);
    const stopped = plan.steps.slice(order.indexOf("stop") + 1, order.indexOf("start"));
    expect(stopped.map(({ id }) => id)).toEqual(["move", "place"]);
    for (const { do: actions } of stopped) {
      expect([...new Set(actions.map(({ kind }) => kind))].filter((kind) => kind !== "folder")).toEqual(["move"]);
      expect(new Set(actions.map(({ lane }) => lane)).size).toBe(6);
    }
  });

  test("of Kube-OVN: every member gets a finished file, so the order of the site file does not matter", () => {
    const plan = planRestore(makeSite(findProfile("kube-ovn")), makeFacts());
    expect(actionsOf(plan, "place")).toMatchObject(["n1", "n2", "n3"].map((at) => ({ at })));
    expect(plan.clients).toEqual([]);
  });

  test.each(["kube-ovn", "debian"])("on %s, Southbound cannot be both regenerated and restored", (profile) => {
    const facts = { ...makeFacts(), sources: [SOURCE, SB] };
    const restore = (rebuildSouthbound: boolean): string[] =>
      codes(planRestore(makeSite(findProfile(profile)), facts, { rebuildSouthbound, accept: ["SOURCE_MISMATCH"] }));
    expect(restore(true)).toEqual(["refuse SOURCE_MISMATCH", ...restore(false)]);
  });

  test("on Kube-OVN with a new Southbound, all members restart together, and the first gets a standalone file with UID 65534", () => {
    const missing = (): MemberDatabaseFacts => ({ ...DOWN, file: undefined });
    const profile = findProfile("kube-ovn");
    const plan = planRestore(makeSite(profile), makeFacts(missing), { rebuildSouthbound: true });
    expect(codes(plan)).toEqual(["warn OWNER_UNKNOWN"]);
    expect(ids(plan)).toEqual(
      "preflight convert.nb send freeze stop move place start count.nb thaw verify.nb verify.sb backup clients prove.nb prove.sb prove.rows.nb refill prove.northd prove.pods.app=ovn-central prove.pods.app=kube-ovn-controller prove.ping prove.room".split(
        " ",
      ),
    );
    expect(actionsOf(plan, "send").filter(({ kind }) => kind === "put")).toMatchObject([
      {
        at: "n1",
        from: "/work dir/nb.standalone.db",
        mode: 0o600,
        owner: { user: "65534", group: "65534" },
      },
    ]);
    expect(actionsOf(plan, "place")).toMatchObject([{ at: "n1", to: "/etc/origin/ovn/ovnnb_db.db" }]);
    const moved = actionsOf(plan, "move").flatMap((action) =>
      action.kind === "move" && action.at === "n2" ? [action.from] : [],
    );
    expect(moved).toEqual(
      ["nb", "sb"].flatMap((key) => ["hdr", "db"].map((end) => `/etc/origin/ovn/ovn${key}_db.${end}`)),
    );
  });

  test("from a member's own file, which is fetched before any server stops", () => {
    const source: SourceFacts = { ...SOURCE, at: "n2", path: "/var/lib/ovn/ovnnb_db.db", kind: "clustered file" };
    const order = ids(planRestore(makeSite(), makeFacts(undefined, [source])));
    expect(order.slice(1, 7)).toEqual(["fetch.nb", "convert.nb", "create.nb", "send", "stop", "move"]);
  });

  const changed = (change: Partial<SourceFacts>): SourceFacts[] => [{ ...SOURCE, ...change }];
  const one = (change: Partial<MemberDatabaseFacts>) =>
    makeFacts((name) => (name === "n2" ? { ...DOWN, ...change } : DOWN));
  const unreachable: RestoreFacts = {
    ...makeFacts(),
    members: [
      ...makeFacts().members.slice(0, 2),
      { name: "n3", where: "ssh n3", reachable: false, reason: "no route" },
    ],
  };
  test.each<[string, RestoreFacts, string[]]>([
    ["never verified", makeFacts(undefined, changed({ verifiedMs: undefined })), ["refuse SOURCE_UNVERIFIED"]],
    [
      "damaged",
      makeFacts(undefined, changed({ problems: ["its hash differs"], verifiedMs: undefined })),
      ["refuse SOURCE_DAMAGED"],
    ],
    ["old", makeFacts(undefined, changed({ takenMs: NOW_MS - 25 * 3_600_000 })), ["refuse SOURCE_OLD"]],
    ["from tomorrow", makeFacts(undefined, changed({ takenMs: NOW_MS + 25 * 3_600_000 })), ["warn SOURCE_OLD"]],
    [
      "of another database",
      makeFacts(undefined, changed({ databaseName: "Open_vSwitch" })),
      ["refuse SOURCE_MISMATCH"],
    ],
    ["of a kicked server", makeFacts(undefined, changed({ left: true })), ["refuse SOURCE_LEFT"]],
    ["of unknown origin", makeFacts(undefined, changed({ addresses: undefined })), ["warn SOURCE_CLUSTER"]],
    [
      "of another cluster than the members' files",
      makeFacts(() => ({ ...DOWN, fileCid: sidOf("n1") })),
      ["refuse SOURCE_CLUSTER"],
    ],
    ["good, a path of the southbound database", one({ fileDatabase: "OVN_Southbound" }), ["refuse FILE_MISMATCH"]],
    ["with an uncertain tail", makeFacts(undefined, changed({ uncommitted: 3 })), ["warn SOURCE_UNCOMMITTED"]],
    ["with an older schema", makeFacts(undefined, changed({ schemaVersion: "6.9.0" })), ["warn SCHEMA_OLD"]],
    ["with a newer schema", makeFacts(undefined, changed({ schemaVersion: "7.10.0" })), ["warn SCHEMA_NEW"]],
    ["none", makeFacts(undefined, []), ["refuse SOURCE_MISMATCH"]],
    [
      "two that were not taken together",
      makeFacts(undefined, [SOURCE, { ...SB, setId: "other" }]),
      ["refuse PAIR_APART"],
    ],
    [
      "the files of a member, one database idle for hours",
      makeFacts(
        undefined,
        [SOURCE, SB].map((source, index) => ({
          ...source,
          kind: "clustered file" as const,
          setId: undefined,
          takenMs: NOW_MS - index * 7_200_000,
        })),
      ),
      [],
    ],
    ["good, a member out of reach", unreachable, ["refuse MEMBER_UNREACHABLE"]],
    ["good, no folder", one({ folder: "missing" }), ["refuse FOLDER"]],
    ["good, a folder of others", one({ folder: "not writable" }), ["refuse FOLDER"]],
    ["good, no room", one({ freeBytes: (1 << 20) - 1 }), ["refuse SPACE"]],
    ["good, room enough", one({ freeBytes: 1 << 20 }), []],
    ["good, a lock that cannot be seen", one({ lock: "unknown" }), ["refuse LOCK_UNKNOWN"]],
    ["good, the cluster alive", makeFacts((name) => up(name)), ["refuse STILL_ALIVE", "warn SOURCE_BEHIND"]],
    [
      "good, the leader frozen",
      makeFacts((name) => (name === "n1" ? { ...up(name), server: undefined } : up(name))),
      ["refuse STILL_ALIVE", "warn SOURCE_BEHIND"],
    ],
    [
      "good, two servers run and do not answer",
      makeFacts((name) => (name === "n1" ? DOWN : { ...up(name), server: undefined })),
      ["refuse STILL_ALIVE"],
    ],
    [
      "good, older than a stopped member's file",
      { ...makeFacts(), references: [{ database: "nb", what: "n1's file", rows: {}, cid: CID, index: 41 }] },
      ["refuse SOURCE_BEHIND"],
    ],
    [
      "without a log index, and older than a stopped member's file",
      {
        ...makeFacts(
          () => ({ ...DOWN, file: DOWN.file && { ...DOWN.file, modifiedMs: NOW_MS } }),
          changed({ cid: undefined, index: undefined }),
        ),
        references: [{ database: "nb", member: "n1", what: "n1's file", rows: { ACL: 1 }, cid: CID, index: 41 }],
      },
      ["refuse SOURCE_BEHIND"],
    ],
    ["good, one of three alive", makeFacts((name) => (name === "n1" ? up(name) : DOWN)), ["refuse SOURCE_BEHIND"]],
    ["cut at a time, the cluster alive", makeFacts((name) => up(name), changed({ gaps: [] })), ["refuse STILL_ALIVE"]],
    [
      "cut at a time, one of three alive",
      makeFacts((name) => (name === "n1" ? up(name) : DOWN), changed({ gaps: [] })),
      ["warn SOURCE_BEHIND"],
    ],
    [
      "cut at a time, without an earlier write",
      makeFacts(undefined, changed({ gaps: ["a write is missing"] })),
      ["refuse SOURCE_ENDS_EARLY"],
    ],
    ["truncated", makeFacts(undefined, changed({ truncation: "it is too short" })), ["refuse SOURCE_BEHIND"]],
    ["in place of a damaged one", makeFacts(undefined, changed({ passedOver: ["new.db"] })), ["refuse SOURCE_DAMAGED"]],
    [
      "of a standby",
      makeFacts(undefined, changed({ lastCurrent: { path: "/backup/active.db", takenMs: 0 } })),
      ["refuse SOURCE_BEHIND"],
    ],
    ["good, no room to work", { ...makeFacts(), workFreeBytes: 3 }, ["refuse SPACE"]],
  ])("a source: %s", (_what, facts, expected) => {
    const plan = planRestore(makeSite(), facts);
    expect(codes(plan)).toEqual(expected);
    expect(isRefused(plan)).toBe(expected.some((code) => code.startsWith("refuse")));
    for (const { code, remedy = "" } of plan.blockers)
      if (remedy.includes("--accept"))
        expect(isRefused(planRestore(makeSite(), facts, { accept: [code] }))).toBe(false);
  });

  const rows = (more: Record<string, number>): RowReference[] => [
    { database: "nb", what: "n1's file", rows: { NB_Global: 1, ...more } },
    { database: "sb", what: "another database", rows: { Chassis: 1_000_000 } },
  ];
  test.each<[string, Record<string, number>, RowReference[], string | undefined]>([
    ["the same rows", { Logical_Switch: 300 }, rows({ Logical_Switch: 300 }), undefined],
    ["some fewer", { Logical_Switch: 200 }, rows({ Logical_Switch: 300 }), undefined],
    ["none", {}, rows({ Logical_Switch: 300 }), "has only 0 rows, but n1's file has 301"],
    [
      "a small part",
      { Logical_Switch: 100 },
      rows({ Logical_Switch: 300 }),
      "has only 100 rows, but n1's file has 301",
    ],
    [
      "none of one table",
      { Logical_Switch: 300 },
      rows({ Logical_Switch: 300, ACL: 40 }),
      "has none of the 40 ACL rows that n1's file has",
    ],
  ])("a source with %s of what the members have", (_what, has, references, message) => {
    const facts = { ...makeFacts(undefined, changed({ rows: has })), references };
    const plan = planRestore(makeSite(), facts);
    expect(plan.blockers.map(({ text }) => text)).toEqual(message === undefined ? [] : [`${SOURCE.path} ${message}`]);
    expect(isRefused(plan)).toBe(message !== undefined);
    expect(isRefused(planRestore(makeSite(), facts, { accept: ["SOURCE_SMALLER"] }))).toBe(false);
  });

  test("only a backup must still have the rows that were counted: a server appends to its file", () => {
    const expected = (change: Partial<SourceFacts>) => {
      const plan = planRestore(makeSite(), makeFacts(undefined, changed(change)));
      const [action] = actionsOf(plan, "convert.nb");
      return action?.kind === "convert" ? action.expect.rows : "no action";
    };
    expect(expected({})).toEqual(SOURCE.rows);
    expect(expected({ kind: "clustered file" })).toBeUndefined();
    expect(expected({ problems: ["damaged"] })).toEqual(SOURCE.rows);
  });

  test("a source without any row is refused, also if nothing is left to compare it with", () => {
    const plan = planRestore(makeSite(), makeFacts(undefined, changed({ rows: {} })));
    expect(codes(plan)).toEqual(["refuse SOURCE_SMALLER"]);
  });

  test("databases and the work folder on one disk need room for all of them", () => {
    const GIGA = 1e9;
    const sources = [SOURCE, SB].map((source) => ({ ...source, contentBytes: GIGA, sizeBytes: GIGA }));
    const free = (freeBytes: number): RestoreFacts => ({
      ...makeFacts(() => ({ ...DOWN, freeBytes, disk: "local 8" }), sources),
      workFreeBytes: freeBytes,
      workDisk: "local 8",
    });
    // Six new files, twice as large in the end; and in the work folder six files for each database.
    expect(planRestore(makeSite(), free(24 * GIGA)).blockers).toEqual([]);
    const [full, ...others] = planRestore(makeSite(), free(24 * GIGA - 1)).blockers;
    expect(full).toMatchObject({ code: "SPACE", text: expect.stringMatching(/22\.3 GiB.*22\.4 GiB/) });
    expect(others).toEqual([]);
  });

  test("two members at one address, an even number, no commands", () => {
    const cluster = makeSite();
    const [first, second] = cluster.members;
    if (first === undefined || second === undefined) throw new Error("two members are wanted");
    const bare = { ...first.databases.nb, stop: [] };
    const members = [
      { ...first, databases: { nb: bare, sb: bare } },
      { ...second, addresses: first.addresses },
    ];
    const facts = { ...makeFacts(), members: makeFacts().members.slice(0, 2) };
    expect(codes(planRestore({ ...cluster, members }, facts))).toEqual([
      "refuse ADDRESS",
      "refuse NO_COMMANDS",
      "warn MEMBER_COUNT",
    ]);
  });
});

test("members get more time to connect for a large source; where they have to join, the operator gets a warning", () => {
  const facts = makeFacts(undefined, [{ ...SOURCE, contentBytes: 1e9 }]);
  const { steps, warnings } = planRestore(makeSite(), facts);
  expect(steps.find(({ id }) => id === "start")?.waitMs).toBe(1_180_000);
  expect(warnings).toEqual([]);
  const joined = planRestore(makeSite(findProfile("kube-ovn")), facts, { rebuildSouthbound: true });
  expect(codes(joined)).toContain("warn SOURCE_LARGE");
});

test("two backups of different sets are not said to be 0 minutes apart", () => {
  const textOf = (apartMs: number) =>
    planRestore(makeSite(), makeFacts(undefined, [SOURCE, { ...SB, setId: "other", takenMs: SB.takenMs - apartMs }]))
      .blockers[0]?.text;
  expect(textOf(0)).toMatch(/not taken together$/);
  for (const apartMs of [100, 5_000]) expect(textOf(apartMs)).not.toMatch(/ 0 /);
});

describe("a plan in print", () => {
  const nasty = "x\n\u001b[31m`|*'$(x)";
  const plan = planRestore(
    makeSite(undefined, ["n1", nasty, "n3"]),
    makeFacts(undefined, undefined, ["n1", nasty, "n3"]),
  );
  test("has every step, path and id, and no name breaks a line or controls a terminal", () => {
    const text = renderPlan(plan);
    expect(text.match(/^ {1,2}\d+\. /gm)).toHaveLength(plan.steps.length);
    // biome-ignore lint/suspicious/noControlCharactersInRegex: that there are none is what is tested.
    expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f]/);
    expect(text).toContain("d0000000-0000-4000-8000-000000000000");
    expect(text).toContain("/var/lib/ovn/ovnha-restore-0a0b0c0d/old");
    expect(renderPlan(plan, { brief: true }).length).toBeLessThan(text.length / 2);
  });
  test("shows how far it has come, and what is left to the operator", () => {
    const good = planRestore(makeSite(findProfile("kube-ovn")), makeFacts(), { rebuildSouthbound: true });
    const steps = new Map(good.steps.map(({ id }) => [id, "done" as const]));
    const state = { ...initialState(good), steps, closed: "done" as const };
    const after = renderPlan(good, { state, brief: true });
    expect(after).toMatch(/\[manual\] Reset .*\d kinds?/);
    expect(good.clients.length).toBeGreaterThan(0);
    expect(after.match(/^ +run {4}.*rollout restart.*#/gm)?.length).toBeGreaterThan(0);
    expect(after.match(/\[done\]/g)).toHaveLength(good.steps.length - 1);
  });
  test("as Markdown keeps its lists whole", () => {
    const lines = renderPlan(plan, { format: "markdown" }).trimEnd().split("\n");
    expect(lines.filter((line) => /^\d+\. /.test(line))).toHaveLength(plan.steps.length);
    expect(lines.filter((line) => !/^(# .*|- .*|\d+\. .*| {3}- .*|)$/.test(line))).toEqual([]);
  });
  test("as JSON is what it was", () => {
    const stored = JSON.parse(renderPlan(plan, { format: "json" }));
    expect(stored).toEqual(plan);
    expect(checkPlan(stored)).toEqual(plan);
  });
});

test("servers that run without answering are refused; once that is accepted, their answer does not stop the plan", () => {
  const silent = makeFacts(() => ({ ...DOWN, lock: "held" }));
  expect(codes(planRestore(makeSite(), silent))).toContain("refuse STILL_ALIVE");
  const lostOf = (facts: RestoreFacts) =>
    planRestore(makeSite(), facts, { accept: ["STILL_ALIVE"] }).steps.find(({ id }) => id === "stop")?.before[0];
  expect(lostOf(silent)).toMatchObject({ kind: "lost", acceptedUntilMs: expect.any(Number) });
  expect(lostOf(makeFacts())).not.toHaveProperty("acceptedUntilMs");
});

test("on Kube-OVN, an undo resets the agents only if no other cluster than the site's own can come back", () => {
  const platform = { held: [], isFrozen: false, unlabelled: [], scaleUp: [], scaleUpController: [] };
  const site = { ...makeSite(findProfile("kube-ovn")), platform };
  const lastOfUndo = (ofN1: Partial<MemberDatabaseFacts>) => {
    const facts = makeFacts((name) => ({ ...DOWN, fileCid: CID, ...(name === "n1" ? ofN1 : {}) }), [SOURCE, SB]);
    const plan = planRestore(site, facts);
    expect(checkPlan(JSON.parse(JSON.stringify(plan)))).toEqual(plan);
    const undo = plan.steps.find(({ id }) => id === "start")?.undo;
    return undo?.kind === "actions" ? undo.actions.at(-1)?.kind : undefined;
  };
  expect([{}, { fileCid: sidOf("n1") }, { file: undefined }].map(lastOfUndo)).toEqual(["reset", "tell", "tell"]);
});
