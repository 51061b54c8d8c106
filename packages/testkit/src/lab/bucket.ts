/** The S3 server of a lab. It runs in the hub's network, so it survives every host. */
import { type S3Server, type S3Variables, startS3ServerIn } from "../s3.ts";
import { enter, type Hub, succeeded } from "./hub.ts";

/** Both labs have this network on their bridge. */
const ADDRESS = "10.77.0.250";

/** The off-site copy may lack the writes of this last period before a site is lost. */
export const OFFSITE_LOSS_MS = 5_000;

export async function startBucket(hub: Hub): Promise<S3Server> {
  await succeeded(enter(hub.pid, ["ip", "-batch", "-"]), `link set lo up\naddress replace ${ADDRESS}/24 dev switch\n`);
  return startS3ServerIn({ prefix: ["nsenter", `--target=${hub.pid}`, "--net"], address: ADDRESS });
}

/** Returns the variables as NAME=value. */
export function assignments(variables: Partial<S3Variables>): string[] {
  return Object.entries(variables).map(([name, value]) => `${name}=${value}`);
}
