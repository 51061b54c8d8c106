/** One POST with JSON to a receiver that the site file names. */
import { unescape as decode } from "node:querystring";

const TIMEOUT_MS = 10_000;
/** These say that the receiver does not want this body, so a repetition would only hold up the next one. */
const FINAL = [400, 413, 415, 422];

export type Failure = { readonly text: string; readonly isFinal: boolean };

/** Returns why it failed. The rest of the URL is often a secret, so only its host is named. `key` is that of the site file. */
export async function post(url: URL, body: object, key: "webhook" | "alertmanager"): Promise<Failure | undefined> {
  const target = new URL(url);
  const login = decode(`${target.username}:${target.password}`);
  target.username = "";
  target.password = "";
  const failure = (reason: string, isFinal: boolean): Failure => ({
    text: `cannot send an event to the ${key} at ${target.host} (${reason}). Check keeper.${key} in the site file`,
    isFinal,
  });
  return await fetch(target, {
    method: "POST",
    headers: {
      "content-type": "application/json",
      ...(login !== ":" && { authorization: `Basic ${Buffer.from(login).toString("base64")}` }),
    },
    body: JSON.stringify(body),
    redirect: "manual",
    signal: AbortSignal.timeout(TIMEOUT_MS),
  }).then(
    async ({ ok, status, body: reply }) => {
      await reply?.cancel().catch(() => {});
      return ok ? undefined : failure(`HTTP status ${status}`, FINAL.includes(status));
    },
    (error: Error) => failure((error.cause as NodeJS.ErrnoException | undefined)?.code ?? error.name, false),
  );
}
