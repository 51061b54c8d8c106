/** The cluster at one moment as a picture: members in a ring, their links and messages, and ghosts below. */
import type { VNode } from "preact";
import { type MemberMoment, type Moment, pairOf } from "../moment.ts";
import { h } from "./parts.ts";
import type { Session } from "./session.ts";

const WIDTH = 380;
const HEIGHT = 236;
const GHOSTS_HEIGHT = 58;
const GHOSTS_SHOWN = 6;
/** With more members, the ring has no room for words. The table has them. */
const WORDY_MAX = 7;

type Point = { readonly x: number; readonly y: number };
type Layout = { readonly radius: number; readonly height: number; readonly pointOf: (name: string) => Point };

const between = (a: Point, b: Point, share: number): Point => ({
  x: a.x + (b.x - a.x) * share,
  y: a.y + (b.y - a.y) * share,
});
const groupOf = ({ name }: MemberMoment): string => name.replace(/m\d+$/, "");

/** Makes a shape work like a button. */
function pressable(label: string, press: () => void, tabindex = 0): object {
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    press();
  };
  return { role: "button", tabindex, "aria-label": label, onClick: press, onKeyDown };
}

function layoutOf(members: readonly MemberMoment[]): Layout {
  const count = members.length;
  const height = count <= 4 ? HEIGHT : HEIGHT + 70;
  const radius = Math.min(38, 340 / (count + 3));
  const turned = count === 2 ? -Math.PI / 2 : 0;
  const margin = radius + 8;
  // A ring of an odd number is flat below, so it is stretched to fill the height.
  const depth = count % 2 === 1 && count > 1 ? Math.cos(Math.PI / count) : 1;
  const reach = (height - 2 * margin) / (1 + depth);
  const pointOf = (name: string): Point => {
    if (count === 1) return { x: WIDTH / 2, y: height / 2 };
    const angle = turned + (2 * Math.PI * members.findIndex((member) => member.name === name)) / count;
    return { x: WIDTH / 2 + (WIDTH / 2 - margin - 8) * Math.sin(angle), y: margin + reach * (1 - Math.cos(angle)) };
  };
  return { radius, height, pointOf };
}

function linksView(session: Session, { members, traffic }: Moment, { pointOf }: Layout): VNode[] {
  const chosen = members[session.chosen];
  const link = (a: MemberMoment, b: MemberMoment): VNode => {
    const [from, to] = [pointOf(a.name), pointOf(b.name)];
    const ends = { x1: from.x, y1: from.y, x2: to.x, y2: to.y };
    const cuts = Number(a.cutTo.includes(b.name)) + Number(b.cutTo.includes(a.name));
    const count = traffic[pairOf(a.name, b.name)] ?? 0;
    const label =
      cuts > 0
        ? `${a.name} is cut off from ${b.name}: heal ${session.healsAlone(a.name, b.name) ? "this link" : "all links"}`
        : `Cut the link between ${a.name} and ${b.name}`;
    const text = ["", "cut one way", "cut"][cuts] || (count > 0 && members.length <= 3 ? `${count} msg/s` : "");
    // A large ring has over a hundred links, so the Tab key visits only those of the chosen member.
    const tabindex = a === chosen || b === chosen ? 0 : -1;
    return h(
      "g",
      {
        id: `link-${a.name}-${b.name}`,
        class: cuts > 0 ? "link cut" : count > 0 ? "link busy" : "link",
        ...pressable(label, () => session.act(cuts > 0 ? "heal" : "cut", a.name, b.name), tabindex),
      },
      h("line", { ...ends, class: "target" }),
      h("line", { ...ends, class: "wire" }),
      members.length <= WORDY_MAX && h("text", { ...between(from, to, 0.5), dy: 4, class: "label" }, text),
    );
  };
  return members.flatMap((a, i) =>
    members.slice(i + 1).flatMap((b) => (groupOf(a) === groupOf(b) ? [link(a, b)] : [])),
  );
}

function flightsView({ flights }: Moment, { pointOf, radius }: Layout): VNode[] {
  return flights.map(({ from, to, share }) => {
    const [start, end] = [pointOf(from), pointOf(to)];
    const hidden = Math.min(0.5, (radius + 14) / Math.hypot(end.x - start.x, end.y - start.y));
    const { x, y } = between(start, end, hidden + share * (1 - 2 * hidden));
    const degrees = (Math.atan2(end.y - start.y, end.x - start.x) * 180) / Math.PI;
    return h("path", {
      class: "message",
      d: "M9 0L-7 7L-3 0L-7 -7Z",
      transform: `translate(${x} ${y}) rotate(${degrees})`,
    });
  });
}

function circlesView(session: Session, { members }: Moment, { pointOf, radius }: Layout): VNode[] {
  const isWordy = members.length <= WORDY_MAX;
  return members.map(({ name, state }, place) => {
    const { x, y } = pointOf(name);
    const isChosen = place === session.chosen;
    const press = pressable(`${name}, ${state}`, () => session.select(place));
    const look = { class: `member ${state}`, transform: `translate(${x} ${y})` };
    return h(
      "g",
      { id: `member-${name}`, ...look, "aria-pressed": isChosen, ...press },
      h("circle", { r: radius, class: "body" }),
      isChosen && h("circle", { r: radius + 5, class: "chosen" }),
      h("text", isWordy ? { class: "name", y: -1 } : { y: 4 }, name),
      isWordy && h("text", { y: 15 }, state),
    );
  });
}

const GHOST_SHAPE = "M-14 14V-3A14 14 0 0 1 14 -3V14L7 9L0 14L-7 9Z M-5 -5V0 M5 -5V0";

function ghostsView({ cause }: Moment, { height }: Layout): VNode[] {
  const all = cause.voters.filter(({ state }) => state === "ghost").map(({ member }) => `old ${member}`);
  const rest = all.length - GHOSTS_SHOWN + 1;
  const texts = all.length > GHOSTS_SHOWN ? [...all.slice(0, GHOSTS_SHOWN - 1), `${rest} more`] : all;
  return texts.map((text, i) => {
    const x = WIDTH / 2 + (i - (texts.length - 1) / 2) * 62;
    const about = { role: "img", "aria-label": `Stale server ID: ${text}` };
    return h(
      "g",
      { class: "ghost", transform: `translate(${x} ${height + 20})`, ...about },
      h("path", { d: GHOST_SHAPE }),
      h("text", { y: 31 }, text),
    );
  });
}

export function ringView(session: Session, moment: Moment): VNode {
  const layout = layoutOf(moment.members);
  // The row of ghosts is always there, so that nothing below it moves while the run plays.
  const viewBox = `0 0 ${WIDTH} ${layout.height + GHOSTS_HEIGHT}`;
  return h(
    "svg",
    { class: "ring", viewBox, role: "group", "aria-label": "Members and links" },
    h("g", null, linksView(session, moment, layout)),
    h("g", null, circlesView(session, moment, layout)),
    h("g", null, flightsView(moment, layout)),
    h("g", null, ghostsView(moment, layout)),
  );
}
