/** Trials in which nobody types a command: a keeper with all rights runs on the operator's machine. */
import { waitFor } from "../../wait-for.ts";
import { textOf } from "../../processes.ts";
import { settle } from "../damage.ts";
import type { Host } from "../host.ts";
import { type Lab, pauseMs } from "../lab.ts";
import type { Operator } from "../operator.ts";
import type { Trial } from "./trial.ts";

const RIGHTS = "[start, remove-ids, rejoin, hand-over, contain, rebuild]";
const LIMIT_MS = 400_000;
/** For the trials that are about what the keeper leaves alone. */
const SHORT_EVIDENCE_S = 15;

class RunningKeeper {
  readonly #lab: Lab;
  readonly #operator: Operator;
  #reported = 0;
  #matched = 0;

  constructor(lab: Lab, operator: Operator = lab.operator) {
    this.#lab = lab;
    this.#operator = operator;
  }

  get log(): string {
    return textOf(this.#operator.host.path("log/keeper"));
  }

  async install(evidenceSeconds: number): Promise<this> {
    this.#operator.siteText += `keeper: { may: ${RIGHTS}, evidenceSeconds: ${evidenceSeconds} }\n`;
    await this.start();
    await this.says(/idle/);
    return this;
  }

  async start(): Promise<void> {
    await this.#operator.host.powerOn();
    await this.#operator.host.run("sh", "-c", "setsid --fork ovnha keep </dev/null >>/var/log/keeper 2>&1");
  }

  /** Waits for a text after the one that the last call has found. */
  async says(pattern: RegExp): Promise<void> {
    const find = (): boolean => {
      const { log } = this;
      const end = log.lastIndexOf("\n") + 1;
      if (end > this.#reported) this.#lab.note(`${this.#operator.host.name}: ${log.slice(this.#reported, end - 1)}`);
      this.#reported = end;
      const found = pattern.exec(log.slice(this.#matched).replaceAll("\n ", "  "));
      if (found !== null) this.#matched += found.index + found[0].length;
      return found !== null;
    };
    await waitFor(find, { what: `the keeper to say ${pattern}`, deadlineMs: LIMIT_MS, pauseMs });
  }
}

/** The keeper's machine loses its power too, so the keeper knows only what it has stored. */
async function powerCut(lab: Lab, change: (host: Host) => Promise<void>, names: readonly string[]): Promise<void> {
  lab.note(`the power is cut; without their files: ${names.join(", ")}`);
  await Promise.all([lab.operator.host, ...lab.members].map((host) => host.powerOff()));
  await Promise.all(names.map((name) => change(lab.member(name))));
  await Promise.all(lab.members.map((host) => host.boot()));
}

const wipe = (host: Host): Promise<void> => host.wipe();

/** The damage of a trial installs the keeper, and its action goes on with it. */
function keeperTrial(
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

function healing(...wiped: readonly string[]): Trial {
  return keeperTrial(
    `a power cut wipes ${wiped.join(" and ")}, clients write, and the keeper alone heals the site`,
    60,
    (lab) => powerCut(lab, wipe, wiped),
    async (lab, keeper) => {
      const startMs = performance.now();
      await keeper.start();
      if (wiped.includes("m1")) await keeper.says(/done: .*stop\s+the\s+accidental/);
      await keeper.says(/done: .*rebuild/);
      await lab.moreWrites();
      lab.note(`writes are back ${Math.round((performance.now() - startMs) / 1_000)} s after the keeper's start`);
      await keeper.says(/idle/);
    },
  );
}

async function foundingWithStandby(lab: Lab): Promise<void> {
  lab.colleague.siteText = lab.operator.siteText;
  const second = new RunningKeeper(lab, lab.colleague);
  await second.start();
  await second.says(/idle/);
  await lab.colleague.host.powerOff();
  await powerCut(lab, wipe, ["m1", "m2"]);
}

function neverRebuilt({ log }: RunningKeeper): void {
  if (/acting: .*rebuild/.test(log)) throw new Error("the keeper has begun a rebuild");
}

export const KEEPER_TRIALS: Readonly<Record<string, Trial>> = {
  "keeper-with-first": healing("m1", "m2"),
  "keeper-without-first": healing("m2", "m3"),
  "keeper-first-alone": keeperTrial(
    "m1 creates a cluster beside the working one, with a row; the keeper stops it, and lets m1 join",
    SHORT_EVIDENCE_S,
    async (lab) => {
      await lab.operator.host.powerOff();
      await lab.member("m1").wipe();
      await lab.member("m1").boot();
      await settle(lab, [lab.member("m1")]);
      await lab.server("m1", "nb").transact([{ op: "insert", table: "Logical_Router", row: { name: "stray" } }]);
    },
    async (_lab, keeper) => {
      await keeper.start();
      await keeper.says(/done: .*stop\s+the\s+accidental/);
      await keeper.says(/done: .*replace m1/);
    },
  ),
  "keeper-late-mount": keeperTrial(
    "m1 and m2 boot without their disks; the keeper stops their cluster, calls a person, and goes on when the disks are back",
    SHORT_EVIDENCE_S,
    (lab) => powerCut(lab, (host) => host.unmountDisk(), ["m1", "m2"]),
    async (lab, keeper) => {
      await keeper.start();
      await keeper.says(/needs-person: .*not\s+be\s+mounted/);
      for (const host of ["m1", "m2"].map((name) => lab.member(name))) {
        await host.powerOff();
        await host.mountDisk();
        await host.boot();
      }
      await keeper.says(/done: resume/);
      neverRebuilt(keeper);
    },
  ),
  "keeper-stale-survivor": keeperTrial(
    "m3 is off while the others commit, and then they are wiped; the keeper calls a person",
    SHORT_EVIDENCE_S,
    async (lab, keeper) => {
      await lab.member("m3").powerOff();
      await lab.moreWrites(3);
      await keeper.says(/needs-person/);
      await powerCut(lab, wipe, ["m1", "m2"]);
    },
    async (lab, keeper) => {
      await keeper.start();
      await keeper.says(/needs-person: .*has\s+seen\s+entry/);
      neverRebuilt(keeper);
      await lab.operator.must("recover", "--yes");
    },
  ),
  "keeper-partition": keeperTrial(
    "m1 is wiped, and m2 cannot be reached; the keeper calls a person, and goes on when m2 is back",
    SHORT_EVIDENCE_S,
    async (lab) => {
      await lab.member("m2").unplug();
      await lab.member("m1").wipe();
      await lab.member("m1").powerOn();
    },
    async (lab, keeper) => {
      await keeper.says(/needs-person/);
      await lab.member("m2").plug();
      await keeper.says(/done: .*replace m1/);
      neverRebuilt(keeper);
    },
  ),
  "keeper-killed": keeperTrial(
    "the keeper's machine dies when it has moved the old files, and a second keeper finishes its rebuild",
    SHORT_EVIDENCE_S,
    foundingWithStandby,
    async (lab, keeper) => {
      const second = new RunningKeeper(lab, lab.colleague);
      // The second keeper reads the files before the first moves them, and wants too much evidence to act first.
      const { siteText } = lab.colleague;
      lab.colleague.siteText = siteText.replace(/evidenceSeconds: \d+/, "evidenceSeconds: 900");
      await Promise.all([keeper.start(), second.start()]);
      await keeper.says(/step: Put the new files/);
      await lab.operator.host.powerOff();
      lab.colleague.siteText = siteText;
      // If the new files were in place before the power went, only their servers are left to start.
      await second.says(/done: .*(rebuild|start m)/);
      await second.says(/idle/);
    },
  ),
  "two-keepers": keeperTrial(
    "two keepers see the founding story, and only one rebuilds",
    SHORT_EVIDENCE_S,
    foundingWithStandby,
    async (lab, keeper) => {
      const both = [keeper, new RunningKeeper(lab, lab.colleague)];
      await Promise.all(both.map((one) => one.start()));
      for (const one of both) for (const pattern of [/no-quorum/, /idle/]) await one.says(pattern);
      const rebuilds = both.flatMap(({ log }) => log.match(/step: Move the old files/g) ?? []);
      if (rebuilds.length !== 1) throw new Error(`the old files were moved ${rebuilds.length} times`);
    },
  ),
};
