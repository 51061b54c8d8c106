/**
 * Detects the Kube-OVN versions whose leader checker deletes database files. Every 5 s, it deletes the file of a leader that lists
 * fewer servers than `NODE_IPS` has addresses. The next leader then loses its file in the same way.
 */
import { z } from "zod";
import type { UnsafeLeaderChecker } from "../../site/site.ts";
import { addressesIn } from "./workloads.ts";

/** Each affected version, and the first version of its branch without that check. */
const FIXED_IN: Readonly<Record<string, string>> = {
  "v1.15.9": "v1.15.11",
  "v1.15.10": "v1.15.11",
  "v1.16.0": "v1.16.2",
  "v1.16.1": "v1.16.2",
};

/** Matches the version in an image tag, which may have a suffix such as `-x86`, and a digest. */
const TAG = /:v?(\d+\.\d+\.\d+)(?:[-_@][^/]*)?$/;

const pod = z.object({
  metadata: z.object({ deletionTimestamp: z.string().optional() }).optional(),
  status: z.object({ phase: z.string().optional() }).optional(),
  spec: z.object({
    containers: z.array(
      z.object({
        image: z.string().optional(),
        env: z.array(z.object({ name: z.string(), value: z.string().optional() })).optional(),
      }),
    ),
  }),
});

/**
 * Returns the containers of clustered databases among pods or pod templates of ovn-central. Every pod counts, because a rollout may
 * be incomplete. Terminating pods are ignored: on a node that is off, they would block every repair even after an upgrade.
 * So are pods that have ended, which stay listed indefinitely after a node shutdown.
 */
export function databaseContainers(
  pods: readonly unknown[],
): { readonly image: string; readonly addresses: string[] }[] {
  return pods
    .flatMap((each) => pod.safeParse(each).data ?? [])
    .filter(({ metadata }) => metadata?.deletionTimestamp === undefined)
    .filter(({ status }) => status?.phase !== "Failed" && status?.phase !== "Succeeded")
    .flatMap(({ spec }) => spec.containers)
    .map(({ image = "", env = [] }) => ({
      image,
      addresses: addressesIn(env.findLast(({ name }) => name === "NODE_IPS")?.value ?? ""),
    }))
    .filter(({ addresses }) => addresses.length > 1);
}

/** Returns the strictest unsafe leader checker among pods or pod templates of ovn-central. */
export function unsafeLeaderChecker(pods: readonly unknown[]): UnsafeLeaderChecker | undefined {
  const found = databaseContainers(pods).flatMap(({ image, addresses }): UnsafeLeaderChecker[] => {
    const version = `v${TAG.exec(image)?.[1] ?? ""}`;
    const fixedIn = FIXED_IN[version];
    return fixedIn === undefined ? [] : [{ version, fixedIn, serversMin: addresses.length }];
  });
  return found.sort((a, b) => b.serversMin - a.serversMin)[0];
}

/** Returns the Kube-OVN version in an image's tag, such as `1.17.0`. */
export function versionOfImage(image: string): string | undefined {
  return TAG.exec(image)?.[1];
}

/** Returns an image of these pods or pod templates whose tag shows no version, such as `latest` or a digest alone. */
export function unknownImage(pods: readonly unknown[]): string | undefined {
  return databaseContainers(pods).find(({ image }) => !TAG.test(image))?.image;
}
