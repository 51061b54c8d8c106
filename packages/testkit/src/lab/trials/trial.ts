import type { Lab } from "../lab.ts";
import type { Demand } from "../oracle/verdict.ts";

export type Trial = {
  readonly about: string;
  /** The user of ssh. For any other than root, root logins are off. Default: root. */
  readonly user?: string;
  /** The trial needs a lab with TLS and host names. */
  readonly hasTls?: true;
  /** The trial needs an S3 server, and its test is skipped without one. */
  readonly needsS3?: true;
  /** The trial needs Docker, and its test is skipped without it. */
  readonly needsDocker?: true;
  /** Runs before the oracle watches. */
  readonly setUp?: (lab: Lab) => Promise<void>;
  /** The operator has run `ovnha init` and `ovnha status` on the healthy site before this. */
  readonly damage: (lab: Lab) => Promise<void>;
  /** Throws if ovnha does not answer as it should. Default: one `ovnha recover --yes`, with exit code 0. */
  readonly act?: (lab: Lab) => Promise<void>;
  /** Default: "healthy". */
  readonly demand?: Demand;
  /** The guests must not lose a single packet, from before the damage to the end. */
  readonly losesNoPacket?: true;
  /** Another ovn-northd writes other logical flows, so the old ones need not stay. All other rows must. */
  readonly replacesFlows?: true;
};
