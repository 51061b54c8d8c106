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
    "Three masters keep one database. Each is a voter, and a write needs more than half of them: 2 of 3.",
  ),
  stop(
    HASTY,
    5,
    25,
    "They restart 10 s apart, but each takes 20 s. Two are down at once, so writes stop until two run together.",
  ),
  stop(PATIENT, 5, 45, "Wait 21 s, longer than a restart takes. Now only one is down at a time."),
  stop(
    WIPED,
    5,
    25,
    "Now restarts take only 2 s, but wipe the disk. m2 returns as a new voter, with a new id. Its old id is a ghost: it counts, but never votes. A write needs 3 of 4.",
  ),
  stop(WIPED, 25, 45, "m3 leaves a second ghost. All looks well, but a write needs 3 of 5. No voter is spare."),
  stop(
    WIPED,
    45,
    60,
    "The third restart is fatal: only 2 of 5 can vote. Letting m1 back in is a write too, so it never gets in.",
  ),
  stop(
    CURED,
    0,
    30,
    "No wait alone prevents that. After each restart, remove (kick) the old id, and wait until the cluster is healthy.",
  ),
];
