/** Random histories. Events come in episodes, such as a wipe and what follows it, because single events would seldom be possible. */
import type { Arbitrary } from "fast-check";
import * as fc from "fast-check";
import { ALL, BOTH, type Databases, type Event, type History, type Members, type SourceName } from "./events.ts";
import { EXAMPLES } from "./examples.ts";
import { PROGRESS, type Progress } from "./execution.ts";
import { DAY_MS, HOUR_MS } from "./world.ts";

type Events = Arbitrary<readonly Event[]>;
type Fields<Type> = Omit<Extract<Event, { readonly type: Type }>, "type">;

const oneOf = fc.constantFrom;
const inOrder = (...parts: Events[]): Events => fc.tuple(...parts).map((lists) => lists.flat());
const weighted = (...choices: [weight: number, Events][]): Events =>
  fc.oneof(...choices.map(([weight, arbitrary]) => ({ weight, arbitrary })));
const maybe = (events: Events, percent = 50): Events => weighted([100 - percent, fc.constant([])], [percent, events]);
const repeated = (events: Events, maxLength: number): Events =>
  fc.array(events, { maxLength }).map((all) => all.flat());

function event<Type extends Event["type"]>(
  type: Type,
  fields?: { readonly [Name in keyof Fields<Type>]: Arbitrary<Fields<Type>[Name]> },
): Events {
  return fc.record<object>(fields ?? {}).map((values) => [{ type, ...values } as Event]);
}

const both = fc.constant(BOTH);
const databases = oneOf<Databases>(BOTH, BOTH, BOTH, BOTH, ["nb"], ["sb"]);
const majority = oneOf<Members>([1, 2], [2, 3], [1, 3]);
const members = fc.oneof(fc.constant(ALL), majority, oneOf<Members>(ALL, [1], [3]));
const ownSource = oneOf<SourceName>("last backup", "first backup", "dump");
const source = fc.oneof(ownSource, oneOf<SourceName>("last backup", "foreign"));

const waitFor = (...times: number[]): Events => event("wait", { ms: oneOf(...times) });
const hours = waitFor(HOUR_MS / 4, 2 * HOUR_MS, 8 * HOUR_MS);
const days = waitFor(2 * DAY_MS, 3 * DAY_MS, 5 * DAY_MS);
const weeks = waitFor(10 * DAY_MS, 21 * DAY_MS, 40 * DAY_MS, 90 * DAY_MS);
const wait = weighted([1, hours], [1, days], [1, weeks]);

const write = event("write", { databases, rows: oneOf(2, 10, 30, 200), to: oneOf("oldest", "newest") });
const strayWrite = event("write", { databases, rows: oneOf(1, 2), to: fc.constant("newest") });
const backup = event("backup");
const compact = event("compact", { databases });
const doctor = event("doctor");
const bootstrap = event("bootstrap", { databases: both });
const recover = (until: Arbitrary<Progress>): Events => event("recover", { until });
const finishedRecovery = recover(fc.constant("the end"));
const wipe = (members: Arbitrary<Members>): Events => event("wipe", { members, databases: both });

const firstWrite = event("write", { databases: both, rows: oneOf(20, 40, 150), entries: oneOf(40, 40, 2_000_000) });
const installation = inOrder(event("install"), firstWrite);
const schedules = inOrder(
  maybe(event("schedule backups", { kind: fc.constant("nightly") })),
  maybe(event("schedule backups", { kind: fc.constant("continuous") }), 20),
);
const precautions = inOrder(maybe(backup), maybe(event("dump")), maybe(event("snapshot disks")), maybe(doctor));
const maintenance = weighted(
  [3, event("delete")],
  [1, event("convert schemas")],
  [1, event("renew lock files")],
  [1, event("replace member")],
  [1, inOrder(event("host down", { member: oneOf(1, 3) }), maybe(write), maybe(hours), event("hosts up"))],
);
const use = inOrder(
  maybe(wait, 70),
  maybe(write, 80),
  maybe(maintenance, 30),
  maybe(compact, 25),
  maybe(backup, 30),
  maybe(doctor, 25),
);

const fault = inOrder(
  maybe(event("set clocks", { offsetMs: oneOf(-365 * DAY_MS, 365 * DAY_MS, -2 * HOUR_MS) }), 8),
  event("wipe", { members, databases, keepsLockFiles: oneOf(false, false, false, false, true) }),
  maybe(inOrder(bootstrap, maybe(weighted([3, strayWrite], [2, event("refill", { databases })]), 70)), 70),
);
const returningDisks = inOrder(
  maybe(wipe(fc.constant(ALL))),
  event("return disks", {
    members: fc.oneof(majority, oneOf<Members>([3], [1], ALL)),
    snapshot: oneOf("first", "last"),
  }),
);
const reinstallation = inOrder(
  maybe(event("snapshot disks")),
  event("uninstall"),
  maybe(weeks),
  event("install"),
  write,
  maybe(event("accept clusters")),
);
const progress = fc.oneof(fc.constant<Progress>("the end"), oneOf(...PROGRESS), oneOf(...PROGRESS));
const answer = event("answer", {
  which: oneOf("first", "last"),
  until: fc.oneof(oneOf<Progress>("the end"), progress),
});
const afterPlan = weighted(
  [3, fc.constant([])],
  [4, event("start servers")],
  [1, inOrder(maybe(use), event("undo"))],
  [2, inOrder(maybe(use), maybe(backup), event("put old files back"))],
  [1, inOrder(event("start servers"), bootstrap)],
);
const restore = inOrder(event("restore", { source, until: progress }), afterPlan);

const incident = weighted(
  [3, fault],
  [3, inOrder(fault, finishedRecovery)],
  [2, inOrder(fault, use, answer)],
  [
    1,
    inOrder(event("host down", { member: oneOf(1, 3) }), use, maybe(fault), maybe(finishedRecovery), event("hosts up")),
  ],
  [1, event("manual rebuild")],
  [1, inOrder(maybe(fault), event("client restore"))],
  [2, inOrder(fault, recover(progress), afterPlan)],
  [4, inOrder(maybe(fault, 30), restore)],
  [2, inOrder(event("manual restore", { source: ownSource }), maybe(write), maybe(compact))],
  [2, reinstallation],
  [1, inOrder(returningDisks, maybe(weighted([1, finishedRecovery], [1, answer])))],
  [
    1,
    weighted(
      [2, event("lose saved state")],
      [1, event("accept clusters")],
      [1, event("set clocks", { offsetMs: oneOf(0) })],
    ),
  ],
);
const episode = inOrder(incident, repeated(use, 2), maybe(precautions, 20));
const ending = weighted(
  [5, inOrder(fault, maybe(hours, 30))],
  [3, returningDisks],
  [1, inOrder(event("host down", { member: oneOf(1, 3) }), maybe(fault, 80))],
  [2, fc.constant([])],
);

const anyHistory = inOrder(installation, schedules, precautions, repeated(use, 2), repeated(episode, 3), ending);

/** Returns a named history with other times and sizes, and with more events. Some need too many coincidences to occur by chance. */
export function variationOf({ events }: History): Events {
  const vary = (original: Event): Events => {
    if (original.type === "wait") return weighted([2, fc.constant([original])], [1, wait]);
    if (original.type !== "write") return fc.constant([original]);
    return oneOf(1, 1, 1, 0.2, 5).map((factor) => [{ ...original, rows: Math.ceil(original.rows * factor) }]);
  };
  const addition = weighted([6, use], [1, schedules], [1, event("lose saved state")], [1, incident]);
  return inOrder(...events.flatMap((original) => [vary(original), maybe(addition, 15)]), maybe(ending, 20));
}
const variation = fc.oneof(...Object.values(EXAMPLES).map(variationOf));

/** A machine that has known the former cluster expects an acceptance, as the manual says. */
const afterNewCluster = weighted([1, event("accept clusters")], [2, event("lose saved state")]);
/**
 * A past after which nobody can doubt which data is the site's. If rows are deleted between `ovsdb-client restore` and the backups
 * around it, nothing shows that the restore has not lost them, so that is no such past.
 */
const plainPast = inOrder(
  installation,
  schedules,
  repeated(
    weighted(
      [6, use],
      [1, inOrder(event("manual rebuild"), afterNewCluster)],
      [1, inOrder(backup, event("dump"), event("client restore"), backup)],
      [
        1,
        inOrder(
          backup,
          event("dump"),
          wipe(fc.constant(ALL)),
          bootstrap,
          event("client restore"),
          afterNewCluster,
          backup,
        ),
      ],
      [1, inOrder(wipe(majority), maybe(bootstrap), finishedRecovery)],
      [1, inOrder(backup, use, event("restore", { source: oneOf("last backup"), until: oneOf("the end") }))],
    ),
    3,
  ),
);
const recentWrite = inOrder(event("write", { databases: both, rows: oneOf(2, 10) }), maybe(hours));
const afterWipe = maybe(inOrder(bootstrap, maybe(strayWrite), maybe(hours)), 80);

const oneSurvivingDisk = inOrder(
  installation,
  repeated(weighted([2, wait], [2, write], [1, compact], [1, maintenance]), 5),
  weighted([3, inOrder(recentWrite, wipe(majority), afterWipe)], [1, inOrder(weeks, wipe(majority), maybe(bootstrap))]),
);
const survivorAfterPast = inOrder(plainPast, recentWrite, wipe(majority), afterWipe);
const lastBackup = inOrder(plainPast, recentWrite, backup, maybe(hours), maybe(event("replace member"), 20));
const totalWipe = inOrder(lastBackup, wipe(fc.constant(ALL)), afterWipe);
const refill = inOrder(
  lastBackup,
  wipe(fc.constant(ALL)),
  bootstrap,
  event("refill", { databases: both }),
  maybe(write),
);
const pastCommitPoint = oneOf<Progress>("the first rename", "the first placed file");
const interruptedPlan = inOrder(
  plainPast,
  weighted(
    [1, inOrder(recentWrite, wipe(majority), afterWipe, recover(pastCommitPoint))],
    [1, inOrder(backup, use, event("restore", { source: oneOf("last backup", "foreign"), until: pastCommitPoint }))],
  ),
  maybe(wait),
);

const automatic = (situation: NonNullable<History["automatic"]>, history: Events) => ({
  weight: 1,
  arbitrary: history.map((events): History => ({ events, automatic: situation })),
});

export const histories: Arbitrary<History> = fc.oneof(
  { weight: 12, arbitrary: anyHistory.map((events): History => ({ events })) },
  { weight: 5, arbitrary: variation.map((events): History => ({ events })) },
  automatic("one surviving disk", oneSurvivingDisk),
  automatic("one surviving disk", survivorAfterPast),
  automatic("total wipe", totalWipe),
  automatic("refill", refill),
  automatic("no fault", inOrder(plainPast, use)),
  automatic("interrupted plan", interruptedPlan),
);
