/** The members of one database on a circle, with the Raft links between them. */
import { type DatabaseView, linkState } from "@ovnha/cluster/internal/core";
import { type MemberRow, OTHER_CLUSTER, STALE_ID } from "../report/member-rows.ts";
import { type Markup, markup, shortened } from "./markup.ts";

const WIDTH = 340;
/** More boxes would overlap. The table lists all members. */
const MEMBERS_MAX = 7;

const LINK_WORDS = { up: "link up", half: "one way", down: "link down", unknown: "unknown" } as const;
type Link = keyof typeof LINK_WORDS;

/** Returns the picture and its legend, or undefined if there is no link to draw, or there are too many members. */
export function linksPicture(view: DatabaseView, rows: readonly MemberRow[]): Markup | undefined {
  if (rows.length > MEMBERS_MAX) return undefined;
  const height = 55 * Math.max(3, rows.length);
  const nodes = rows.map((row, index) => ({ row, ...placeOf(index, rows.length, height) }));
  // A link to the address of a ghost leads to another server.
  const peers = nodes.filter(({ row }) => row.state !== OTHER_CLUSTER && row.state !== STALE_ID);
  const links = peers.flatMap((from, index) =>
    peers.slice(index + 1).map((to) => ({ from, to, link: linkBetween(view, from.row, to.row) })),
  );
  if (links.length === 0) return undefined;
  const lines = links.map(
    ({ from, to, link }) =>
      markup`<line class="${link}" x1="${from.x}" y1="${from.y}" x2="${to.x}" y2="${to.y}"><title>${labelOf(from.row)} and ${labelOf(to.row)}: ${LINK_WORDS[link]}</title></line>`,
  );
  const boxes = nodes.map(
    ({ row, x, y }) =>
      markup`<g class="${toneOf(row)}" transform="translate(${x} ${y})"><title>${labelOf(row)}</title><rect x="-53" y="-19" width="106" height="38" rx="6"/><text y="-3" class="who">${shortName(labelOf(row))}</text><text y="12">${shortened((row.isWell && row.role) || row.state, 18)}</text></g>`,
  );
  const legend = [...new Set(links.map(({ link }) => link))]
    .sort()
    .map(
      (link) =>
        markup`<span><svg width="26" height="8"><line class="${link}" x2="26" y1="4" y2="4"/></svg> ${LINK_WORDS[link]}</span>`,
    );
  return markup`<figure><svg viewBox="0 0 ${WIDTH} ${height}" role="group" aria-label="Links between the members">${lines}${boxes}</svg><figcaption>${legend}</figcaption></figure>`;
}

/** On an ellipse that is stretched until the boxes fill the picture. */
function placeOf(index: number, count: number, height: number): { readonly x: number; readonly y: number } {
  const angle = (2 * Math.PI * index) / count;
  const lowest = -Math.cos((2 * Math.PI * Math.floor(count / 2)) / count);
  return {
    x: Math.round(WIDTH / 2 + (WIDTH / 2 - 56) * Math.sin(angle)),
    y: Math.round(24 + ((height - 48) * (1 - Math.cos(angle))) / (1 + lowest)),
  };
}

function labelOf({ name, id }: MemberRow): string {
  return name ?? `ID ${id}`;
}

/** Names of hosts usually differ at the end of their first part. */
function shortName(name: string): string {
  const [host = name] = name.length <= 13 ? [name] : name.split(/\.(?=\D)/);
  return host.length <= 13 ? host : `…${host.slice(-12)}`;
}

function toneOf({ isWell, role }: MemberRow): string {
  if (!isWell) return "critical";
  return role === "leader" ? "ok" : role === "candidate" ? "warning" : "plain";
}

function linkBetween(view: DatabaseView, a: MemberRow, b: MemberRow): Link {
  const reports = [reportedLink(view, a, b), reportedLink(view, b, a)];
  if (reports.includes("half")) return "half";
  if (reports.includes("down")) return reports.includes("up") ? "half" : "down";
  return reports.includes("up") ? "up" : "unknown";
}

/** What one member reports about its links to another. Each of the two opens a link of its own. */
function reportedLink({ voices, configured }: DatabaseView, from: MemberRow, to: MemberRow): Link {
  const voice = voices.find(({ member }) => member === from.name);
  const server = configured.find(({ short, address }) => short === to.id && address === to.address);
  if (voice === undefined || server === undefined) return "unknown";
  const state = linkState(voice, server);
  const hasCut = voice.status?.connections?.some((link) => link.nickname === server.nickname && !link.isConnected);
  return state === "up" && hasCut === true ? "half" : state;
}
