/** The kinds of values in a site file. Each message is the rest of a sentence about the key, with the remedy. */
import { parseEndpoint, parseRemotes } from "@ovnha/client/core";
import { addressFault, ELECTION_TIMER_MAX_MS, ELECTION_TIMER_MIN_MS } from "@ovnha/raft/internal";
import { z } from "zod";
import { parseDuration } from "@ovnha/client/util/quantities";
import { hostInAddress, hostOf } from "../address.ts";
import { runnerOfPod, runnerOfSsh } from "./runner-spec.ts";

type Fault = (value: string) => string | undefined;

/** Text of which only the first fault is reported. */
function checked(base: z.ZodString, ...faults: readonly Fault[]): z.ZodString {
  return base.superRefine((value, context) => {
    for (const fault of faults) {
      const message = fault(value);
      if (message !== undefined) return context.addIssue({ code: "custom", message });
    }
  });
}

function without(characters: RegExp): Fault {
  return (value) => {
    const [found] = characters.exec(value) ?? [];
    return found && `has the control character ${JSON.stringify(found)}; remove it`;
  };
}

const oneLine = without(/[\p{Cc}\p{Zl}\p{Zp}]/u);
const line = (...faults: readonly Fault[]): z.ZodString =>
  checked(z.string().min(1), oneLine, ...faults.map((fault) => (value: string) => (value ? fault(value) : undefined)));

/** Returns the message of the error that `read` throws. */
function thrownBy(read: () => unknown): string | undefined {
  try {
    read();
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

export const text: z.ZodString = line();
/** Text for people, which may have several lines. */
export const prose: z.ZodString = checked(z.string().min(1), without(/(?![\t\n])\p{Cc}/u));
/** A name for people. YAML ends a folded or literal block with a line feed, and messages need one line. */
export const phrase: z.ZodString = prose.overwrite((value) => value.trim().replace(/\s*\n\s*/g, " "));
/** An argument of a command. It may be a whole script. */
export const argument: z.ZodString = checked(z.string(), without(/\0/));

export const absolute: z.ZodString = checked(z.string(), oneLine, (path) =>
  path.startsWith("/") ? undefined : `must be an absolute path, not "${path}"; begin it with /`,
);

export const remote: z.ZodString = line((value) => {
  const fault = thrownBy(() => parseRemotes(value));
  if (fault !== undefined)
    return `is not valid: ${fault}${fault.includes("; ") ? "" : "; write one such as tcp:10.0.0.1:6641"}`;
  return parseRemotes(value).endpoints.some(({ kind }) => kind.startsWith("p"))
    ? `is "${value}", which is a listener address; use the address that clients connect to, such as tcp:10.0.0.1:6641`
    : undefined;
});

export const raftAddress: z.ZodString = line((value) => {
  const fault = addressFault(value);
  return fault && `"${value}" ${fault}; write it as cluster/status prints it, such as tcp:10.0.0.1:6643`;
});

const hostFault: Fault = (value) => {
  if (thrownBy(() => parseEndpoint(`tcp:${hostInAddress(value)}:1`)) === undefined) return undefined;
  const meant = hostOf(value) ?? hostOf(`tcp:${value.replace(/\/\d+$/, "")}`);
  return `must be a plain host name or IP address, not "${value}"; write ${meant ?? "one such as 10.0.0.1"}`;
};

export const host: z.ZodString = line(hostFault);

/** The keeper compares it with the host of a Raft address, or with the whole address of a Unix socket. */
export const retiredHost: z.ZodString = line((value) => {
  if (value.startsWith("unix:")) return undefined;
  return hostFault(value) ?? (value.startsWith("[") ? `has brackets; write ${value.slice(1, -1)}` : undefined);
});

/** The host may be any alias of ssh_config, so only what ssh cannot use is refused. */
export const sshTarget: z.ZodString = line((value) => {
  const fault = `"${value}" is not [USER@]HOST[:PORT]; write it like root@10.0.0.1, or use the object form to set SSH options`;
  if (thrownBy(() => runnerOfSsh(value)) !== undefined) return fault;
  const { host: name, port = 22 } = runnerOfSsh(value);
  if (/^-|\s|^@|@$/.test(name) || value.startsWith("-") || /^ssh /.test(value)) return fault;
  return port >= 1 && port <= 65_535 ? undefined : `has the invalid port ${port}; use a port from 1 to 65535`;
});

export const podName: z.ZodString = line((value) =>
  thrownBy(() => runnerOfPod(value, "", undefined, undefined))?.replace(/^pod: /, ""),
);

/** Returns what is wrong with an election timer. */
export function timerFault({ input }: { readonly input?: unknown }): string {
  const ms = typeof input === "string" ? parseDuration(input) : undefined;
  const range = `from ${ELECTION_TIMER_MIN_MS} to ${ELECTION_TIMER_MAX_MS}`;
  return `must be a number of milliseconds ${range}; write ${ms ?? "one such as 5000"}`;
}

export const timerMs: z.ZodNumber = z
  .number({ error: timerFault })
  .int()
  .min(ELECTION_TIMER_MIN_MS)
  .max(ELECTION_TIMER_MAX_MS);
