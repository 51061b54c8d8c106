/** Hosts that are not as the site file and this machine expect: another address, another time. */
import { formatDuration } from "@ovnha/client/util/quantities";
import { ovnha } from "../advice/advice.ts";
import { comparable, hostOf } from "../address.ts";
import { diskOf } from "../observe/types.ts";
import { type DatabaseView, lineOf, type MemberView } from "../quorum/view.ts";
import { advice, defineRemedy, type FindingDefinition, type Subject } from "./definition.ts";
import { inStatus } from "./evidence.ts";
import { inFile } from "./files-of.ts";
import type { Evidence } from "./types.ts";

export const addressChanged: FindingDefinition<"address-changed"> = {
  code: "address-changed",
  area: "identity",
  severity: "warning",
  title: "a member's Raft address differs from the expected one",
  explanation:
    "Usually the host's address has changed. A server keeps the Raft address stored in its database file, regardless of its start options, so the other members cannot connect to it.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      {
        text: "If the expected address is right, run {command} to move the member to the new address.",
        command: ovnha("recover"),
      },
      { text: "If the site file is wrong, correct it.", needs: "site-file" },
    ],
  }),
  sources: ["status", "file", "expected"],
  sightings: 1,
  order: "cause",
  check: ({ view }) =>
    view.members.flatMap((member): Subject[] => {
      const wanted = member.seen.asked.address;
      if (wanted === undefined) return [];
      const known = knownAddresses(view, member).filter(({ address }) => isOther(address, wanted));
      const [first] = known;
      if (first === undefined) return [];
      const evidence: Evidence[] = [
        { source: "expected", text: `${member.member} at ${wanted}` },
        ...known.map((each) => each.evidence),
      ];
      if (first.address.startsWith("tcp:") && isSame(first.address.replace("tcp:", "ssl:"), wanted))
        return [{ members: [member.member], evidence, ...NOT_ENCRYPTED }];
      const isMoved = hostOf(first.address) !== hostOf(wanted) && !isReached(view, first.address);
      return [{ members: [member.member], evidence, ...(isMoved ? {} : ONLY_THE_SITE_FILE) }];
    }),
};

const ONLY_THE_SITE_FILE: Pick<Subject, "severity" | "remedy"> = {
  severity: "info",
  remedy: advice("repair", [
    "The host does not appear to have moved.",
    { text: "Update the site file with the address that the cluster uses.", needs: "site-file" },
  ]),
};

const NOT_ENCRYPTED: Pick<Subject, "severity" | "remedy"> = {
  severity: "info",
  remedy: advice("repair", [
    'Raft traffic to this member is not encrypted: it still uses tcp:. To encrypt it, follow "Move Raft to TLS" in the manual.',
    { text: "If TLS is only for clients, write the tcp: address into the site file.", needs: "site-file" },
  ]),
};

type KnownAddress = { readonly address: string; readonly evidence: Evidence };

/** A member without a server and a file may be the one at an address of the configuration that no member of the site has. */
function knownAddresses(view: DatabaseView, { member, status, seen }: MemberView): KnownAddress[] {
  const stored = diskOf(seen)?.file?.address;
  const own = [
    ...(status?.address === undefined
      ? []
      : [{ address: status.address, evidence: inStatus(member, `address ${status.address}`) }]),
    ...(stored === undefined ? [] : [{ address: stored, evidence: inFile(member, `address ${stored}`) }]),
  ];
  const { authority, configured, members } = view;
  if (own.length > 0 || authority === undefined) return own;
  const isListed = (address = ""): boolean => configured.some((server) => isSame(server.address, address));
  if (isListed(seen.asked.address) || members.some((other) => other.seen.asked.address === undefined)) return [];
  return configured
    .filter(
      ({ address, view: at }) =>
        (at ?? { member }).member === member && !members.some((other) => isSame(address, other.seen.asked.address)),
    )
    .map(({ address, short }) => ({ address, evidence: inStatus(authority.member, `lists ${short} at ${address}`) }));
}

function isSame(one: string, other = ""): boolean {
  return comparable(one).toLowerCase() === comparable(other).toLowerCase();
}

/** A name and a number, or a short and a full name, can be the same host. */
function isOther(one: string, other: string): boolean {
  const [a = "", b = ""] = [hostOf(one), hostOf(other)];
  const isNumber = (host: string): boolean => /^[\d.]+$|:/.test(host);
  if (isNumber(a) !== isNumber(b) || a.startsWith(`${b}.`) || b.startsWith(`${a}.`)) return false;
  return !isSame(one, other);
}

/** Returns whether a member has connected to an address. A server at a new address still connects to the others. */
function isReached({ configured, voices }: DatabaseView, address: string): boolean {
  return configured.some(
    (server) =>
      isSame(server.address, address) &&
      voices.some((voice) => {
        const nickname = lineOf(voice, server)?.nickname;
        const links = voice.status?.connections ?? [];
        return links.some((link) => link.direction === "out" && link.isConnected && link.nickname === nickname);
      }),
  );
}

/** Clocks without NTP drift by less than this in weeks. */
const CLOCK_OFFSET_MS_MIN = 60_000;

export const clockOffset: FindingDefinition<"clock-offset"> = {
  code: "clock-offset",
  area: "members",
  // Raft does not use the wall clock, and a warning would shut the gate and stop repairs.
  severity: "info",
  title: "a member's clock differs from this machine's clock",
  explanation:
    "The clocks differ by at least a minute. Raft is not affected, but timestamps are misleading, ovnha can miss recent log errors, and TLS certificates can be rejected.",
  remedy: {
    kind: "repair",
    text: "Check time synchronization (NTP) on the member's host. If all members have the same offset, check it on the machine that runs ovnha.",
  },
  sources: ["observer"],
  sightings: 1,
  check: ({ view }) =>
    view.members.flatMap(({ member, seen }): Subject[] => {
      const offsetMs = diskOf(seen)?.clockOffsetMs ?? 0;
      if (Math.abs(offsetMs) < CLOCK_OFFSET_MS_MIN) return [];
      const text = `the clock of ${member} is ${formatDuration(Math.abs(offsetMs))} ${offsetMs > 0 ? "ahead" : "behind"}`;
      return [{ members: [member], evidence: [{ source: "observer", text }] }];
    }),
};
