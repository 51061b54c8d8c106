/** The documented functions of `@ovnha/ovsdb`, with argument checks. */
import { checked } from "../arguments.ts";
import { openDatabase as uncheckedOpenDatabase } from "../database/edge/database.ts";
import { defineSchema as uncheckedDefineSchema } from "../schema/define.ts";
import { openSession as uncheckedOpenSession } from "../session/edge/raw-session.ts";
import * as signatures from "../signatures.ts";

export const defineSchema: typeof uncheckedDefineSchema = checked(uncheckedDefineSchema, signatures.defineSchema);
export const openDatabase: typeof uncheckedOpenDatabase = checked(uncheckedOpenDatabase, signatures.openDatabase);
export const openSession: typeof uncheckedOpenSession = checked(uncheckedOpenSession, signatures.openSession);
