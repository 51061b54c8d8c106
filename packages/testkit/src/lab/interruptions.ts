/** Faults in the middle of a plan. After each, one more `ovnha recover --yes` must bring the network back. */
import { pace } from "../pace.ts";
import { settle } from "./damage.ts";
import type { Host } from "./host.ts";
import type { Lab } from "./lab.ts";
import type { Operator } from "./operator.ts";

export const RECOVER = ["recover", "--yes"] as const;

/** The steps at which a rebuild is interrupted. These names are part of the case names, which seed each case's details. */
export const STEPS = ["stop", "move", "put", "start"] as const;

/** How the title of each step begins. */
export const STEP_TITLES: Readonly<Record<(typeof STEPS)[number], string>> = {
  stop: "Stop",
  move: "Move the old database files",
  put: "Install the new database files",
  start: "Start",
};

type Interruption = {
  readonly about: string;
  readonly make: (host: Host, lab: Lab) => Promise<void>;
  /** Ends the fault after the command has ended, and returns the machine that runs the next command. */
  readonly end: (host: Host, lab: Lab) => Promise<Operator>;
};

/** A colleague needs this long to notice the dead machine, and to take over. */
export const TAKE_OVER_MS = 65_000;

export const INTERRUPTIONS = {
  "host-reboots": {
    about: "a member loses power, and boots with all services after the command has exited",
    make: (host) => host.powerOff(),
    async end(host, lab) {
      await host.boot();
      await settle(lab, [host]);
      return lab.operator;
    },
  },
  "ssh-drops": {
    about: "the ssh connections to a member are reset, and new ones are refused until the command has exited",
    make: (host) => host.filter("tcp dport 22 reject with tcp reset"),
    async end(host, lab) {
      await host.clearFilters();
      return lab.operator;
    },
  },
  "disk-fills": {
    about: "the disk of a member fills up, and is freed after the command has exited",
    make: (host) => host.fillDisk(),
    async end(host, lab) {
      host.freeDisk();
      return lab.operator;
    },
  },
  "laptop-dies": {
    about: "the operator's machine dies without closing its connections; a colleague takes over 65 s later",
    async make(_host, { operator }) {
      await operator.host.unplug();
      await operator.host.powerOff();
    },
    async end(_host, lab) {
      await pace(TAKE_OVER_MS);
      return lab.colleague;
    },
  },
} as const satisfies Readonly<Record<string, Interruption>>;

export type InterruptionName = keyof typeof INTERRUPTIONS;

/** Runs `ovnha recover --yes` with a fault at one step, and then once more. Throws if the second run fails, or if there was no such step. */
export async function recoverInterrupted(
  lab: Lab,
  name: InterruptionName,
  at: (typeof STEPS)[number],
  member: string,
): Promise<void> {
  const { make, end }: Interruption = INTERRUPTIONS[name];
  const host = lab.member(member);
  const { isInterrupted } = await lab.operator.ovnha(RECOVER, {
    at: ({ title }) => title.startsWith(STEP_TITLES[at]),
    make() {
      lab.note(`fault: ${name}`);
      return make(host, lab);
    },
  });
  if (!isInterrupted) throw new Error(`ovnha recover never came to a step "${STEP_TITLES[at]}"`);
  await (await end(host, lab)).must(...RECOVER);
}
