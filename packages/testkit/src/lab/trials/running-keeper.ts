/** Runs a keeper with all actions allowed on an operator's machine, and follows its events. */
import { readdirSync } from "node:fs";
import { textOf } from "../../processes.ts";
import { waitFor } from "../../wait-for.ts";
import { SCRIPTS } from "../hub.ts";
import { type Lab, pauseMs } from "../lab.ts";
import type { Operator } from "../operator.ts";
import type { Trial } from "./trial.ts";

const ALLOWED_ACTIONS = "[start, remove-ids, rejoin, hand-over, contain, rebuild]";
const LIMIT_MS = 400_000;
/** For the trials that do not measure the length of an outage. */
export const SHORT_EVIDENCE_S = 15;
/** The least that a site file allows. A keeper with this setting also checks every 2 s instead of every 10 s. */
export const MINIMUM_EVIDENCE_S = 5;

/** A line of `ovnha keep --json`. */
type KeeperRecord = {
  readonly event: string;
  readonly text: string;
  readonly code?: string;
  readonly action?: string;
  readonly step?: string;
  readonly setAside?: readonly { readonly rows: number; readonly member: string; readonly path: string }[];
};

export class RunningKeeper {
  readonly #lab: Lab;
  readonly #operator: Operator;
  #reported = 0;
  #matched = 0;
  #flags = "--json";

  constructor(lab: Lab, operator: Operator = lab.operator) {
    this.#lab = lab;
    this.#operator = operator;
  }

  /** Every event so far. Other output, such as a stack trace, has the name `output`. */
  get records(): KeeperRecord[] {
    const lines = textOf(this.#operator.host.path("log/keeper")).split("\n").slice(0, -1);
    return lines.map((text) => (text.startsWith('{"') ? JSON.parse(text) : { event: "output", text }));
  }

  /** Every event so far, as "name: (CODE) text". The code is that of its rule, action or step. */
  get events(): string[] {
    return this.records.map(({ event, code, action, step, text }) => {
      const name = code ?? action ?? step;
      return `${event}: ${name === undefined ? "" : `(${name}) `}${text}`;
    });
  }

  /** Every alert that the Alertmanager mock has received, in the form "name: summary". */
  get alerts(): string[] {
    return textOf(this.#lab.chassis.path("log/alerts")).split("\n").slice(0, -1);
  }

  /** The temporary directories in which keepers on this machine hold database copies. */
  get workDirectories(): string[] {
    const paths = readdirSync(this.#operator.host.path("root/.local/state"), { recursive: true, encoding: "utf8" });
    return paths.filter((path) => /\/keeper-\d+$/.test(path));
  }

  async install(evidenceSeconds: number): Promise<this> {
    const { chassis } = this.#lab;
    if (evidenceSeconds === MINIMUM_EVIDENCE_S) this.#flags += " --interval 2s";
    await chassis.run("sh", "-c", `setsid --fork node ${SCRIPTS}/alertmanager.mjs </dev/null >/var/log/alerts 2>&1`);
    this.#operator.siteText += `keeper:
  may: ${ALLOWED_ACTIONS}
  evidenceSeconds: ${evidenceSeconds}
  alertmanager: http://${chassis.address}:9093
`;
    await this.start();
    await this.says(/^idle/);
    return this;
  }

  async start(): Promise<void> {
    await this.#operator.host.powerOn();
    await this.#operator.host.run(
      "sh",
      "-c",
      `setsid --fork ovnha keep ${this.#flags} </dev/null >>/var/log/keeper 2>&1`,
    );
  }

  /** Kills the keeper with all other processes of its machine. {@link says} then ignores the events so far. */
  async kill(): Promise<void> {
    await this.#operator.host.powerOff();
    this.#matched = this.#reportEvents().length;
    this.#lab.note("the keeper is killed");
  }

  /** Waits for a matching event after the one that the previous call returned. */
  says(pattern: RegExp, deadlineMs: number = LIMIT_MS): Promise<string> {
    const find = (): string | undefined => {
      const events = this.#reportEvents();
      const found = events.findIndex((event, index) => index >= this.#matched && pattern.test(event));
      if (found >= 0) this.#matched = found + 1;
      return events[found];
    };
    return waitFor(find, { what: `the keeper to say ${pattern}`, deadlineMs, pauseMs });
  }

  /** Adds the new events to the transcript, and returns all events. */
  #reportEvents(): string[] {
    const { events } = this;
    for (const event of events.slice(this.#reported)) this.#lab.note(`${this.#operator.host.name}: ${event}`);
    this.#reported = events.length;
    return events;
  }
}

/** Returns a trial that starts a keeper on the healthy site, and passes it to `damage` and `act`. */
export function keeperTrial(
  about: string,
  evidenceSeconds: number,
  damage: (lab: Lab, keeper: RunningKeeper) => Promise<unknown>,
  act: (lab: Lab, keeper: RunningKeeper) => Promise<void>,
): Trial {
  const keepers = new WeakMap<Lab, RunningKeeper>();
  return {
    about,
    losesNoPacket: true,
    async damage(lab) {
      const keeper = await new RunningKeeper(lab).install(evidenceSeconds);
      keepers.set(lab, keeper);
      await damage(lab, keeper);
    },
    act: (lab) => act(lab, keepers.get(lab) as RunningKeeper),
  };
}
