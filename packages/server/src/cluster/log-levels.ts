/** Which lines a member writes to its log file: `vlog/set` and `vlog/list` (ovs-appctl(8)). */

const LEVELS = ["OFF", "EMER", "ERR", "WARN", "INFO", "DBG"];
const DESTINATIONS = ["console", "syslog", "file"];
const MODULES = ["ovsdb_log", "ovsdb_server", "raft", "vlog"] as const;

export type LogModule = (typeof MODULES)[number];

export class LogLevels {
  readonly #levels = new Map<string, string>(MODULES.map((module) => [module, "INFO"]));

  allows(module: LogModule, level: string): boolean {
    return LEVELS.indexOf(level) <= LEVELS.indexOf(this.#levels.get(module) ?? "OFF");
  }

  /** Takes a text such as `raft:file:warn`. The console and syslog stay off. @throws Error with the answer of ovsdb-server. */
  set(specification: string): void {
    const chosen = new Map<string, string>();
    for (const word of specification.split(/[ ,:\t]/)) {
      if (word === "" || word.toLowerCase() === "any") continue;
      const kind = kindOf(word);
      if (chosen.has(kind)) throw new Error(`cannot specify multiple ${kind}`);
      chosen.set(kind, word.toLowerCase());
    }
    if ((chosen.get("destinations") ?? "file") !== "file") return;
    for (const module of MODULES)
      if ((chosen.get("modules") ?? module) === module)
        this.#levels.set(module, chosen.get("levels")?.toUpperCase() ?? "DBG");
  }

  list(): string {
    return [
      "                 console    syslog    file",
      "                 -------    ------    ------",
      ...[...this.#levels].map(([module, level]) => `${module.padEnd(16)}   OFF        OFF       ${level.padStart(4)}`),
    ].join("\n");
  }
}

function kindOf(word: string): string {
  if (DESTINATIONS.includes(word.toLowerCase())) return "destinations";
  if (LEVELS.includes(word.toUpperCase())) return "levels";
  if (MODULES.some((module) => module === word.toLowerCase())) return "modules";
  throw new Error(`no destination, level, or module "${word}"`);
}
