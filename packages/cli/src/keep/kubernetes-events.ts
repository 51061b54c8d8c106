/** Turns the keeper's events into Kubernetes Events. */
import type { Site } from "@ovnha/cluster";
import { describeSetAside, type PodSpec, publishEvent } from "@ovnha/cluster/internal";
import type { KeeperEvent } from "@ovnha/operations";
import { RunnerError } from "@ovnha/runner";
import type { Terminal } from "../terminal/terminal.ts";
import type { Failure } from "./post.ts";

export type PostedEvent = { readonly at: string; readonly event: string; readonly text: string };

const NORMAL_EVENTS = ["idle", "acting", "done", "quorum", "rescued", "backed-up", "protection-restored"];

type Warning = Omit<PostedEvent, "at">;

/** Returns the Warning for members that have lost their data. */
export function wipeWarning(database: string, members: readonly string[]): Warning {
  return {
    event: "member-wiped",
    text: `Lost: the ${database} database on ${members.join(", ")}. Its files were wiped, or their disk is not mounted`,
  };
}

/** Returns the Warning that precedes the `Done` of a costly action. It begins with the loss, because dashboards truncate messages. */
export function lossWarning({ event, text, action, losses = [], setAside = [] }: KeeperEvent): Warning | undefined {
  if (event !== "done") return undefined;
  if (action === "contain")
    return {
      event: "cluster-stopped",
      text: `Stopped database servers that have lost the site's data. Action: ${text}`,
    };
  const lost = [...losses, ...setAside.map(describeSetAside)];
  return lost.length === 0 ? undefined : { event: "data-lost", text: `Lost: ${lost.join("; ")}` };
}

/** Returns the cluster of the database pods, if this process runs in a pod too. */
export function ownCluster({ members }: Site, environment: Terminal["environment"]): PodSpec | undefined {
  if (environment["KUBERNETES_SERVICE_HOST"] === undefined) return undefined;
  return members.map(({ tools }) => tools).find((tools) => tools.kind === "pod");
}

/** Publishes an event, and returns why that failed. An older chart does not grant the permission. */
export async function sendToKubernetes(
  cluster: PodSpec,
  { at, event, text }: PostedEvent,
): Promise<Failure | undefined> {
  const type = NORMAL_EVENTS.includes(event) ? "Normal" : "Warning";
  const reason = event.replace(/(?:^|-)(\w)/g, (_match, letter: string) => letter.toUpperCase());
  try {
    await publishEvent(cluster, { type, reason, message: text, at });
    return undefined;
  } catch (error) {
    const isDenied = error instanceof RunnerError && error.isDenied === true;
    const cause = isDenied ? "the service account lacks the permission. Upgrade the chart" : (error as Error).message;
    return { text: `cannot create a Kubernetes Event: ${cause}`, isFinal: isDenied };
  }
}
