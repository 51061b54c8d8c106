/** What only the other packages of ovnha need. Users cannot import it. */
export { quote } from "./command-line.ts";
export { ownClock } from "./edge/own-clock.ts";
export { signalOf } from "./failure.ts";
export { KUBERNETES_PLACE } from "./safety.ts";
