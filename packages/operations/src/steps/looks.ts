/** Steps that only read: they show the operator what the plan is based on. */
import type { Site } from "@ovnha/cluster/internal/core";
import { appctl } from "../plan/site.ts";
import { type Step, step } from "../plan/step.ts";

/** Shows `cluster/status` of one member. A member that does not answer does not stop the plan. */
export function statusLook(site: Site, member: string, database: string, title?: string): Step {
  return step({
    id: `look.${member}`,
    phase: "look",
    title: title ?? `Read \`cluster/status\` for ${database} on ${member}`,
    database,
    member,
    do: [{ ...appctl(site, member, database, "cluster/status", database), mayFail: true }],
    acts: false,
  });
}
