/** `@ovnha/ovn/internal`: what OVN requires of Northbound rows beyond the schema. It is only for the packages of this project. */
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
