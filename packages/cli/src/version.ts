/** Kept equal to package.json by `test/repository/versions.test.ts`. */
export const VERSION = "0.7.0";
