/** The findings about servers that are no cluster. */
import { changeRow, rowsOnly, type SampleCluster } from "@ovnha/testkit/sample-cluster";
import type { StandaloneFacts } from "../../src/core.ts";
import type { Case } from "./log-cases.ts";

function standalone(built: SampleCluster, ...facts: readonly StandaloneFacts[]): void {
  rowsOnly(built);
  for (const [index, own] of facts.entries()) {
    changeRow(built, index + 1, {
      model: "standalone",
      leader: true,
      cid: undefined,
      sid: undefined,
      index: undefined,
    });
    Object.assign(built.at(index + 1), { standalone: own });
  }
}

const active = (origin: string): StandaloneFacts => ({ takesWrites: true, rows: { origin } });
const STANDBY: StandaloneFacts = { takesWrites: false };
const CUT_OFF: StandaloneFacts = { sync: { isStandby: true, source: "tcp:10.0.0.9:6642", isReplicating: false } };
const BEHIND: StandaloneFacts = { ...STANDBY, rows: { behind: ["Chassis has other rows"] } };

export const LAYOUT_CASES: readonly Case[] = [
  { code: "two-active-servers", size: 2, make: (built) => standalone(built, active("a"), active("a")) },
  { code: "unrelated-servers", size: 2, make: (built) => standalone(built, active("a"), active("b")) },
  { code: "no-active-server", size: 2, make: (built) => standalone(built, STANDBY, STANDBY) },
  { code: "standby-cut-off", size: 2, make: (built) => standalone(built, active("a"), CUT_OFF) },
  { code: "standby-behind", size: 2, make: (built) => standalone(built, active("a"), BEHIND) },
  { code: "not-judged", size: 1, make: (built) => standalone(built, STANDBY) },
  {
    code: "relay-disconnected",
    make: (built) => void changeRow(rowsOnly(built), 3, { model: "relay", connected: false }),
  },
  {
    code: "no-working-relay",
    make: (built) => void Object.assign(built.kill(3).at(3), { asked: { isRelay: true } }),
  },
];
