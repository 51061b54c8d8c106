/** The log of a member, in the format of ovsdb-server, so that `ovnha doctor` can read it. */
import { appendFileSync } from "node:fs";
import type { Clock } from "@ovnha/client/transport";
import { LogLevels, type LogModule } from "../log-levels.ts";

export type Level = "INFO" | "WARN" | "ERR" | "EMER";

/** Warnings in each second; further ones are left out, because a peer can cause any number of them. */
const WARNINGS_MAX = 5;
const TEXT_MAX = 1_000;

export class LogFile {
  readonly levels: LogLevels = new LogLevels();
  readonly #path: string | undefined;
  readonly #clock: Clock;
  #lines = 0;
  #second = 0;
  #warnings = 0;

  /** Without a path nothing is written. @throws Error if the file cannot be written. */
  constructor(path: string | undefined, clock: Clock) {
    this.#path = path;
    this.#clock = clock;
    if (path !== undefined) appendFileSync(path, "", { mode: 0o640 });
    this.write("vlog", "INFO", `opened log file ${path}`);
  }

  write(module: LogModule, level: Level, text: string): void {
    if (this.#path === undefined || !this.levels.allows(module, level) || (level === "WARN" && !this.#mayWarn()))
      return;
    const time = new Date(this.#clock.wallMs()).toISOString();
    const number = String(++this.#lines).padStart(5, "0");
    const line = text.slice(0, TEXT_MAX).replace(/\p{Cc}/gu, " ");
    try {
      appendFileSync(this.#path, `${time}|${number}|${module}|${level}|${line}\n`, { mode: 0o640 });
    } catch {
      // A server goes on without its log.
    }
  }

  #mayWarn(): boolean {
    const second = Math.floor(this.#clock.nowMs() / 1000);
    if (second !== this.#second) [this.#second, this.#warnings] = [second, 0];
    return ++this.#warnings <= WARNINGS_MAX;
  }
}
