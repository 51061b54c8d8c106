/** What only the other packages of ovnha need. Users cannot import it. */
export { canonicalAddress } from "./reconcile/addresses.ts";
export { CONFLICT_RULES, type ConflictRule } from "./rules/conflicts.ts";
export {
  definedNames,
  NAME_COLUMNS,
  type NameReference,
  nameReferences,
  REFERRING_TABLES,
  uniqueNames,
} from "./rules/name-references.ts";
