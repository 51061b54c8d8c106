/** Makes the update of one host all or nothing: after a failure, the host runs its previous program and units again. */
import { DISCARD_PREVIOUS, RESTORE_PREVIOUS, SAVE_PREVIOUS, script } from "./host-scripts.ts";
import type { Command, ProtectionStep } from "./types.ts";

export type InstallStep = ProtectionStep & {
  /** The paths of the existing files that the step overwrites. */
  readonly replaces?: readonly string[];
  /** Commands that restart what ran before the step, once the previous files are back. */
  readonly resume?: readonly Command[];
};

/**
 * Adds the commands that save and restore the replaced files to the steps of one host. All units of a host share one
 * program, so a failed step also reverts the updates before it.
 */
export function withRollback(steps: readonly InstallStep[]): ProtectionStep[] {
  const paths = steps.flatMap(({ replaces = [] }) => replaces);
  return steps.map(({ replaces: _replaces, resume: _resume, ...step }, index) => {
    if (paths.length === 0) return step;
    const commands = [
      ...(index === 0 ? [script(SAVE_PREVIOUS, ...paths)] : []),
      ...step.commands,
      ...(index === steps.length - 1 ? [script(DISCARD_PREVIOUS, ...paths)] : []),
    ];
    // A unit that an earlier step has added may use options that the previous program lacks.
    const added = steps.slice(0, index).filter(({ replaces = [] }) => replaces.length === 0);
    const onFailure = [
      ...[step, ...added].flatMap((one) => one.onFailure ?? []),
      script(RESTORE_PREVIOUS, ...paths),
      ["systemctl", "daemon-reload"],
      ...steps.slice(0, index + 1).flatMap(({ resume = [] }) => resume),
    ];
    const failureNote = "The update was rolled back. This host keeps its previous ovnha version and systemd units.";
    return { ...step, commands, onFailure, failureNote };
  });
}
