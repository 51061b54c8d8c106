/** The whole run as lanes, and the controls that move through it. */
import type { VNode } from "preact";
import { clock } from "../../picture/story.ts";
import type { Overview } from "../player.ts";
import { button, h, type Option, select } from "./parts.ts";
import type { Session, Shown } from "./session.ts";

const WIDTH = 1000;
const HEIGHT = 100;
const TICKS_MAX = 5;
const SPEEDS: readonly Option<number>[] = [0.001, 0.1, 1, 4, 16, 64].map((speed) => [speed, `${speed}×`]);
const KEY = [
  ["leader", "leader"],
  ["follower", "follower, reachable, or writes succeed"],
  ["candidate", "candidate or joining"],
  ["frozen", "frozen, muted or failed"],
  ["down", "down"],
  ["short", "too few voters, or no writes"],
] as const;

type Drawn = { readonly name: string; readonly about: string; readonly shapes: VNode };

/** Preact skips nodes that it has seen, so the lanes cost nothing while the run plays. */
const drawn = new WeakMap<Overview, readonly Drawn[]>();

function draw({ lanes, voters, outages, endUs }: Overview): Drawn[] {
  const x = (us: number): number => (us / (endUs || 1)) * WIDTH;
  const bar = (fromUs: number, toUs: number, kind: string, y = 0, height = HEIGHT): VNode =>
    h("rect", { class: kind, x: x(fromUs), width: Math.max(kind === "stopped" ? 2 : 0, x(toUs - fromUs)), y, height });
  const most = voters.reduce((max, { reachable, needed }) => Math.max(max, reachable, needed), 1);
  const y = (count: number): number => HEIGHT - (count / most) * (HEIGHT - 4);
  const areas = voters.flatMap(({ fromUs, reachable, needed }, i) => {
    const toUs = voters[i + 1]?.fromUs ?? endUs;
    const lack = reachable < needed ? [bar(fromUs, toUs, "short", y(needed), y(reachable) - y(needed))] : [];
    return [bar(fromUs, toUs, "reachable", y(reachable), HEIGHT - y(reachable)), ...lack];
  });
  const rules = Array.from({ length: most - 1 }, (_, i) => `M0 ${y(i + 1)}H${WIDTH}`).join("");
  const needed = `M0 ${y(voters[0]?.needed ?? 0)}${voters.map((each) => `H${x(each.fromUs)}V${y(each.needed)}`).join("")}H${WIDTH}`;
  const lines = [h("path", { class: "rules", d: rules }), h("path", { class: "needed", d: needed })];
  const stops = outages.map(({ fromUs, toUs }) => bar(fromUs, toUs, "stopped"));
  return [
    { name: "voters", about: "Reachable voters compared with the quorum", shapes: h("g", null, areas, lines) },
    { name: "writes", about: "When writes stop", shapes: h("g", null, bar(0, endUs, "follower"), stops) },
    ...lanes.map(({ member, changes }) => {
      const bars = changes.map(({ fromUs, state }, i) => bar(fromUs, changes[i + 1]?.fromUs ?? endUs, state));
      return { name: member, about: `The states of ${member}`, shapes: h("g", null, bars) };
    }),
  ];
}

/** Round times, in seconds. */
function ticksOf(endUs: number): number[] {
  const least = endUs / 1e6 / TICKS_MAX || 1;
  const power = 10 ** Math.floor(Math.log10(least));
  const step = power * ([1, 2, 5].find((factor) => power * factor >= least) ?? 10);
  const all = Array.from({ length: TICKS_MAX }, (_, i) => Number((i * step).toPrecision(6)));
  return all.filter((seconds) => seconds * 1e6 < endUs * 0.93);
}

export function lanesView(session: Session, { overview, moment, story }: Shown): VNode {
  const { endUs } = overview;
  const lanes = drawn.get(overview) ?? draw(overview);
  drawn.set(overview, lanes);
  const percent = (us: number): string => `${(100 * us) / (endUs || 1)}%`;
  const drag = (event: PointerEvent): void => {
    const lane = event.currentTarget as Element;
    if (event.type === "pointerdown" && event.button === 0) lane.setPointerCapture(event.pointerId);
    if (!lane.hasPointerCapture(event.pointerId)) return;
    const { left, width } = lane.getBoundingClientRect();
    session.seek(Math.round((((event.clientX - left) / width) * endUs) / 1000) * 1000);
  };
  const frame = { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: "none", role: "img" };
  const rows = lanes.flatMap(({ name, about, shapes }) => [
    h("span", null, name),
    h(
      "svg",
      { ...frame, id: `lane-${name}`, "aria-label": about, onPointerDown: drag, onPointerMove: drag },
      shapes,
      h("path", { class: "cursor", d: `M${(moment.atUs / (endUs || 1)) * WIDTH} 0V${HEIGHT}` }),
    ),
  ]);
  const slider = h("input", {
    id: "slider",
    type: "range",
    max: endUs / 1e6,
    step: "any",
    value: (session.atUs ?? moment.atUs) / 1e6,
    "aria-valuetext": clock(moment.atUs),
    onInput: ({ currentTarget }: { currentTarget: HTMLInputElement }) =>
      session.seek(Math.round(currentTarget.valueAsNumber * 1000) * 1000),
  });
  const ticks = ticksOf(endUs).map((seconds) => h("span", { style: { left: percent(seconds * 1e6) } }, `${seconds} s`));
  const marks = story.clicks.map(({ atMs, act, member }) =>
    h("i", { style: { left: percent(atMs * 1000) }, title: `Your action: ${act} ${member}` }),
  );
  return h(
    "div",
    null,
    h("h3", null, "Writes stop when the reachable voters fall below the dashed line"),
    h(
      "div",
      { class: "lanes" },
      h("label", { for: "slider" }, "time"),
      slider,
      rows,
      h("span", null),
      h("div", { class: "axis faint", "aria-hidden": true }, marks, ticks),
    ),
    h(
      "p",
      { class: "key faint" },
      KEY.map(([kind, text]) => h("span", null, h("i", { class: kind }), text)),
    ),
  );
}

export function controlsView(session: Session): VNode {
  const { isPlaying } = session;
  const setSpeed = (speed: number): void => {
    session.speed = speed;
    session.draw();
  };
  return h(
    "div",
    { class: "actions controls", role: "group", "aria-label": "Time" },
    button("play", isPlaying ? "Pause" : "Play", () => session.play(!isPlaying), "p", { class: "main" }),
    button("rewind", "Rewind", () => session.seek(0), "r"),
    h("label", null, h("span", { class: "faint" }, "Speed"), select("speed", session.speed, SPEEDS, setSpeed)),
    button("back", "Step back", () => session.step("backUs"), "b"),
    button("next", "Next event", () => session.step("nextUs"), "n"),
    button("message", "Next message", () => session.step("messageUs"), "m"),
  );
}
