/** The loss of all relays, which cuts off their clients while the cluster itself may be healthy. */
import type { Advice } from "../advice/advice.ts";
import { diskOf } from "../observe/types.ts";
import { serversWith } from "../quorum/layout.ts";
import { DATABASE_NAMES } from "../site/profile.ts";
import { advice, defineRemedy, type FindingDefinition } from "./definition.ts";
import { inServerRow } from "./evidence.ts";

const KEEP_THEM_DOWN: Advice = {
  text: "Start a relay only while the cluster has all your data, because chassis accept even an empty Southbound from a newly started relay.",
  protects: "traffic",
};

export const noWorkingRelay: FindingDefinition<"no-working-relay"> = {
  code: "no-working-relay",
  area: "clients",
  severity: "warning",
  title: "no relay is working, so the chassis that use relays are cut off",
  explanation:
    "Every relay in the site file is unreachable or disconnected from the cluster. Their clients receive no changes and cannot write, so new ports do not come up.",
  remedy: defineRemedy({
    kind: "repair",
    text: [KEEP_THEM_DOWN, "If the relays are running, check the network path to them. Otherwise start them."],
  }),
  sources: ["server"],
  sightings: 2,
  order: "cause",
  check({ view, quorum }) {
    const relays = serversWith(view, "relay");
    if (relays.length === 0 || relays.some(({ row }) => row?.connected === true)) return [];
    // If nothing can be reached, the fault may be on this machine.
    if (!view.members.some(({ hasAnswered, seen }) => hasAnswered || diskOf(seen) !== undefined)) return [];
    const silent = relays.filter(({ hasAnswered }) => !hasAnswered).map(({ member }) => member);
    // Running relays reconnect by themselves when the cluster is back.
    if (silent.length === 0 && quorum.state !== "yes") return [];
    const evidence = relays.map(({ member, row }) =>
      inServerRow(member, row === undefined ? "the relay is not responding" : "the relay is not connected"),
    );
    return [
      {
        members: silent,
        evidence,
        ...(view.database !== DATABASE_NAMES.sb && { title: "no relay is working, so their clients are cut off" }),
        ...(silent.length === 0 && { remedy: advice("inspect", "Follow the advice for the individual relays.") }),
      },
    ];
  },
};
