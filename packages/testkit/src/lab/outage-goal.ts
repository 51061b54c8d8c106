/** How soon a keeper must bring writes back. A busy machine misses the goal, so only the commands that play trials judge it. */
const GOAL_S = 180;
const TOO_SLOW = "too slow: ";

/** Call it last, so that it hides no other complaint. */
export function mustMeetOutageGoal(seconds: number): void {
  if (seconds > GOAL_S)
    throw new Error(`${TOO_SLOW}writes returned ${seconds} s after the last boot, and the goal is ${GOAL_S} s`);
}

/** Returns the complaints that a test may have on any machine. */
export function untimed(complaints: readonly string[]): string[] {
  return complaints.filter((complaint) => !complaint.startsWith(TOO_SLOW));
}
