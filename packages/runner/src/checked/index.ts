/** The documented functions of `@ovnha/runner`, with argument checks. */
import { checked, checkedOnFailure } from "../arguments.ts";
import {
  kubectlLine as uncheckedKubectlLine,
  quote as uncheckedQuote,
  sshLine as uncheckedSshLine,
} from "../command-line.ts";
import { joiningRunner as uncheckedJoiningRunner } from "../edge/joining.ts";
import {
  kubectlRunner as uncheckedKubectlRunner,
  localRunner as uncheckedLocalRunner,
  sshRunner as uncheckedSshRunner,
  sudoRunner as uncheckedSudoRunner,
} from "../edge/runners.ts";
import { failureOf as uncheckedFailureOf, signalOf as uncheckedSignalOf } from "../failure.ts";
import * as signatures from "../signatures.ts";

export const failureOf: typeof uncheckedFailureOf = /* @__PURE__ */ checked(uncheckedFailureOf, signatures.failureOf);
export const joiningRunner: typeof uncheckedJoiningRunner = /* @__PURE__ */ checked(
  uncheckedJoiningRunner,
  signatures.joiningRunner,
);
export const kubectlLine: typeof uncheckedKubectlLine = /* @__PURE__ */ checked(
  uncheckedKubectlLine,
  signatures.kubectlLine,
);
export const kubectlRunner: typeof uncheckedKubectlRunner = /* @__PURE__ */ checked(
  uncheckedKubectlRunner,
  signatures.kubectlRunner,
);
export const localRunner: typeof uncheckedLocalRunner = /* @__PURE__ */ checked(
  uncheckedLocalRunner,
  signatures.localRunner,
);
export const quote: typeof uncheckedQuote = /* @__PURE__ */ checkedOnFailure(uncheckedQuote, signatures.quote);
export const signalOf: typeof uncheckedSignalOf = /* @__PURE__ */ checked(uncheckedSignalOf, signatures.signalOf);
export const sshLine: typeof uncheckedSshLine = /* @__PURE__ */ checked(uncheckedSshLine, signatures.sshLine);
export const sshRunner: typeof uncheckedSshRunner = /* @__PURE__ */ checked(uncheckedSshRunner, signatures.sshRunner);
export const sudoRunner: typeof uncheckedSudoRunner = /* @__PURE__ */ checked(
  uncheckedSudoRunner,
  signatures.sudoRunner,
);
