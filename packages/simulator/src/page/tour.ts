/** The guided tour: why three restarts in a row can be fatal, and what prevents it. */
import type { Place } from "./link.ts";
import { type Choices, FIRST_CHOICES, type Story } from "./story.ts";

/** A stop plays from `fromUs` to `atUs`. Its text is true at `atUs`. */
export type TourStop = Place & { readonly fromUs: number; readonly text: string };

const storyOf = (change: Partial<Choices>): Story => ({
  choices: { ...FIRST_CHOICES, ...change },
  clicks: [],
  seed: 1,
});

const HASTY = storyOf({});
const PATIENT = storyOf({ wait: 21_000 });
const WIPED = storyOf({ downMs: 2000, wait: 20_000, wipe: true });
const CURED = storyOf({ downMs: 2000, wait: "healthy", wipe: true, kick: true });

function stop(story: Story, fromSeconds: number, atSeconds: number, text: string): TourStop {
  return { story, fromUs: fromSeconds * 1e6, atUs: atSeconds * 1e6, text };
}

export const TOUR: readonly TourStop[] = [
  stop(
    HASTY,
    5,
    5,
    "Three members replicate one database. Each is a voter, and a write needs more than half of them: 2 of 3.",
  ),
  stop(
    HASTY,
    5,
    25,
    "The members restart 10 s apart, but each restart takes 20 s. Two are down at once, so writes stop until two are running again.",
  ),
  stop(PATIENT, 5, 45, "Wait 21 s, longer than a restart takes. Now only one member is down at a time."),
  stop(
    WIPED,
    5,
    25,
    "Now restarts take only 2 s, but wipe the disk. m2 rejoins under a new server ID. Its old ID is stale: it counts toward the quorum, but never votes. A write now needs 3 of 4.",
  ),
  stop(
    WIPED,
    25,
    45,
    "m3 leaves a second stale ID. Writes still succeed, but need 3 of 5 votes, so one more failure stops them.",
  ),
  stop(
    WIPED,
    45,
    60,
    "The third restart is fatal: only 2 of 5 can vote. Adding m1 back also needs a quorum, so m1 can never rejoin.",
  ),
  stop(
    CURED,
    0,
    30,
    "Waiting longer does not prevent this. After each restart, remove (kick) the old server ID, and wait until the cluster is healthy.",
  ),
];
