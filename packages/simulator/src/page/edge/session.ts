/** What the reader has chosen, and the last answers of the workers. */
import { plural } from "@ovnha/client/util/plural";
import { fragmentOf, LINK_MAX, placeOf } from "../link.ts";
import type { Moment } from "../moment.ts";
import { underRule } from "../objection.ts";
import { type Explanation, unexplained } from "../paste.ts";
import type { Answer, Overview } from "../player.ts";
import {
  type Act,
  type Choices,
  type Click,
  FIRST_CHOICES,
  type Opening,
  ownCut,
  type Story,
  withChoices,
  withClick,
} from "../story.ts";
import { TOUR } from "../tour.ts";
import { Background } from "./background.ts";
import { Remote } from "./worker.ts";

const ANSWER_MAX_MS = 30_000;
/** A run that the reader no longer wants may go on for this long, because a new worker is slower than a warm one. */
const UNWANTED_MAX_MS = 1000;
/** A tab that was hidden goes on where it was. */
const FRAME_MAX_MS = 250;
/** Browsers refuse a page that changes its address too often. */
const ADDRESS_DELAY_MS = 400;
/** How long a stop of the tour plays. */
const GLIDE_MS = 2000;

const prefersStill = (): boolean => matchMedia("(prefers-reduced-motion: reduce)").matches;

/** A story with the values that belong to it. */
export type Shown = { readonly story: Story; readonly overview: Overview; readonly moment: Moment };

export class Session {
  readonly opening: Opening;
  readonly background: Background;
  readonly draw: () => void;
  /** What the reader wants to see. `shown` follows it as fast as the worker can. */
  story: Story;
  /** Undefined until the worker has found the moment that explains the verdict. */
  atUs: number | undefined;
  shown: Shown | undefined;
  isBusy = false;
  isPlaying = false;
  hasKeys = true;
  speed = 4;
  /** The place of the chosen member among the members. */
  chosen = 0;
  tourStop: number | undefined;
  explanation: Explanation | undefined;
  problem = "";
  notice = "";
  readonly #first: Story;
  readonly #player: Remote;
  readonly #reader: Remote;
  /** The story of the request that the player works on. */
  #asked: Story | undefined;
  #frame = 0;
  #pastes = 0;
  #addressTimer: ReturnType<typeof setTimeout> | undefined;
  #unwantedTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(opening: Opening, scriptUrl: string, draw: () => void) {
    this.opening = opening;
    this.draw = draw;
    this.#first = { choices: FIRST_CHOICES, scenario: opening.scenario, clicks: [], seed: opening.seed };
    this.story = this.#first;
    this.background = new Background(scriptUrl, draw);
    this.#player = new Remote(scriptUrl, ANSWER_MAX_MS);
    this.#reader = new Remote(scriptUrl, ANSWER_MAX_MS);
  }

  /** Goes to the place in an address of the page. Without a place, the first story plays. */
  openLink(url: string): void {
    const fragment = new URL(url).hash.slice(1);
    clearTimeout(this.#addressTimer);
    try {
      const plays = fragment === "" && !prefersStill();
      const { story, atUs } = fragment === "" ? { story: this.#first, atUs: plays ? 0 : undefined } : placeOf(fragment);
      this.show(story, atUs);
      if (plays) this.play(true);
    } catch (error) {
      this.problem = `This link cannot be read: ${(error as Error).message}.`;
      void this.#follow();
    }
  }

  /** Pauses at a moment of a story. Default: the moment that explains its verdict. */
  show(story: Story, atUs?: number): void {
    this.#pause();
    this.#go(story, atUs);
  }

  #go(story: Story, atUs: number | undefined, tourStop?: number): void {
    if (this.tourStop !== undefined) this.#pause();
    Object.assign(this, { story, atUs, tourStop, problem: "", notice: "" });
    clearTimeout(this.#unwantedTimer);
    this.#unwantedTimer = setTimeout(() => {
      if (this.#asked !== this.story) this.#player.giveUp("the scenario has changed");
    }, UNWANTED_MAX_MS);
    void this.#follow();
  }

  choose(change: Partial<Choices>): void {
    const { clicks } = this.story;
    this.show(withChoices(this.story, change));
    const dropped = clicks.length - this.story.clicks.length;
    if (dropped > 0) this.notice = `Removed ${plural(dropped, "action")} that the new plan cannot include.`;
    this.draw();
  }

  answerOf({ overview, story }: Shown): Answer {
    return underRule(overview.answer, story, this.background.advice);
  }

  /** A number that is not a stop of the tour ends it. */
  tour(place: number): void {
    const stop = TOUR[place];
    if (stop === undefined) {
      this.tourStop = undefined;
      return this.play(false);
    }
    const { story, fromUs, atUs } = stop;
    const isStill = fromUs === atUs || prefersStill();
    this.#pause();
    this.#go(story, isStill ? atUs : fromUs, place);
    if (!isStill) this.#run(atUs, () => (atUs - fromUs) / 1000 / GLIDE_MS);
    this.draw();
  }

  act(act: Act, name: string = this.shown?.moment.members[this.chosen]?.name ?? "m1", otherName?: string): void {
    if (this.atUs === undefined) return;
    const click = { act, ...this.#aimAt(name, otherName) };
    this.#go(withClick(this.story, click), click.atMs * 1000);
  }

  /** Whether a press on this cut link heals it alone. */
  healsAlone(name: string, otherName: string): boolean {
    return ownCut(this.story.clicks, this.#aimAt(name, otherName)) !== undefined;
  }

  /** With several databases on a host, it is the host that is hit: m1 for nb-m1. */
  #aimAt(name: string, otherName: string | undefined): Omit<Click, "act"> {
    const [member = "", other] = [name, otherName].map((each) => each?.replace(/^.*-/, ""));
    return { atMs: Math.ceil((this.atUs ?? 0) / 1000), member, other };
  }

  undo(): void {
    const { clicks } = this.story;
    if (clicks.length > 0) this.#go({ ...this.story, clicks: clicks.slice(0, -1) }, this.atUs);
  }

  select(place: number): void {
    if (place < (this.shown?.moment.members.length ?? 0)) this.chosen = place;
    this.draw();
  }

  /** Pauses at a moment of the story. */
  seek(atUs: number): void {
    this.#pause();
    this.#move(atUs);
  }

  #move(atUs: number): void {
    this.atUs = Math.max(0, Math.min(Math.round(atUs), this.shown?.overview.endUs ?? 0));
    void this.#follow();
  }

  step(to: keyof Moment["steps"]): void {
    this.seek(this.shown?.moment.steps[to] ?? 0);
  }

  play(isPlaying: boolean): void {
    this.#pause();
    if (isPlaying && this.atUs === this.shown?.overview.endUs) this.#move(0);
    if (isPlaying) this.#run(Number.POSITIVE_INFINITY, () => this.speed);
    this.draw();
  }

  #pause(): void {
    this.isPlaying = false;
    cancelAnimationFrame(this.#frame);
  }

  #run(untilUs: number, speed: () => number): void {
    let lastMs: number | undefined;
    const frame = (nowMs: number): void => {
      const passedMs = Math.min(FRAME_MAX_MS, nowMs - (lastMs ?? nowMs));
      lastMs = nowMs;
      this.#frame = requestAnimationFrame(frame);
      // Time stands still while a new story is computed, so that the reader misses nothing of it.
      if (this.shown?.story !== this.story || this.atUs === undefined) return;
      const endUs = Math.min(untilUs, this.shown.overview.endUs);
      const atUs = Math.min(endUs, this.atUs + passedMs * 1000 * speed());
      if (atUs === endUs) this.#pause();
      this.#move(atUs);
    };
    this.isPlaying = true;
    this.#frame = requestAnimationFrame(frame);
  }

  async explain(text: string): Promise<void> {
    const turn = ++this.#pastes;
    const explanation = await this.#reader
      .call("explain", text)
      .catch((error: Error) => unexplained(`Could not analyze the pasted text: ${error.message}.`));
    // A text that a later one has replaced is not a failure.
    if (turn === this.#pastes) this.explanation = explanation;
    this.draw();
  }

  async copyLink(): Promise<void> {
    this.notice = "This scenario is too large for a link. Save it as YAML instead.";
    if (this.#writeAddress())
      try {
        await navigator.clipboard.writeText(location.href);
        this.notice = "Link copied.";
      } catch {
        this.notice = "Copy the link from the address bar.";
      }
    this.draw();
  }

  #writeAddress(): boolean {
    // The worker may not have answered yet, so `shown` can lack the reader's last change.
    const fragment = fragmentOf({ story: this.story, atUs: this.atUs ?? 0 });
    const fits = fragment.length <= LINK_MAX;
    history.replaceState(null, "", `#${fits ? fragment : ""}`);
    return fits;
  }

  /** Asks the worker until what is shown is what is wanted. Wishes that came in between are skipped. */
  async #follow(): Promise<void> {
    clearTimeout(this.#addressTimer);
    if (this.isBusy) return this.draw();
    this.isBusy = true;
    // A worker that has failed may have been ended, and then it knows no story.
    let knowsStory = true;
    let hasFailed = false;
    while (!knowsStory || this.shown?.story !== this.story || this.shown.moment.atUs !== this.atUs) {
      const { story, atUs, shown } = this;
      try {
        await this.#ask(story, atUs, !knowsStory || story !== shown?.story);
        [knowsStory, hasFailed] = [true, false];
      } catch (error) {
        knowsStory = false;
        if (this.story !== story) continue;
        this.problem = `This scenario cannot be played: ${(error as Error).message.slice(0, 2000)}`;
        if (hasFailed) break;
        hasFailed = true;
        this.#pause();
        Object.assign(this, { story: shown?.story ?? this.#first, atUs: shown?.moment.atUs });
      }
    }
    this.isBusy = false;
    this.draw();
    if (this.#followsAddress()) this.#addressTimer = setTimeout(() => this.#writeAddress(), ADDRESS_DELAY_MS);
  }

  /** A link with a problem stays in the address bar, where the reader can correct it. An untouched page keeps its short address. */
  #followsAddress(): boolean {
    const { decisiveUs, endUs } = this.shown?.overview ?? {};
    const isUnmoved = this.isPlaying || this.atUs === decisiveUs || this.atUs === endUs;
    const isUntouched = location.hash === "" && this.story === this.#first && isUnmoved;
    return this.problem === "" && !isUntouched;
  }

  async #ask(story: Story, atUs: number | undefined, isNew: boolean): Promise<void> {
    this.#asked = story;
    if (isNew) this.background.stopFor(story);
    const answered = this.#player.call("show", atUs, isNew ? story : undefined);
    this.draw();
    const { overview = this.shown?.overview, moment } = await answered;
    this.shown = overview && { story, overview, moment };
    if (this.story === story && this.atUs === atUs) this.atUs = moment.atUs;
    if (this.chosen >= moment.members.length) this.chosen = 0;
    if (isNew) this.background.begin(story);
    // The playback position can wait for a pause, but a reload must not lose a change to the story.
    if (isNew && this.story === story && this.#followsAddress()) this.#writeAddress();
  }
}
