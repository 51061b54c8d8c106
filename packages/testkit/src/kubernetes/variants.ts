/** The ways in which installations of Kube-OVN differ. */

export type Settings = {
  readonly hasTls: boolean;
  /** The label of the nodes that run ovn-central. */
  readonly masterLabel: readonly [key: string, value: string];
  readonly hostFolder: string;
  readonly cniPriority: string;
  /** The first three numbers of the nodes' switch. */
  readonly joinNetwork: string;
  /** An operator owns the workloads, and Kube-OVN is a secondary network. */
  readonly hasOperator: boolean;
  /** ovn-central is a StatefulSet with volumes, in another namespace than the controller and the agents. */
  readonly isHosted: boolean;
  /** ovn-central is v1.15.10, whose leader checker deletes the file of a leader that lists fewer servers than NODE_IPS. */
  readonly deletesFiles: boolean;
  /** Each database, ovn-northd and the leader checker have a container of their own, as after v1.17. */
  readonly isSplit: boolean;
  /** master3 is the only node, and its databases are standalone. */
  readonly isSingle: boolean;
};

const USUAL: Settings = {
  hasTls: false,
  masterLabel: ["kube-ovn/role", "master"],
  hostFolder: "/etc/origin/ovn",
  cniPriority: "01",
  joinNetwork: "100.64.0",
  hasOperator: false,
  isHosted: false,
  deletesFiles: false,
  isSplit: false,
  isSingle: false,
};

export const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

export type Variant = "tls" | "control-plane" | "folder" | "operator" | "hosted" | "split" | "single" | "v1.15.10";

export const VARIANTS: Readonly<Record<Variant, { readonly about: string; readonly settings: Partial<Settings> }>> = {
  tls: { about: "TLS between all programs, with the secret kube-ovn-tls", settings: { hasTls: true } },
  "control-plane": {
    about: `masters selected by ${CONTROL_PLANE}, and the CNI priority 10, as on Cozystack`,
    settings: { masterLabel: [CONTROL_PLANE, ""], cniPriority: "10" },
  },
  folder: {
    about: "the files in /var/lib/ovn, as on Talos, and the gateway 100.65.0.1",
    settings: { hostFolder: "/var/lib/ovn", joinNetwork: "100.65.0" },
  },
  operator: {
    about: "an operator that undoes edits of the workloads, and a secondary network, as on Harvester",
    settings: { hasOperator: true, masterLabel: [CONTROL_PLANE, "true"], cniPriority: "90" },
  },
  hosted: {
    about: "a hosted control plane: a StatefulSet with local volumes and DNS names, in the namespace hcp",
    settings: { isHosted: true },
  },
  split: {
    about: "a container for each database, for ovn-northd and for the leader checker, as after v1.17",
    settings: { isSplit: true },
  },
  single: { about: "one master, whose databases are standalone", settings: { isSingle: true } },
  "v1.15.10": {
    about: "a leader checker that deletes the database file of a leader with fewer servers than NODE_IPS",
    settings: { deletesFiles: true },
  },
};

export function settingsOf(variants: readonly Variant[]): Settings {
  return Object.assign({}, USUAL, ...variants.map((name) => VARIANTS[name].settings));
}
