/** One situation of Kube-OVN, and what is done in it. */
import type { KubernetesLab } from "./lab.ts";
import type { Oracle } from "./oracle.ts";
import type { Variant } from "./variants.ts";

export type Trial = {
  readonly about: string;
  readonly variants?: readonly Variant[];
  /** The controller creates no ports for pods, so an empty cluster stays small enough for ovnha to discard it without a flag. */
  readonly holdsRefill?: boolean;
  /** Changes the healthy site before the oracle records it. No other trial uses the lab afterwards. */
  readonly install?: (lab: KubernetesLab) => Promise<void>;
  readonly damage?: (lab: KubernetesLab) => Promise<void>;
  /** Throws if ovnha does not answer as it should. Default: one `ovnha recover --yes`, with exit code 0. */
  readonly act?: (lab: KubernetesLab, oracle: Oracle) => Promise<unknown>;
};
