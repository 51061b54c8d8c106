/**
 * The model must give the outcomes that were observed with OVN 23.03 and 26.03. In each case, "good" reads the real Northbound and is
 * active, and "bad" reads an empty one and waits for the lock. Where the real outcome is a race, the model gives the worse one.
 */
import { expect, it } from "vitest";
import { connectedTo, NEW_PROCESS, NorthdModel } from "../../src/rehearse/northd-model.ts";

const REAL = { id: "real", index: 0, isWrong: false };
const EMPTY = { id: "empty", index: 0, isWrong: true };

function newSite() {
  const model = new NorthdModel([
    { ...NEW_PROCESS, ...connectedTo(EMPTY), name: "bad", isUnlucky: true, southbound: "sb1" },
    { ...NEW_PROCESS, ...connectedTo(REAL), name: "good", isUnlucky: false, southbound: "sb1" },
  ]);
  model.lock("sb1", "good");
  const served = { northbounds: [REAL, EMPTY], leaders: [{ server: "sb1", isReal: true }] };
  const bad = (change: object) => () => Object.assign(model.instances[0]!, change);
  const good = (change: object) => () => Object.assign(model.instances[1]!, change);
  const lead = (server: string) => () => served.leaders.splice(0, 1, { server, isReal: true });
  const events = {
    "fence all": () => ["sb1", "sb2", "sb3"].map((server) => model.steal(server, "fence")),
    "fence the leader": () => model.steal("sb1", "fence"),
    "fence the new servers": () => model.steal("restarted", "fence"),
    release: () => model.unlock("fence"),
    "checker steals": () => model.steal("sb1", "checker"),
    "checker leaves": () => model.unlock("checker"),
    "pause good": good({ mode: "paused" }),
    "end good": good({ mode: "stopped" }),
    "pause bad": bad({ mode: "paused" }),
    "freeze bad": bad({ mode: "frozen" }),
    "continue bad": bad({ mode: "running" }),
    "restart bad": bad(NEW_PROCESS),
    "silence empty": bad({ connection: "silent" }),
    "probes expire": bad({ connection: "closed" }),
    "stop empty": () => served.northbounds.pop(),
    election: lead("sb2"),
    "restart Southbound": lead("restarted"),
    "drop clients": lead("reconnected"),
  };
  model.run(served);
  return { model, served, events };
}

type Event = keyof ReturnType<typeof newSite>["events"];
const ALONE: Event[] = ["fence all", "end good"];
const PAUSED: Event[] = ["pause bad", "end good", "stop empty"];

it.each<[string, Event[]]>([
  ["kept", []],
  ["erased", ["pause good"]],
  ["kept", ["fence all", "release"]],
  ["kept", [...ALONE, "restart bad"]],
  ["erased", [...ALONE, "restart bad", "release"]],
  ["erased", ["fence the leader", "end good", "election"]],
  ["kept", [...ALONE, "election"]],
  ["erased", [...ALONE, "election", "release"]],
  ["erased", [...ALONE, "restart Southbound"]],
  ["kept", [...ALONE, "fence the new servers", "restart Southbound"]],
  ["erased", [...ALONE, "fence the new servers", "restart Southbound", "release"]],
  ["erased", [...ALONE, "fence the new servers", "restart Southbound", "drop clients"]],
  ["kept", [...ALONE, "checker steals", "fence the leader", "checker leaves"]],
  ["erased", [...ALONE, "checker steals", "checker leaves"]],
  ["kept", [...ALONE, "stop empty", "release", "election"]],
  ["erased", [...PAUSED, "continue bad"]],
  ["kept", ["fence all", ...PAUSED, "continue bad", "release"]],
  ["erased", [...ALONE, "freeze bad", "stop empty", "release", "continue bad"]],
  ["erased", [...ALONE, "silence empty", "stop empty", "release"]],
  ["kept", [...ALONE, "silence empty", "stop empty", "probes expire", "release"]],
])("Southbound is %s after %j", (expected, sequence) => {
  const { model, served, events } = newSite();
  for (const event of sequence) {
    expect(model.erasedBy).toBeUndefined();
    events[event]();
    model.run(served);
  }
  expect(model.erasedBy === undefined ? "kept" : "erased").toBe(expected);
});
