/** A plan and the identity that the disk guard of a member remembers. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseRemembered } from "@ovnha/backup";
import { expect, onTestFinished, test } from "vitest";
import { CLUSTER, SB } from "../rehearse/states.ts";
import { acts, plan, remembers, site, spares, surveyOf } from "./surveys.ts";

const identity = "/var/lib/ovnha/identity.json";

test("a member that forgets twice in one plan keeps each identity under a name of its own, because no move overwrites", () => {
  const survey = surveyOf((state) => state.with("wiped", ...(state.database === SB ? [2, 3] : [3])), {
    member: (facts) => ({ ...facts, identity }),
  });
  const actions = plan(survey).steps.flatMap((step) => [
    ...step.do,
    ...(step.undo?.kind === "actions" ? step.undo.actions : []),
  ]);
  const names = actions.flatMap((one) =>
    one.kind === "move" && one.at === "m3" && one.from === identity ? one.to : [],
  );
  expect(names).toHaveLength(4);
  expect(new Set(names).size).toBe(4);
});

test("the guard still knows of a lost Southbound after Northbound alone was restored", () => {
  const folder = mkdtempSync(join(tmpdir(), "ovnha-identity-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const own = join(folder, "identity.json");
  const survey = surveyOf((state) => state.with("wiped", 1, 2, 3), {
    member: (facts) => ({ ...facts, identity: own }),
    history: remembers(CLUSTER),
    backups: spares({}),
  });
  expect(acts(plan(survey))).not.toContain("guard");
  const planned = plan(survey, { northboundFirst: true });
  expect(acts(planned).join()).toContain("forget,guard,place,start");

  const [action] = planned.steps.find(({ id }) => id === "guard")?.do ?? [];
  if (action?.kind !== "run") throw new Error("the step has no command");
  const [program, ...args] = action.command;
  const southbound = site.members[0]?.databases.sb.file;
  const runWith = (file: string, enabled = "ovnha-check-dirs@sb.service") => {
    writeFileSync(join(folder, "systemctl"), `#!/bin/sh\ncase $3 in ${enabled}) ;; *) exit 1;; esac\n`, {
      mode: 0o755,
    });
    const env = { PATH: `${folder}:${process.env["PATH"]}` };
    execFileSync(
      program,
      args.map((word) => (word === southbound ? file : word)),
      { env },
    );
  };
  runWith(folder);
  // A guard of both databases would keep the restored Northbound off.
  for (const enabled of ["ovnha-check-dirs.service", "*", "none"]) runWith(join(folder, "missing.db"), enabled);
  expect(existsSync(own)).toBe(false);
  runWith(join(folder, "missing.db"));
  expect(parseRemembered(readFileSync(own, "utf8"), own).files).toMatchObject([{ database: SB, path: southbound }]);
  writeFileSync(own, "what the guard has learned");
  runWith(join(folder, "missing.db"));
  expect(readFileSync(own, "utf8")).toBe("what the guard has learned");
});
