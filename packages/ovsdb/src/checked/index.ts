/** The documented functions of `@ovnha/ovsdb`, with argument checks. */
import { checked } from "../arguments.ts";
import { openDatabase as uncheckedOpenDatabase } from "../database/edge/database.ts";
import { defineSchema as uncheckedDefineSchema } from "../schema/define.ts";
import { openSession as uncheckedOpenSession } from "../session/edge/raw-session.ts";
import * as signatures from "../signatures.ts";

export const defineSchema: typeof uncheckedDefineSchema = /* @__PURE__ */ checked(
  uncheckedDefineSchema,
  signatures.defineSchema,
);
export const openDatabase: typeof uncheckedOpenDatabase = /* @__PURE__ */ checked(
  uncheckedOpenDatabase,
  signatures.openDatabase,
);
export const openSession: typeof uncheckedOpenSession = /* @__PURE__ */ checked(
  uncheckedOpenSession,
  signatures.openSession,
);
