/** Runs in the reader's browser. It keeps the status page current, and marks it when that fails. */
import { createHash } from "node:crypto";

const POLL_MS = 2_000;
/** For one answer of the server of the page. */
const ANSWER_MS = 5_000;
/** A sample of members that hang takes up to 20 s. */
export const STALE_MS = 30_000;

// The age comes from the server, because the two clocks may differ. Of the reader's clocks, one stands still while the machine
// sleeps and the other can be set back, so the larger time counts. Only changed nodes are replaced, which keeps a selection.
const text = `
const banner = document.getElementById("stale");
let age, failure, title, wall, steady;
function read(page) {
  const { dataset } = page.getElementById("stale");
  [age, failure, title, wall, steady] = [Number(dataset.age), dataset.failure, page.title, Date.now(), performance.now()];
}
function show() {
  const ms = age + Math.max(Date.now() - wall, performance.now() - steady);
  const reason = failure || (ms > ${STALE_MS} ? "No newer data has arrived. Run ovnha status in a terminal." : "");
  const message = reason && "Out of date: this page was last updated at " + document.querySelector("time").textContent + ". " + reason;
  if (banner.textContent !== message) banner.textContent = message;
  banner.hidden = !reason;
  document.title = reason ? "OUT OF DATE: OVN databases" : title;
}
function update(old, fresh) {
  if (old.nodeName === "DETAILS") fresh.open = old.open;
  if (old.childNodes.length !== fresh.childNodes.length || !old.cloneNode().isEqualNode(fresh.cloneNode()))
    old.replaceWith(fresh.cloneNode(true));
  else [...old.childNodes].forEach((child, index) => update(child, fresh.childNodes[index]));
}
async function poll() {
  try {
    const reply = await fetch(location.pathname, { signal: AbortSignal.timeout(${ANSWER_MS}) });
    const page = new DOMParser().parseFromString(await reply.text(), "text/html");
    read(page);
    update(document.querySelector("main"), page.querySelector("main"));
  } catch {
    failure = "The web server is not responding. Run ovnha status in a terminal.";
  }
  show();
  setTimeout(poll, ${POLL_MS});
}
read(document);
show();
setInterval(show, 1000);
setTimeout(poll, ${POLL_MS});
`;

export const LIVE_SCRIPT: { readonly text: string; readonly hash: string; readonly connects: true } = {
  text,
  hash: createHash("sha256").update(text).digest("base64"),
  connects: true,
};
