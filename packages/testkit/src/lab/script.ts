/** What `npm run lab` and `npm run pairs` share. */
import { type ParseArgsConfig, parseArgs } from "node:util";
import { pace } from "../pace.ts";
import { labVersion, whyNoLab } from "./machine.ts";

const STAGGER_MS = 3_000;

export function exit(code: number, text: string): never {
  (code === 0 ? console.log : console.error)(text);
  process.exit(code);
}

export function readArguments<const T extends NonNullable<ParseArgsConfig["options"]>>(
  options: T,
  usage: string,
): ReturnType<typeof parseArgs<{ options: T; allowPositionals: true }>> {
  if (process.argv.includes("--help")) exit(0, usage);
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return exit(64, `${(error as Error).message}\n\n${usage}`);
  }
}

export function readCount(flag: string, text: string | undefined, usual: number): number {
  const count = Number(text ?? usual);
  return Number.isInteger(count) && count > 0 ? count : exit(64, `${flag} is ${text}; give a number above 0`);
}

/** Returns the version of Open vSwitch in the lab. It ends the script if this machine cannot run one. */
export function needLab(): string {
  const why = whyNoLab();
  if (why !== undefined) exit(process.env["OVNHA_REQUIRE_OVS"] === "1" ? 1 : 0, `Skipped: ${why}`);
  try {
    return labVersion();
  } catch (error) {
    return exit(64, (error as Error).message);
  }
}

export async function inParallel<T>(all: readonly T[], count: number, run: (each: T) => Promise<void>): Promise<void> {
  const queue = all.values();
  await Promise.all(
    all.slice(0, count).map(async (_each, index) => {
      // Labs that start together also need the processor at the same moments.
      await pace(index * STAGGER_MS);
      for (const each of queue) await run(each);
    }),
  );
}
