/** The page from top to bottom. */
import type { VNode } from "preact";
import { clusterView } from "./cluster.ts";
import { FOR_CLUSTER, FOR_MEMBER } from "./keys.ts";
import { mapView } from "./map.ts";
import { button, h, toQuestion } from "./parts.ts";
import { questionView } from "./question.ts";
import type { Session, Shown } from "./session.ts";

const COUNTS = ["", "One member", "Two members", "Three members", "Four members", "Five members"];

const LEAD =
  "OVN replicates its databases across a few machines, the members. Each write needs a majority (the quorum). " +
  "This page simulates such a cluster in your browser.";

const WORDS = {
  Member: "A machine that runs ovsdb-server.",
  Voter:
    "A server ID in the Raft configuration (the member list). Every voter counts toward the quorum, even while it is down.",
  Leader: "The one member that orders the writes. If it stops responding, the others elect a new one.",
  Follower: "A member that replicates the leader's writes.",
  Candidate: "A member that has lost contact with the leader and is asking the others to elect it.",
  "Election timer":
    "How long the members wait for an unresponsive leader before they elect a new one. No write succeeds in the meantime.",
  "Stopped by":
    "After kill or SIGTERM, the others must notice that the leader is gone. With a graceful exit, the leader transfers leadership first.",
  "Stale server ID":
    "The old ID of a wiped member. It never votes again, but counts toward the quorum until it is removed.",
  Kick: "To remove a server ID from the Raft configuration. This works only while the cluster has a quorum.",
  "Fault tolerance": "The number of members that can fail without stopping writes.",
  Wait: "The time from stopping one member to stopping the next. The leader is restarted last.",
  Healthy: "Every voter is running, is connected and has all writes.",
  Term: "The number of the last election. Each box of a log is one entry, and shows the term in which it was written.",
  Commit: "The last entry that the member knows to be stored on a majority of voters. Entries after it are dashed.",
  Seed: "A number that determines the random timing. The same seed gives the same run everywhere.",
  "Trace hash": "A checksum of all events of a run. Two runs with the same hash are the same.",
};

export function page(session: Session): VNode {
  const { story, shown, problem, opening } = session;
  const { members, ghosts = 0 } = story.choices;
  const silent = ghosts === 0 ? "" : ` and ${ghosts} unresponsive`;
  const question = `${COUNTS[members] ?? `${members} members`}${silent}: what if I restart ${members === 1 ? "it" : "them"} like this?`;
  const beginTour = (): void => {
    session.tour(0);
    document.getElementById("cluster")?.scrollIntoView();
    document.getElementById("tour-next")?.focus({ preventScroll: true });
  };
  return h(
    "div",
    { id: "app", "data-busy": `${session.isBusy}` },
    h(
      "header",
      null,
      h(
        "div",
        null,
        h("h1", null, story.scenario === undefined ? question : (shown?.overview.title ?? "A scenario")),
        h("p", null, LEAD),
      ),
      button("tour-begin", "Take the one-minute tour", beginTour, undefined, { class: "main" }),
    ),
    shown &&
      h(
        "p",
        { id: "summary" },
        `Result: ${session.answerOf(shown).headline}. `,
        button("why", "Why, and what to change", toQuestion, undefined, { class: "link" }),
      ),
    h("div", { role: "alert" }, problem !== "" && h("p", { id: "problem", class: "note bad" }, problem)),
    opening.map && mapView(session, opening.map),
    shown && clusterView(session, shown),
    questionView(session),
    shown && shareView(session, shown),
    pasteView(session),
    helpView(session),
  );
}

function shareView(session: Session, { story, overview }: Shown): VNode {
  const onChange = ({ currentTarget: field }: { currentTarget: HTMLInputElement }): void => {
    const seed = field.valueAsNumber;
    if (Number.isSafeInteger(seed) && seed >= 0) return session.show({ ...session.story, seed }, session.atUs);
    field.value = `${session.story.seed}`;
    session.notice = "The seed must be an integer of 0 or more.";
    session.draw();
  };
  const save = (): void => {
    const href = URL.createObjectURL(new Blob([overview.yaml], { type: "application/yaml" }));
    Object.assign(document.createElement("a"), { href, download: "story.yaml" }).click();
    URL.revokeObjectURL(href);
  };
  // The field is written only for another seed, so that a run that plays does not overwrite what is being typed.
  const ref = (field: HTMLInputElement | null): void => {
    if (field === null || field.defaultValue === `${story.seed}`) return;
    Object.assign(field, { defaultValue: story.seed, value: story.seed });
  };
  return h(
    "section",
    { "aria-label": "Share" },
    h(
      "div",
      { class: "row" },
      button("copy", "Copy a link to this moment", () => void session.copyLink()),
      button("save", "Save the YAML", save),
      h("label", null, "Seed ", h("input", { id: "seed", type: "number", min: 0, ref, onChange })),
      h("span", { id: "notice", role: "status" }, session.notice),
    ),
    h(
      "p",
      { class: "faint" },
      h("code", null, `ovnha sim run story.yaml --seed ${story.seed}`),
      " gives the same run, with the trace hash ",
      h("code", { id: "hash" }, overview.traceHash),
    ),
  );
}

function pasteView(session: Session): VNode {
  const { headline, tone, lines = [], gaps = [], starts = [] } = session.explanation ?? {};
  const explain = (): void => void session.explain((document.getElementById("pasted") as HTMLTextAreaElement).value);
  const command = h("code", null, "ovs-appctl -t /var/run/ovn/ovnnb_db.ctl cluster/status OVN_Northbound");
  const startButtons = starts.map(({ text, story }, i) =>
    button(`from-paste-${i}`, text, () => {
      session.show(story);
      toQuestion();
    }),
  );
  return h(
    "details",
    null,
    h("summary", { id: "own" }, "Start from your own cluster"),
    h(
      "p",
      null,
      h("label", { for: "pasted" }, "Paste what ", command, " prints on each member. The text stays in this browser."),
    ),
    h("textarea", { id: "pasted", rows: 8, spellcheck: false }),
    h("div", { class: "row" }, button("explain", "Explain", explain)),
    h(
      "div",
      { id: "explanation", role: "status" },
      headline &&
        h(
          "div",
          { class: `note ${tone}` },
          h("h2", null, headline),
          lines.map((line) => h("p", null, line)),
        ),
      h("div", { class: "row" }, startButtons),
      gaps.map((line) => h("p", { class: "faint" }, line)),
    ),
  );
}

function helpView(session: Session): VNode {
  const entry = (word: string, text: string): VNode => h("p", null, h("b", null, `${word} `), text);
  const onChange = ({ currentTarget }: { currentTarget: HTMLInputElement }): void => {
    session.hasKeys = currentTarget.checked;
  };
  const keys = h("input", { id: "keys", type: "checkbox", checked: session.hasKeys, onChange });
  return h(
    "details",
    null,
    h("summary", { id: "help" }, "Glossary and keyboard shortcuts"),
    h(
      "div",
      { class: "two" },
      h(
        "div",
        null,
        Object.entries(WORDS).map(([word, text]) => entry(`${word}.`, text)),
      ),
      h(
        "div",
        null,
        [...FOR_MEMBER, ...FOR_CLUSTER].map(({ text, key, about }) => entry(`${text} (${key})`, `${about}.`)),
        entry("1 to 9", "select the member that Kill, Stop and the other actions apply to."),
        h(
          "p",
          null,
          "If you rewind the playback and take a new action, the actions that you took after that point are discarded.",
        ),
        h("p", null, h("label", null, keys, " Use single keys as shortcuts")),
      ),
    ),
  );
}
