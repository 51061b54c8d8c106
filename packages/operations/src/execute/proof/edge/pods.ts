/** The proof that the pods of a platform are ready. */
import { HERE } from "@ovnha/cluster/internal/core";
import type { Context } from "../../edge/context.ts";
import { listPods } from "../../../survey/edge/pods.ts";
import type { Proof } from "../../../plan/step.ts";

/** Returns the note, or throws the reason why the proof does not hold yet. */
export async function provePods(
  { selector, absent }: Extract<Proof, { readonly type: "pods" }>,
  context: Context,
): Promise<string> {
  const listed = await listPods(context.site, context.host(HERE), { selector });
  if (typeof listed === "string") throw new Error(listed);
  // Each node runs one of these pods, so the successor of a pod on an absent node finds no node.
  const pods = listed.filter(({ node }) => (node === undefined ? absent.length === 0 : !absent.includes(node)));
  if (pods.length === 0) throw new Error(`no pod has the labels ${selector}`);
  const late = pods.filter(({ isReady }) => !isReady).map(({ name }) => name);
  if (late.length > 0) throw new Error(`${late.length === 1 ? "a pod is" : "pods are"} not ready: ${late.join(", ")}`);
  return `pods ${selector}: ${pods.length} ready`;
}
