/** Reads the end of a database server's log, to explain why the server has exited. */
import { DATABASE_NAMES, type LastError } from "@ovnha/cluster/core";
import type { Target } from "../../steps/context.ts";
import type { Context } from "./context.ts";

const LOG_BYTES = 200_000;

/** Returns the end of the log, or an empty string if it cannot be read. */
export async function readServerLog({ member, key }: Target, context: Context): Promise<string> {
  const tail = ["tail", "-c", `${LOG_BYTES}`, "--", member.databases[key].logFile];
  const host = context.host(member.name);
  return (await host.run(tail).catch(() => undefined))?.stdout ?? "";
}

export function quoteError({ member, key }: Target, { text }: LastError): string {
  return `the ${DATABASE_NAMES[key]} log on ${member.name} says "${text}"`;
}
