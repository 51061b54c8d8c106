/** `@ovnha/ovsdb/internal`: what the other packages of ovnha need. It is not for programs, and any release may change it. */
export * from "./arguments/index.ts";
export { formatBytes } from "./error/format-bytes.ts";
export { shellWord } from "./error/shell-word.ts";
export { withRemedy } from "./error/with-remedy.ts";
export { sameSchema } from "./schema/same-schema.ts";
export { atomText } from "./value/atom-text.ts";
export { hasHostName, mayBeSeveralServers } from "./connection/host-name.ts";
