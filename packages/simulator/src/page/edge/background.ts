/** What takes seconds to compute, and so follows the verdict: the smallest wait, and the band of other seeds. */
import type { Advice, Tried } from "../service.ts";
import type { Story } from "../story.ts";
import { Remote } from "./worker.ts";

export const BAND_SEEDS = 200;
/** After this time, the band stays as far as it has come, and the search for a wait is given up. */
const WORK_MAX_MS = 120_000;
const DRAW_EVERY_MS = 250;
/** A reader who clicks on at once would only start and end workers. */
const BEGIN_AFTER_MS = 300;

export class Background {
  band: readonly Tried[] = [];
  isBandDone = false;
  /** Undefined while it is computed, and for a prepared scenario. */
  advice: Advice | undefined;
  readonly #draw: () => void;
  readonly #seeds: Remote;
  readonly #waits: Remote;
  /** The choices that `advice` is for, as a text. */
  #asked = "";
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(scriptUrl: string, draw: () => void) {
    this.#draw = draw;
    this.#seeds = new Remote(scriptUrl, WORK_MAX_MS);
    this.#waits = new Remote(scriptUrl, WORK_MAX_MS);
  }

  /** Drops what is not true of this story, which also leaves the processor to its verdict. */
  stopFor(story: Story): void {
    clearTimeout(this.#timer);
    this.band = [];
    this.isBandDone = false;
    this.#seeds.giveUp("the scenario has changed");
    if (questionOf(story) === this.#asked) return;
    this.#asked = "";
    this.advice = undefined;
    this.#waits.giveUp("the choices have changed");
  }

  begin(story: Story): void {
    this.#timer = setTimeout(() => {
      void this.#advise(story);
      void this.#fillBand(story);
    }, BEGIN_AFTER_MS);
  }

  async #advise(story: Story): Promise<void> {
    const question = questionOf(story);
    if (question === "" || question === this.#asked) return;
    this.#asked = question;
    const advice = await this.#waits
      .call("advise", story.choices)
      .catch(({ message }: Error) => ({ text: `Could not find a safe wait: ${message}.`, waitMs: undefined }));
    if (question !== this.#asked) return;
    this.advice = advice;
    this.#draw();
  }

  async #fillBand(story: Story): Promise<void> {
    const band: Tried[] = [];
    this.band = band;
    const startMs = performance.now();
    let drawnMs = startMs;
    while (band.length < BAND_SEEDS && performance.now() - startMs < WORK_MAX_MS) {
      const tried = await this.#seeds.call("trySeed", story, story.seed + 1 + band.length).catch(() => undefined);
      if (this.band !== band) return;
      if (tried === undefined) break;
      band.push(tried);
      if (performance.now() - drawnMs < DRAW_EVERY_MS) continue;
      drawnMs = performance.now();
      this.#draw();
    }
    this.isBandDone = true;
    this.#draw();
  }
}

/** The smallest wait does not depend on the reader's wait, kicks, clicks and seed. */
function questionOf({ choices, scenario }: Story): string {
  return scenario === undefined ? JSON.stringify({ ...choices, wait: 0, kick: true }) : "";
}
