/** The argument checks of all packages. This directory imports nothing else, so packages without dependencies can bundle it. */
export { checkArguments, checked, checkedOnFailure, checkMethods } from "./checked.ts";
export { nearestWord } from "./nearest.ts";
export { forwarded } from "./option-names.ts";
export type { CallSignature, ValueShape } from "./signature.ts";
