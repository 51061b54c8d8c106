/** The opening question: the choices, the verdict, the wait that is enough, and the band of other seeds. */
import { DEFAULT_VERSION } from "@ovnha/raft/internal";
import type { VNode } from "preact";
import { plural } from "@ovnha/client/util/plural";
import { shortSeconds } from "../../picture/heat-map.ts";
import type { Choices } from "../story.ts";
import { BAND_SEEDS } from "./background.ts";
import { button, h, type Option, select, toQuestion } from "./parts.ts";
import type { Session, Shown } from "./session.ts";

const timeText = (ms: unknown): string => `${Number(ms) / 1000} s`;
const times = (...seconds: number[]): Option<number>[] => seconds.map((each) => [each * 1000, `${each} s`]);
const plain = <T>(...values: T[]): Option<T>[] => values.map((each) => [each, String(each)]);
const flag = (no: string, yes: string): Option<boolean>[] => [
  [false, no],
  [true, yes],
];

const WAITS: readonly Option<Choices["wait"]>[] = [
  ...times(2, 5, 10, 20, 30, 60, 120, 300),
  ["healthy", "until healthy"],
];
const HOWS: readonly Option<Choices["how"]>[] = [
  ["kill", "kill"],
  ["terminate", "SIGTERM"],
  ["exit", "graceful exit"],
];
const RELEASES = plain(...new Set(["2.13.0", "2.17.0", "3.1.0", "3.3.0", "3.5.0", DEFAULT_VERSION, "4.0.0"]));

export function questionView(session: Session): VNode {
  const { shown, story } = session;
  const isPlan = story.scenario === undefined;
  return h(
    "section",
    {
      id: "question",
      class: shown?.story === story ? "two" : "two stale",
      tabIndex: -1,
      "aria-label": "Restart plan and result",
    },
    isPlan ? choicesView(session) : scenarioView(session),
    shown ? verdictView(session, shown) : h("p", { class: "note" }, "Simulating …"),
    shown && isPlan && adviceView(session),
    shown && bandView(session, shown),
  );
}

function choicesView(session: Session): VNode {
  const { choices } = session.story;
  const { wipe, ghosts = 0 } = choices;
  const field = <K extends keyof Choices>(
    key: K,
    label: string,
    options: readonly Option<Choices[K]>[],
    textOf?: (value: Choices[K]) => string,
  ): VNode =>
    h(
      "label",
      { key },
      label,
      select(`choice-${key}`, choices[key], options, (value) => session.choose({ [key]: value }), textOf),
    );
  return h("div", { class: "choices" }, [
    field("wait", "Wait between stops", WAITS, (wait) => (wait === "joined" ? "until joined" : timeText(wait))),
    field("downMs", "Downtime per member", times(2, 5, 10, 20, 30, 40, 60, 90, 120, 180), timeText),
    field("how", "Stopped by", HOWS),
    field("members", "Members", plain(1, 2, 3, 4, 5, 7)),
    field("electionTimerMs", "Election timer", times(1, 2, 5, 10, 16), timeText),
    field("profile", "Open vSwitch", RELEASES),
    field("wipe", "Disk on boot", flag("kept", "wiped")),
    (wipe || ghosts > 0) && field("kick", "Old server IDs", flag("kept", "removed")),
    choices.ghosts !== undefined &&
      field("ghosts", choices.silentIds ? "Unresponsive at start" : "Stale IDs at start", plain(0, 1, 2)),
  ]);
}

function scenarioView(session: Session): VNode {
  return h(
    "div",
    { id: "about" },
    session.shown?.overview.about.map((line) => h("p", null, line)),
    h(
      "div",
      { class: "row" },
      button("ask", "Plan a rolling restart instead", () => session.choose({})),
    ),
  );
}

function verdictView(session: Session, shown: Shown): VNode {
  const { story } = shown;
  const { word, isGood, headline, lines } = session.answerOf(shown);
  const { length } = story.clicks;
  const forget = (): void => {
    session.show({ ...story, clicks: [] });
    // The button that has the focus disappears.
    toQuestion();
  };
  return h(
    "div",
    { id: "verdict", class: isGood ? "note" : "note bad", role: "status", "data-word": word },
    h("h2", null, h("span", { class: "sign", "aria-hidden": true }, isGood ? "✓" : "!"), h("span", null, headline)),
    lines.map((line) => h("p", null, line)),
    length > 0 &&
      h(
        "p",
        null,
        `This includes ${length === 1 ? "your action" : `your ${length} actions`} above. `,
        button("forget", "Remove all actions", forget, undefined, { class: "link" }),
      ),
  );
}

function adviceView(session: Session): VNode {
  const { advice } = session.background;
  const { wait, wipe, kick, members, ghosts = 0 } = session.story.choices;
  const waitMs = advice?.waitMs;
  const needsKick = wipe || ghosts > 0;
  const lacksKick = needsKick && !kick;
  const isTooSoon = typeof wait === "number" && wait < (waitMs ?? 0);
  const warning = isTooSoon ? `${timeText(wait)} is too short. ` : lacksKick ? "Waiting is not enough. " : "";
  const offer = (id: string, text: string, better: Choices["wait"]): VNode => {
    const choose = (): void => session.choose({ wait: better, kick: needsKick });
    const more = { "aria-pressed": wait === better && !lacksKick };
    return button(id, `${text}${needsKick ? " and kick stale IDs" : ""}`, choose, undefined, more);
  };
  return h(
    "div",
    { id: "advice", "aria-busy": advice === undefined },
    h("h3", null, "How long must I wait?"),
    advice === undefined
      ? h("p", { class: "faint" }, "Searching for the shortest safe wait …")
      : h("p", null, h("b", null, warning), h("span", { id: "wait-answer" }, advice.text)),
    (waitMs !== undefined || (wipe && members > 2)) &&
      h(
        "div",
        { class: "row" },
        waitMs !== undefined && offer("enough", `Wait ${timeText(waitMs)}`, waitMs),
        offer("careful", "Wait until healthy", "healthy"),
      ),
  );
}

/** From the best to the worst. */
const WORDS = {
  safe: "never stop",
  brief: "pause briefly",
  outage: "stop",
  permanent: "stop permanently",
  violation: "are lost or diverge",
};

function bandView(session: Session, { story }: Shown): VNode {
  const { band: unsorted, isBandDone } = session.background;
  const rank = (word: string): number => Object.keys(WORDS).indexOf(word);
  const band = unsorted.toSorted((a, b) => rank(a.word) - rank(b.word) || a.longestOutageMs - b.longestOutageMs);
  const worst = band.at(-1);
  const lengths = band.map(({ longestOutageMs }) => longestOutageMs);
  const [leastMs, mostMs] = [Math.min(...lengths), Math.max(...lengths)];
  const counts = Object.entries(WORDS).flatMap(([word, text]) => {
    const { length } = band.filter((each) => each.word === word);
    return length === 0 ? [] : [`${text} in ${length}`];
  });
  const dots = Array.from({ length: BAND_SEEDS }, (_, i) => h("i", { class: band[i]?.word ?? "" }));
  const span = [...new Set([leastMs, mostMs].map(shortSeconds))].join(" to ");
  const duration =
    mostMs > 0 && rank(worst?.word ?? "") <= rank("outage") ? ` The longest outage per run is ${span}.` : "";
  const none = isBandDone ? "Other runs take too long to compute." : "Running …";
  const text = worst
    ? `Of ${plural(band.length, "run")} with different random timing, writes ${counts.join(", ")}.${duration} `
    : none;
  const showWorst = (): void => session.show({ ...story, seed: worst?.seed ?? story.seed });
  return h(
    "div",
    { id: "others", "aria-busy": !isBandDone },
    h("h3", null, `Was it luck? ${BAND_SEEDS} more runs, one mark each`),
    h("div", { class: "band", "aria-hidden": true }, dots),
    h(
      "p",
      { class: "faint" },
      h("span", { id: "band" }, text),
      worst && worst.word !== "safe" && button("worst", "Show the worst", showWorst, undefined, { class: "link" }),
    ),
  );
}
