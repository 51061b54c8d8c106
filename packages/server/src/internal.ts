/** What only the other packages of ovnha need. Users cannot import it. */
export { startChild } from "./process/edge/child.ts";
