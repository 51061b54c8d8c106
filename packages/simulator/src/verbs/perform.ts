/** Carries out a step of a schedule in a simulated world. */
import type { UntimedStep } from "../scenario/scenario.ts";
import { condition as conditionField } from "../scenario/values.ts";
import { holds, hostsOf } from "../world/conditions.ts";
import type { World } from "../world/world.ts";
import { verbOf } from "./table.ts";
import type { Tell } from "./verb.ts";

/** Leaves the step out if its condition does not hold. Ends its effect after `for`, or when it is healed by its name. */
export function perform(world: World, { action, line, as, if: condition }: UntimedStep): void {
  if (condition !== undefined && !holds(world, condition)) {
    world.trace.add({
      type: "mark",
      text: `skipped ${action.do}: the condition ${conditionField.write(condition)} is not met`,
    });
    if (as !== undefined) world.named.set(as, { hosts: [], end: () => {} });
    return;
  }
  const { says, saysAtEnd, simulate } = verbOf(action);
  const ends: (() => void)[] = [];
  const atEnd = (end: () => void): void => void ends.push(end);
  const tell: Tell = (text, hosts = []) =>
    world.fault(
      text,
      hosts.map(({ name }) => name),
      line,
    );
  const hosts = "world" in simulate ? simulate.world(world, action, { tell, atEnd, line }) : targetsOf(world, action);
  if ("member" in simulate) {
    tell(says(action), hosts);
    for (const host of hosts) simulate.member(world, host, action, atEnd);
  }
  const end = (): void => {
    if (ends.length === 0) return;
    for (const each of ends.splice(0)) each();
    world.faultEnds(
      saysAtEnd?.(action) ?? `${action.do} ends`,
      hosts.map(({ name }) => name),
    );
  };
  if (as !== undefined) world.named.set(as, { hosts, end });
  if ("forMs" in action && action.forMs !== undefined) world.later(action.forMs, end);
}

function targetsOf(world: World, action: UntimedStep["action"]): ReturnType<typeof hostsOf> {
  return "target" in action ? hostsOf(world, action.target) : [];
}
