/** The cluster at one moment: what happens and why, its votes, its logs, and what can be done to it. */
import { plural } from "@ovnha/client/util/plural";
import type { VNode } from "preact";
import { clock } from "../../picture/story.ts";
import type { Moment } from "../moment.ts";
import { calmStory } from "../story.ts";
import { TOUR } from "../tour.ts";
import { type Button, FOR_CLUSTER, FOR_MEMBER, hasEffect, press } from "./keys.ts";
import { button, h } from "./parts.ts";
import { ringView } from "./ring.ts";
import type { Session, Shown } from "./session.ts";
import { controlsView, lanesView } from "./time.ts";

const VOTES_SHOWN = 48;
/** With more voters, a box has no room for a name. */
const VOTES_NAMED = 7;
const FLIGHTS_NAMED = 2;

export function clusterView(session: Session, shown: Shown): VNode {
  const { moment } = shown;
  return h(
    "section",
    { id: "cluster", "aria-label": "The cluster" },
    session.tourStop !== undefined && tourView(session, session.tourStop),
    nowView(session, moment),
    h(
      "div",
      { class: "two" },
      h("div", null, votesView(moment), ringView(session, moment), actionsView(session, shown)),
      h("div", null, controlsView(session), lanesView(session, shown), membersView(moment), eventsView(moment)),
    ),
  );
}

function tourView(session: Session, stop: number): VNode {
  const goTo = (place: number) => (): void => {
    session.tour(place);
    // The button that had the focus is gone.
    if (session.tourStop === undefined) document.getElementById("play")?.focus({ preventScroll: true });
  };
  const isLast = stop + 1 === TOUR.length;
  return h(
    "div",
    { id: "tour", role: "group", "aria-label": "The tour" },
    h(
      "p",
      { id: "tour-text", "aria-live": "polite" },
      h("b", null, `${stop + 1} of ${TOUR.length}. `),
      TOUR[stop]?.text,
    ),
    h(
      "div",
      { class: "row" },
      button("tour-back", "Back", goTo(Math.max(0, stop - 1)), undefined, { "aria-disabled": stop === 0 }),
      button("tour-next", isLast ? "Done" : "Next", goTo(stop + 1), undefined, {
        class: "main",
        "aria-describedby": "tour-text",
      }),
      button("tour-end", "Close", goTo(-1)),
    ),
  );
}

function nowView(session: Session, { cause, areWritesStopped, atUs }: Moment): VNode {
  const isBad = areWritesStopped || cause.leader === undefined;
  const stopped = cause.leader === undefined ? "Writes are stopped." : "A client is waiting.";
  const state = areWritesStopped ? stopped : isBad ? "Nothing can be written." : "Writes succeed.";
  return h(
    "div",
    { class: isBad ? "now bad" : "now" },
    h("span", { id: "clock" }, clock(atUs)),
    h("p", { id: "now", "aria-live": session.isPlaying ? "off" : "polite" }, h("b", null, state), ` ${cause.text}.`),
  );
}

/** One box for each voter, the reachable ones first. A write goes through if they fill the bracket. */
function votesView({ cause: { voters, reachable, needed } }: Moment): VNode {
  const rank = (state: string): number => (state === "reachable" ? 0 : state === "ghost" ? 2 : 1);
  const sorted = voters.toSorted((a, b) => rank(a.state) - rank(b.state) || a.member.localeCompare(b.member));
  const boxes = sorted.slice(0, VOTES_SHOWN).map(({ member, state }) => {
    const label = state === "ghost" ? "stale" : state;
    const text = state === "reachable" ? member : label;
    return h("i", { class: `vote ${state}`, title: `${member}: ${label}` }, voters.length <= VOTES_NAMED && text);
  });
  const columns = { gridTemplateColumns: `repeat(${boxes.length},minmax(0,64px))` };
  const bracket = { gridColumn: `1 / span ${Math.min(needed, boxes.length)}` };
  const label = `${reachable} of ${plural(voters.length, "voter")} reachable; a write needs ${needed}`;
  return h(
    "div",
    { id: "votes", style: columns, role: "img", "aria-label": label },
    boxes,
    h("b", { class: reachable < needed ? "short" : "", style: bracket }, `a write needs ${needed} of ${voters.length}`),
  );
}

function actionsView(session: Session, { story, moment }: Shown): VNode {
  const buttons = (list: readonly Button[]): VNode[] =>
    list.map(({ act, text, key, about }) =>
      button(act, text, () => press(session, act), key, { title: about, "aria-disabled": !hasEffect(session, act) }),
    );
  const name = moment.members[session.chosen]?.name;
  return h(
    "div",
    null,
    h(
      "p",
      { class: "faint" },
      "Click a member to select it, or a line to cut that link. Actions apply at the current playback time.",
    ),
    h(
      "div",
      { class: "actions", role: "group", "aria-label": `Act on ${name}` },
      h("b", null, name),
      buttons(FOR_MEMBER),
    ),
    h(
      "div",
      { class: "actions all" },
      buttons(FOR_CLUSTER),
      button("undo", "Undo", () => session.undo(), "z", { "aria-disabled": story.clicks.length === 0 }),
      button("calm", "Clear plan", () => session.show(calmStory(story), 0), undefined, {
        title: "starts over with a healthy cluster and no scheduled faults",
      }),
    ),
  );
}

function membersView({ members }: Moment): VNode {
  const rows = members.map(({ name, state, term, commitIndex, log }) => {
    const kindOf = (index: number): string =>
      commitIndex === undefined ? "unknown" : index <= commitIndex ? "committed" : "";
    const entries = log.map(({ index, term: its }) =>
      h("i", { class: kindOf(index), title: `entry ${index} of term ${its}` }, its),
    );
    const cells = [state, term, commitIndex ?? "–"].map((value) => h("td", null, value));
    return h("tr", null, h("th", { scope: "row" }, name), cells, h("td", { class: "log" }, h("div", null, entries)));
  });
  const heads = ["Name", "State", "Term", "Commit", "Last entries"].map((text) => h("th", { scope: "col" }, text));
  return h("table", { id: "members" }, h("thead", null, h("tr", null, heads)), h("tbody", null, rows));
}

function eventsView({ events, flights }: Moment): VNode {
  const named = flights.slice(0, FLIGHTS_NAMED).map(({ from, to, message }) => `${message} ${from} → ${to}`);
  const more = flights.length > named.length ? ", and more" : "";
  const lines = events
    .toReversed()
    .map(({ atUs, text }) => h("li", null, h("time", null, clock(atUs)), h("span", null, text)));
  return h(
    "div",
    { class: "faint" },
    h("p", { id: "flights" }, `Messages in flight: ${named.join(", ") || "none at this instant"}${more}.`),
    h("ol", { id: "events", "aria-label": "Recent events, newest first" }, lines),
  );
}
