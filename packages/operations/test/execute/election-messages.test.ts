import { expect, test } from "vitest";
import { type ElectionMessage, nextElectionMessages, type Voter } from "../../src/execute/election-messages.ts";

/** Describes the servers a, b, c and so on. `F2a` is a follower in term 2 that voted for a, `C` a candidate or leader, `-` is down. */
function votersOf(text: string): Voter[] {
  return text.split(" ").map(([role, term, vote], at) => ({
    sid: "abcde".charAt(at),
    isReachable: role !== "-",
    state: term === undefined ? undefined : { term: Number(term), isFollower: role === "F", vote },
  }));
}

function textOf(messages: readonly ElectionMessage[]): string {
  return messages.map(({ kind, to, term }) => `${kind} ${to}${term}`).join(", ");
}

test.each([
  ["new servers", "F1 F1 F1", "transfer a1"],
  ["a bare majority", "- F1 F1", "transfer b1"],
  ["no cluster status", "? ? ?", "transfer a1"],
  ["one follower is left", "C2a C2b F1", "transfer c1"],
  ["a split vote", "C2a C2b C2c", "advance a3, advance b3, advance c3"],
  ["lost pre-votes", "C1 C1 C1", "advance a2, advance b2, advance c2"],
  ["all have advanced", "F3 F3 F3", "transfer a3"],
  ["a split vote among five", "C2a F2a C2c F2c C2e", "transfer b2"],
  ["a majority has voted", "C2a F2a C2c", ""],
  ["a vote is still open", "C2a F2 C2c", ""],
  ["a timer expired before the advance", "F3 F3 C3c", ""],
  ["a server can still enter the term as a candidate", "F3 F3 C2c", ""],
  ["an unobserved server can be a candidate", "F3 F3 -", ""],
  ["an unobserved server can vote", "C2a C2b -", ""],
  ["not all can advance", "C1 C1 -", ""],
])("%s", (_name, voters, expected) => {
  expect(textOf(nextElectionMessages(votersOf(voters), []))).toBe(expected);
});

test("if a transfer has no effect, the next follower is asked", () => {
  const voters = votersOf("F1 F1 F1");
  expect(textOf(nextElectionMessages(voters, nextElectionMessages(voters, [])))).toBe("transfer b1");
});
