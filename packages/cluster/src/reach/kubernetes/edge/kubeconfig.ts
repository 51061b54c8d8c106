/** What kubectl will take from its configuration. Reading the files saves a process, and shows whether there is a cluster at all. */
import { readFile, stat } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { textOfBytes } from "@ovnha/client/util/text";
import { parse } from "yaml";
import { z } from "zod";
import type { KubernetesPlace } from "../../../site/aim.ts";

const BYTES_MAX = 16 * 1024 * 1024;

const config = z.object({
  "current-context": z.string().nullish(),
  contexts: z.array(z.object({ name: z.string(), context: z.object({ namespace: z.string().nullish() }) })).nullish(),
});

/** Returns the context that kubectl will use, and its namespace. Undefined: no file names a context. */
export async function contextOf(
  at: KubernetesPlace,
  { KUBECONFIG: listed, HOME: home }: Readonly<Record<string, string | undefined>>,
): Promise<{ readonly context: string; readonly namespace: string | undefined } | undefined> {
  const usual = listed ? listed.split(delimiter) : home ? [join(home, ".kube", "config")] : [];
  const files = await Promise.all((at.kubeconfig === undefined ? usual : [at.kubeconfig]).map(read));
  // Of several files, the first one that has a value decides.
  const context = at.context ?? files.map((file) => file["current-context"]).find((name) => name);
  if (!context) return undefined;
  const found = files.flatMap(({ contexts }) => contexts ?? []).find(({ name }) => name === context);
  return { context, namespace: found?.context.namespace || undefined };
}

/** kubectl skips a file that is missing, and explains one that it cannot use. */
async function read(path: string): Promise<z.infer<typeof config>> {
  try {
    const about = await stat(path);
    if (!about.isFile() || about.size > BYTES_MAX) return {};
    return config.parse(parse(textOfBytes(await readFile(path)), { logLevel: "error" }));
  } catch {
    return {};
  }
}
