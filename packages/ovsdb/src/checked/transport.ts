/** The documented functions of `@ovnha/ovsdb/transport`, with argument checks. */
import { checked } from "../arguments.ts";
import { listen as uncheckedListen } from "../connection/edge/listen.ts";
import { filesTls as uncheckedFilesTls, memoryTls as uncheckedMemoryTls } from "../connection/edge/tls.ts";
import * as signatures from "../signatures.ts";

export const filesTls: typeof uncheckedFilesTls = /* @__PURE__ */ checked(uncheckedFilesTls, signatures.filesTls);
export const listen: typeof uncheckedListen = /* @__PURE__ */ checked(uncheckedListen, signatures.listen);
export const memoryTls: typeof uncheckedMemoryTls = /* @__PURE__ */ checked(uncheckedMemoryTls, signatures.memoryTls);
