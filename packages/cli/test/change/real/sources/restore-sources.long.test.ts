/**
 * Every documented way to restore gives real servers the rows of the source. Real tools make the inputs, and the files keep the times
 * that those tools give them. When the manual gains a source, a packing or a form of `--at`, add a row to one of the groups.
 */
import { realOvs } from "@ovnha/testkit";
import { describe } from "vitest";
import { CONTINUOUS_BACKUPS, PERIODIC_BACKUPS } from "./backup-forms.ts";
import { MEMBER_FILES, MEMBER_LOGS } from "./member-forms.ts";
import { describeGroup } from "./run-forms.ts";
import { STANDALONE_FILES, TOOL_OUTPUT } from "./tool-forms.ts";

const GROUPS = [PERIODIC_BACKUPS, MEMBER_FILES, MEMBER_LOGS, CONTINUOUS_BACKUPS, STANDALONE_FILES, TOOL_OUTPUT];

describe.skipIf(realOvs() === "skip")("restore from", () => {
  for (const group of GROUPS) describeGroup(group);
});
