/** What a verb of a schedule consists of. Each verb is one file of this folder and one line of `all.ts`. */
import type { Fields } from "../scenario/fields.ts";
import type { BootPolicy, StopHow, Target, WipeWhat } from "../scenario/types.ts";
import type { Host } from "../world/host.ts";
import type { Server } from "../world/server.ts";
import type { World } from "../world/world.ts";

/** Registers what ends an effect. It is called after `for`, or when the step is healed by its name. */
export type AtEnd = (end: () => void) => void;

/** Adds what happens, and to which members, to the story of the run. */
export type Tell = (text: string, hosts?: readonly Host<Server>[]) => void;

/** What a verb for the whole world gets from its step. */
export type StepContext = {
  readonly tell: Tell;
  readonly atEnd: AtEnd;
  /** The line of the step in its file. */
  readonly line: number | undefined;
};

export type Verb<Name extends string, Params> = {
  readonly name: Name;
  /** What it does, for docs/library/simulator.md and the JSON Schema. */
  readonly about: string;
  /** The value of the verb's own key if there is no choice, as in `transfer: leader`. */
  readonly only?: string;
  /** Its parameters. Without `only`, one of them has the name of the verb as its key. */
  readonly keys: Fields<Params>;
  /** Returns what is wrong with parameters that are valid one by one; undefined if nothing is. */
  readonly problemOf?: (params: Params) => string | undefined;
  /** What the story of a run says after the names of the members. */
  readonly says: (params: Params) => string;
  /** What the story says when its effect ends. Every verb that calls `atEnd` has it. */
  readonly saysAtEnd?: (params: Params) => string;
  /**
   * Carries it out in a simulated world: `member` for each member of `target`, or `world` once. `world` returns the members
   * that later steps find under the name of this one.
   */
  readonly simulate:
    | { readonly member: (world: World, host: Host<Server>, params: Params, atEnd: AtEnd) => void }
    | { readonly world: (world: World, params: Params, step: StepContext) => readonly Host<Server>[] };
  /** Describes the same for real servers; `twin/edge/` carries it out. */
  readonly real: (params: Params) => RealEffect;
  /** The time of the past to which it puts disks back. */
  readonly restoresMs?: (params: Params) => number;
};

/** What is done to one real member. Everything after a `wait` happens in the background. */
export type MemberEffect =
  | { readonly do: "stop"; readonly how: Exclude<StopHow, "powerloss"> }
  | { readonly do: "start"; readonly boot: BootPolicy; readonly via?: readonly Target[] | undefined }
  | { readonly do: "wipe"; readonly what: WipeWhat }
  | { readonly do: "restore-disk"; readonly toMs: number }
  | { readonly do: "freeze" }
  | { readonly do: "thaw" }
  /** A command for ovs-appctl. `DB` stands for the database, and `since` is the first release that has the command. */
  | { readonly do: "appctl"; readonly command: readonly string[]; readonly since?: string }
  | { readonly do: "leave" }
  | { readonly do: "kick"; readonly id: "current" | "earlier" }
  | { readonly do: "kick-ghosts" }
  | { readonly do: "write"; readonly count: number; readonly isTold: boolean }
  | { readonly do: "cut-off" }
  | { readonly do: "reconnect" }
  | { readonly do: "move-address" }
  | { readonly do: "wait"; readonly ms: number }
  | { readonly do: "wait-connected" };

export type RealEffect =
  | {
      readonly type: "members";
      readonly target: Target;
      readonly effects: readonly MemberEffect[];
      /** What ends the effect, after `for` or when the step is healed by its name. */
      readonly atEnd?: readonly MemberEffect[];
    }
  | { readonly type: "cut"; readonly between: readonly [Target, Target]; readonly oneWay: boolean }
  /** The members that no side names are one more side. */
  | { readonly type: "partition"; readonly sides: readonly (readonly Target[])[] }
  /** Ends the effect of an earlier step. */
  | { readonly type: "end"; readonly step: string }
  | { readonly type: "join"; readonly via: readonly Target[] | undefined }
  /** Records the state of the cluster. */
  | { readonly type: "observe" }
  | { readonly type: "nothing" }
  | { readonly type: "impossible"; readonly why: string };

export const seconds = (ms: number): string => `${ms / 1000} s`;
