/** Links to the pages of the manual. The address of the repository comes from package.json. */
import { readFileSync } from "node:fs";

const { repository } = JSON.parse(readFileSync(new URL("../../../../package.json", import.meta.url), "utf8")) as {
  readonly repository: { readonly url: string };
};

export const PAGES = `${repository.url.replace(/^git\+|\.git$/g, "")}/blob/main/docs/`;
