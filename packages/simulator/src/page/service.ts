/** What the page asks its workers, and how they answer. All simulation happens there, so no link can freeze the page. */
import { smallestWaits } from "../plan/rule.ts";
import { runSeed, type SeedResult } from "../search/sweep.ts";
import type { Moment } from "./moment.ts";
import { type Explanation, explain } from "./paste.ts";
import { type Overview, Player } from "./player.ts";
import { type Choices, IF_ONLY_DOWN, planOf, scenarioOf, type Story } from "./story.ts";

export type Tried = Pick<SeedResult, "seed" | "word" | "longestOutageMs">;

/** `waitMs` is undefined if no fixed wait keeps the rule, or if none is needed. */
export type Advice = { readonly text: string; readonly waitMs: number | undefined };

export class Service {
  #player: Player | undefined;

  /**
   * Without a time, it is the moment that explains the verdict. Without a story, it is a moment of the last story, and the
   * overview is left out.
   */
  show(atUs: number | undefined, story?: Story): { readonly overview: Overview | undefined; readonly moment: Moment } {
    if (story !== undefined) this.#player = new Player(story);
    if (this.#player === undefined) throw new RangeError("no scenario is loaded yet");
    const { overview } = this.#player;
    return { overview: story && overview, moment: this.#player.momentAt(atUs ?? overview.decisiveUs) };
  }

  /** Returns the wait that `ovnha sim plan` gives for these choices. It does not depend on their wait. */
  async advise(choices: Choices): Promise<Advice> {
    const { answer, smallestWaitsMs } = await smallestWaits(planOf(choices), [choices.downMs]);
    const mayBeDown = choices.silentIds !== undefined && (choices.ghosts ?? 0) > 0;
    return { text: mayBeDown ? `${answer} ${IF_ONLY_DOWN}` : answer, waitMs: smallestWaitsMs[0] };
  }

  trySeed(story: Story, seed: number): Tried {
    const { word, longestOutageMs } = runSeed(scenarioOf(story), seed);
    return { seed, word, longestOutageMs };
  }

  explain(text: string): Explanation {
    return explain(text);
  }
}
