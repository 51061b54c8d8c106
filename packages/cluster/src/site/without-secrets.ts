/** The text of a site file for a copy that goes wherever the backups go. */
import { stringify } from "yaml";
import { readDocument } from "./document.ts";
import type { SiteFile } from "./site-file.ts";

const HEAD = "# A copy of the site file, without its comments, keeper.webhook and keeper.alertmanager.\n";
const URL_WITH_PASSWORD = /:\/\/[^\s/@":]*:[^\s/@"]*@/;

/**
 * Leaves out what a restore does not need and may be secret: the keeper's URLs, of which any part can be a token, and comments.
 * Returns undefined if a secret would stay, such as in a command: a restore must never run a command that was changed.
 */
export function withoutSecrets(text: string): string | undefined {
  const file = readDocument(text).content as SiteFile | undefined;
  const { webhook, alertmanager, ...keeper } = file?.keeper ?? {};
  const secrets = [webhook, alertmanager].filter((url) => url !== undefined);
  const rest = { ...file, keeper: file?.keeper && keeper };
  const json = JSON.stringify(rest);
  const isKept = (url: string): boolean => json.includes(JSON.stringify(url).slice(1, -1));
  if (file === undefined || secrets.some(isKept) || URL_WITH_PASSWORD.test(json)) return undefined;
  if (secrets.length === 0 && !text.includes("#")) return text;
  return HEAD + stringify(rest, { lineWidth: 0, aliasDuplicateObjects: false });
}
