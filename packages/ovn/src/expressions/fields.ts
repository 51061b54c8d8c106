/** The fields and predicates that a match can use, and the OVN versions that have them. */
import { compareVersions } from "../schema/releases.ts";

export type Field = {
  /**
   * In the terms of ovn-sb(5): an `ordinal` field allows every comparison, and a `nominal` one only equality. A
   * `protocol` is a nominal predicate, which cannot be negated, and a `boolean` predicate can. A `port` is a string.
   */
  readonly kind: "ordinal" | "nominal" | "protocol" | "boolean" | "port";
  readonly bits: number;
};

/** The newest Northbound schema whose fields are all listed here: that of OVN 26.09. */
const NEWEST_SCHEMA = "7.19.0";

const GROUPS: readonly (readonly [kind: Field["kind"], bits: number, names: string])[] = [
  ["port", 0, "inport outport remote_outport"],
  ["protocol", 1, "ip ip4 ip6 arp rarp tcp udp sctp icmp icmp4 icmp6 igmp mldv1 mldv2"],
  ["protocol", 1, "nd nd_ns nd_na nd_rs nd_ra nd_ns_mcast"],
  ["boolean", 1, "eth.bcast eth.mcastv6 vlan.present ip.is_frag ip.later_frag ip.first_frag ip4.mcast ip4.src_mcast"],
  ["boolean", 1, "ip6.mcast ip6.mcast_rsvd ip6.mcast_all_nodes ip6.mcast_all_rtrs ip6.mcast_sol_node ip6.mcast_flood"],
  ["nominal", 2, "ip.ecn"],
  ["nominal", 6, "ip.dscp"],
  ["nominal", 8, "ip.proto ip.ttl icmp4.type icmp4.code icmp6.type icmp6.code"],
  ["nominal", 16, "eth.type arp.op rarp.op"],
  ["ordinal", 1, "eth.mcast ct.trk ct.new ct.est ct.rel ct.rpl ct.inv ct.dnat ct.snat"],
  ["ordinal", 2, "ip.frag"],
  ["ordinal", 3, "vlan.pcp"],
  ["ordinal", 12, "vlan.vid tcp.flags"],
  ["ordinal", 16, "vlan.tci tcp.src tcp.dst udp.src udp.dst sctp.src sctp.dst"],
  ["ordinal", 20, "ip6.label"],
  ["ordinal", 32, "ip4.src ip4.dst arp.spa arp.tpa rarp.spa rarp.tpa pkt.mark ct_mark ct_state"],
  ["ordinal", 32, "reg0 reg1 reg2 reg3 reg4 reg5 reg6 reg7 reg8 reg9"],
  ["ordinal", 48, "eth.src eth.dst arp.sha arp.tha rarp.sha rarp.tha nd.sll nd.tll"],
  ["ordinal", 64, "xreg0 xreg1 xreg2 xreg3 xreg4"],
  ["ordinal", 128, "ip6.src ip6.dst nd.target ct_label xxreg0 xxreg1"],

  // ovn-northd uses the following in its own flows. Most are not in the manual, but OVN accepts them in any match.
  ["boolean", 1, "from_evpn_vtep to_evpn_vtep"],
  ["nominal", 8, "ct_proto"],
  ["nominal", 16, "icmp4.frag_mtu"],
  ["nominal", 32, "icmp6.frag_mtu icmp4.inner_ip4.src"],
  ["ordinal", 1, "flags.loopback flags.force_snat_for_dnat flags.force_snat_for_lb flags.skip_snat_for_lb"],
  ["ordinal", 1, "flags.use_snat_zone flags.localnet flags.from_ctrl flags.igmp_loopback flags.icmp_snat"],
  ["ordinal", 1, "flags.tunnel_rx flags.unsnat_new flags.unsnat_not_tracked flags.pkt_sampled"],
  ["ordinal", 1, "ct_mark.blocked ct_mark.natted ct_mark.skip_snat ct_mark.force_snat ct_mark.allow_established"],
  ["ordinal", 1, "ct_label.blocked ct_label.natted ct_label.skip_snat ct_label.force_snat ct_label.nf ct_label.tun_if"],
  ["ordinal", 2, "ct_mark.obs_stage"],
  ["ordinal", 4, "flags.network_id"],
  ["ordinal", 8, "ct_mark.obs_collector_id ct_label.nf_id"],
  ["ordinal", 16, "ct_mark.ecmp_reply_port ct_label.ecmp_reply_port ct_label.acl_id ct_label.tun_if_id"],
  ["ordinal", 32, "flags ct_label.label ct_label.obs_point_id __inport __outport"],
  ["ordinal", 48, "ct_label.ecmp_reply_eth"],
  ["ordinal", 96, "ct_label.obs_unused"],
];

export const FIELDS: ReadonlyMap<string, Field> = new Map(
  GROUPS.flatMap(([kind, bits, names]) => names.split(" ").map((name) => [name, { kind, bits }] as const)),
);

/**
 * The last Northbound schema whose OVN lacks these fields, even in its patch versions. A patch version can add a field
 * and keep the schema.
 */
const ADDED_AFTER = byName({
  "7.0.0": "flags.igmp_loopback",
  "7.0.4": "flags.icmp_snat flags.tunnel_rx",
  "7.1.0": "flags.network_id ct_proto",
  "7.3.0": "ct_mark.obs_stage ct_mark.obs_collector_id ct_label.obs_point_id ct_label.obs_unused",
  "7.6.0": "flags.unsnat_new flags.unsnat_not_tracked ct_mark.allow_established ct_label.acl_id",
  "7.11.0": "remote_outport",
  "7.12.0":
    "flags.pkt_sampled ct_label.nf ct_label.nf_id ct_label.tun_if ct_label.tun_if_id " +
    "__inport __outport from_evpn_vtep to_evpn_vtep",
  "7.18.0": "icmp4.inner_ip4.src",
});

/** The first Northbound schema whose OVN has these fields only in `ct_mark`. */
const REMOVED_IN = byName({
  "7.6.0": "ct_label.blocked ct_label.natted ct_label.skip_snat ct_label.force_snat ct_label.ecmp_reply_port",
});

function byName(names: Readonly<Record<string, string>>): ReadonlyMap<string, string> {
  return new Map(Object.entries(names).flatMap(([version, list]) => list.split(" ").map((name) => [name, version])));
}

/** Returns why the OVN with this Northbound schema lacks a field of {@link FIELDS}, if it does. */
export function whyAbsent(name: string, version: string | undefined): string | undefined {
  if (version === undefined) return undefined;
  const [added, removed] = [ADDED_AFTER.get(name), REMOVED_IN.get(name)];
  if (added !== undefined && compareVersions(version, added) <= 0)
    return `${name} needs a newer OVN than that of the Northbound schema ${version}; upgrade OVN`;
  if (removed !== undefined && compareVersions(version, removed) >= 0)
    return `OVN 24.09 has removed ${name}; write ${name.replace("ct_label", "ct_mark")}`;
  return undefined;
}

/** Returns whether the OVN with this Northbound schema can have fields that are not in {@link FIELDS}. */
export function hasUnknownFields(version: string | undefined): boolean {
  return version !== undefined && compareVersions(version, NEWEST_SCHEMA) > 0;
}
