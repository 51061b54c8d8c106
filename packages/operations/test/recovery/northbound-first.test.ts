/** A backup lacks newer ports, so Southbound and ovn-northd can wait until the operator has had them written again. */
import { describe, expect, it } from "vitest";
import { planRecovery } from "../../src/index.ts";
import { initialState } from "../../src/plan/progress.ts";
import { recordOf, unfinishedRecords } from "../../src/plan/record.ts";
import { neutronWarnings } from "../../src/planners/neutron.ts";
import type { PlanCode } from "../../src/plan/plan.ts";
import type { RestoreFacts } from "../../src/survey/facts.ts";
import { CLUSTER, hostsOf, NB, OTHER, observed, SB, State, siteOf } from "../rehearse/states.ts";
import { acts, DAY_MS, harmOf, NEXT, plan, record, remembers, rivals, site, spares, surveyOf } from "./surveys.ts";

const known = { ...rivals(), history: remembers(CLUSTER), backups: spares({}) };
const allWiped = surveyOf((state) => state.cluster(OTHER, [1, 2, 3]), known);
const codes = (findings: readonly { code: string }[]) => findings.map(({ code }) => code);

it("a recovery from a backup of Neutron's Northbound names the synchronization tool", () => {
  const backups = known.backups.map((backup) => ({ ...backup, isNeutron: backup.database === "nb", foreignRows: {} }));
  const neutron = surveyOf((state) => state.cluster(OTHER, [1, 2, 3]), { ...known, backups });
  const warning = plan(neutron).warnings.find(({ code }) => code === "NEUTRON_SYNC");
  expect(warning?.remedy).toContain("neutron-ovn-db-sync-util");
  expect(codes(plan(allWiped).warnings)).not.toContain("NEUTRON_SYNC");
});

it("a Northbound that Neutron shares gets the script that keeps foreign rows, and on Kube-OVN a warning", () => {
  const sources = known.backups.map((backup) => ({ ...backup, isNeutron: true, foreignRows: { ACL: 2 } }));
  const remedy = neutronWarnings(site, sources)[0]?.remedy;
  expect(remedy).toMatch(/ACL: 2.*`python3 sync-shared.py /);
  expect(remedy).not.toMatch(/neutron-ovn-db-sync-util|Kube-OVN/);
  const kubeOvn = { ...site, profile: { ...site.profile, name: "kube-ovn" } };
  expect(neutronWarnings(kubeOvn, sources)[0]?.remedy).toContain("Before Kube-OVN 1.15");
});

it("foreign rows that could not be counted get the script too", () => {
  const sources = known.backups.map((backup) => ({ ...backup, isNeutron: true }));
  expect(neutronWarnings(site, sources)[0]?.remedy).toMatch(/other clients\. .*sync-shared.py/);
});

describe("the first stage", () => {
  it("is offered by a plan from a backup, and not by one from a member's file", () => {
    expect(plan(allWiped).losses.join()).toContain("--northbound-first");
    expect(plan(surveyOf((state) => state.with("wiped", 1, 2))).losses.join()).not.toContain("newer ports");
  });

  it("restores Northbound, leaves Southbound alone, and ends with ovn-northd paused", async () => {
    const planned = plan(allWiped, { northboundFirst: true });
    const effects = planned.steps.flatMap((step) => step.effects ?? []);
    expect([planned.blockers, planned.rebuilt, codes(planned.questions)]).toEqual([[], [NB], ["NOT_RESYNCHRONIZED"]]);
    expect(effects.filter(({ database, type }) => database === SB || type === "resume northd")).toEqual([]);
    expect(acts(planned).slice(0, 2)).toEqual(["stop-accidental", "pause"]);
    expect(planned.losses.join()).not.toContain("newer ports");
    expect(await harmOf(planned, allWiped)).toBe("none in 12");
    const done = recordOf(planned, site, { ...initialState(planned), closed: "done" });
    expect(done && unfinishedRecords([done])).toMatchObject([{ awaitsResync: true, accidental: [OTHER, OTHER] }]);
  });

  it("is refused for Southbound alone, whose backup would cut the newer ports off", () => {
    const survey = { ...allWiped, hosts: { ...allWiped.hosts, databases: ["sb"] as const } };
    expect(plan(survey, { northboundFirst: true }).blockers).toMatchObject([
      { remedy: expect.stringContaining("without --db") },
    ]);
  });

  it("is named to an operator who confirms too early, but only if Northbound comes from a backup", () => {
    const offered = (survey: typeof allWiped) =>
      plan(survey, { resynchronized: true }).blockers.map(({ flags }) => flags);
    expect(offered(allWiped)).toEqual([["--northbound-first"]]);
    expect(offered(surveyOf((state) => state.with("wiped", 1, 2)))).toEqual([undefined]);
  });

  it("is refused, and not offered, where one command starts both databases", () => {
    const together = siteOf(3, true);
    const survey = { ...allWiped, hosts: hostsOf(together, allWiped.observation) };
    expect(planRecovery(together, survey).losses.join()).toMatch(/newer ports(?!.*--northbound-first)/);
    expect(codes(planRecovery(together, survey, { northboundFirst: true }).blockers)).toEqual(["NO_COMMANDS"]);
  });
});

describe("after the first stage", () => {
  const [first] = record("done").successions;
  const waiting = record("done", {
    atMs: -3 * DAY_MS,
    successions: first ? [first] : [],
    isPaused: true,
    awaitsResync: true,
    accidental: [OTHER],
  });
  const after = (south: State) => {
    const observation = observed(new State(3, NB).cluster(NEXT, [1, 2, 3]), south);
    const northd = { m1: "paused", m2: "paused", m3: "paused" } as const;
    // The chassis have filled the accidental Southbound meanwhile.
    return {
      ...known,
      ...rivals(800),
      observation,
      hosts: { ...hostsOf(site, observation), northd, records: [waiting] },
    };
  };
  const accidental = after(new State(3, SB).cluster(OTHER, [1, 2, 3]));

  it("no recovery touches Southbound or ovn-northd without the confirmation", () => {
    for (const survey of [accidental, after(new State(3, SB))]) {
      const planned = plan(survey);
      expect([planned.steps, planned.blockers.map(({ flags }) => flags)]).toEqual([[], [["--resynchronized"]]]);
    }
  });

  it("the confirmation restores Southbound, also days later, and ends the wait", () => {
    const planned = plan(accidental, { resynchronized: true });
    expect(planned).toMatchObject({ blockers: [], questions: [], rebuilt: [SB], supersedes: [waiting.plan] });
    expect(acts(planned)).toContain("resume");
  });

  it("the confirmation covers both databases, whichever was asked for", () => {
    for (const key of ["nb", "sb"] as const) {
      const survey = { ...accidental, hosts: { ...accidental.hosts, databases: [key] } };
      expect(acts(plan(survey, { resynchronized: true })).slice(-2)).toEqual(["start", "resume"]);
    }
  });

  it("the confirmation does not count for a Northbound that is lost again, or without a first stage", () => {
    const observation = observed(new State(3, NB).with("wiped", 1, 2), new State(3, SB));
    const hosts = { ...hostsOf(site, observation), records: [{ ...waiting, successions: [] }] };
    const again = plan({ observation, hosts }, { resynchronized: true });
    expect([again.rebuilt, codes(again.questions)]).toEqual([[NB], ["NOT_RESYNCHRONIZED"]]);
    expect(codes(plan(allWiped, { resynchronized: true }).blockers)).toEqual(["NOT_FOUND"]);
  });

  it("the confirmation does not count for a Northbound that is down, because nobody could write to it", () => {
    const observation = observed(new State(3, NB).with("dead", 2, 3), new State(3, SB));
    const hosts = { ...hostsOf(site, observation), records: [{ ...waiting, successions: [] }] };
    const planned = plan({ observation, hosts }, { resynchronized: true });
    expect([acts(planned).length, codes(planned.questions)]).toEqual([2, ["NOT_RESYNCHRONIZED"]]);
  });

  it("an ovn-northd that has restarted is paused again", () => {
    const northd = { ...accidental.hosts.northd, m2: "active" } as const;
    const planned = plan({ ...accidental, hosts: { ...accidental.hosts, northd } });
    expect(planned.steps.filter((step) => step.acts).map(({ title }) => title)).toEqual(["Pause ovn-northd on m2"]);
  });

  describe("with ports that only Southbound has", () => {
    const secondStage = (boundPorts: RestoreFacts["boundPorts"], accept: PlanCode[] = []) => {
      const survey = after(new State(3, SB));
      return plan({ ...survey, hosts: { ...survey.hosts, boundPorts } }, { resynchronized: true, accept });
    };

    it("the plan counts them as a loss", () => {
      expect(secondStage({ total: 217, missing: 0 })).toMatchObject({ blockers: [], losses: [] });
      const losses = [expect.stringContaining("3 of 217 ports")];
      expect(secondStage({ total: 217, missing: 3 })).toMatchObject({ blockers: [], losses });
      expect(secondStage(undefined).losses.join()).toContain("could not count");
    });

    it.each([{ total: 217, missing: 216 }, "unreadable"] as const)("the plan needs consent for %j", (ports) => {
      expect(secondStage(ports).blockers.map(({ flags }) => flags)).toEqual([["--accept", "southbound-erased"]]);
      const accepted = secondStage(ports, ["SOUTHBOUND_ERASED"]);
      expect([accepted.blockers, accepted.losses.length, acts(accepted)]).toEqual([[], 1, ["resume"]]);
    });
  });

  it("a Southbound that has survived is kept", () => {
    expect(acts(plan(after(new State(3, SB)), { resynchronized: true }))).toEqual(["resume"]);
  });
});
