/** Starts of servers where one pod runs both databases of a member. */
import type { Site } from "@ovnha/cluster/core";
import { alsoDown, serviceActions } from "../plan/site.ts";
import type { Step } from "../plan/step.ts";
import type { Server } from "../survey/server.ts";
import type { Decision } from "./decision.ts";

/** Whether a restart of the server replaces a pod with both databases. */
export function isInPod(site: Site, { database }: Decision, { name }: Server): boolean {
  return site.profile.pods !== undefined && alsoDown(site, "restart", name, database).length > 0;
}

/** Kubernetes starts a crashed container only after up to 5 minutes, and a new pod at once. */
export function podActions(site: Site, { database }: Decision, { name }: Server): Step["do"] {
  const allow = serviceActions(site, "start", name, [database]).filter(({ kind }) => kind === "run");
  return [...serviceActions(site, "restart", name, [database]), ...allow];
}
