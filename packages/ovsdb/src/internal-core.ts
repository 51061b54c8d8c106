/** What only the other packages of ovnha need, and what also runs in a browser. Users cannot import it. */
export { KEY_ROW_NAME } from "./transaction/sequence/place.ts";
export {
  changesOnlyKeys,
  dataRowsOf,
  isKeyMap,
  isKeyRow,
  KEY_TABLE,
  withoutKeyRows,
} from "./transaction/sequence/recognize.ts";
export { differenceOf } from "./value/difference.ts";
