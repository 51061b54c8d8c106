/** The hypervisors' guests. One of them pings the others for as long as the lab runs. */
import type { Host } from "./host.ts";
import { SCRIPTS } from "./hub.ts";

/** `hypervisor` counts from 1. `subnet` is also the number of the guest's switch. */
type Guest = { readonly port: string; readonly hypervisor: number; readonly subnet: number; readonly number: number };

const SOURCE: Guest = { port: "guest-source", hypervisor: 1, subnet: 1, number: 10 };

/** The guest at the end of each path: on the same switch and hypervisor, behind a router, and across Geneve. */
const TARGETS: Readonly<Record<string, Guest>> = {
  switch: { port: "guest-switch", hypervisor: 1, subnet: 1, number: 11 },
  router: { port: "guest-router", hypervisor: 1, subnet: 3, number: 12 },
  tunnel: { port: "guest-tunnel", hypervisor: 2, subnet: 1, number: 13 },
};

const GUESTS = [SOURCE, ...Object.values(TARGETS)];
const SUBNETS = [...new Set(GUESTS.map(({ subnet }) => subnet))];

export const PATHS: readonly string[] = Object.keys(TARGETS);
export const GUEST_PORTS: readonly string[] = GUESTS.map(({ port }) => port);

type Place = Pick<Guest, "subnet" | "number">;
const gatewayOf = (subnet: number): Place => ({ subnet, number: 99 });
const addressOf = ({ subnet, number }: Place): string => `192.168.${subnet}.${number}`;
const macOf = ({ subnet, number }: Place): string => `02:00:01:00:0${subnet}:${number}`;

function script(host: Host, ...args: readonly string[]): Promise<string> {
  return host.run("bash", `${SCRIPTS}/chassis.sh`, ...args);
}

/** Adds the guests' ports and their router to the switches of a site. */
export async function addGuestPorts(member: Host, site: string): Promise<void> {
  const uplink = (subnet: number): string[][] => [
    ["lrp-add", "router", `router-${subnet}`, macOf(gatewayOf(subnet)), `${addressOf(gatewayOf(subnet))}/24`],
    ["lsp-add", `${site}-switch${subnet}`, `uplink-${subnet}`],
    ["lsp-set-type", `uplink-${subnet}`, "router"],
    ["lsp-set-addresses", `uplink-${subnet}`, "router"],
    ["lsp-set-options", `uplink-${subnet}`, `router-port=router-${subnet}`],
  ];
  const port = (guest: Guest): string[][] => [
    ["lsp-add", `${site}-switch${guest.subnet}`, guest.port],
    ["lsp-set-addresses", guest.port, `${macOf(guest)} ${addressOf(guest)}`],
  ];
  const commands = [["lr-add", "router"], ...SUBNETS.flatMap(uplink), ...GUESTS.flatMap(port)];
  await member.run("ovn-nbctl", "--no-leader-only", ...commands.flatMap((command) => ["--", ...command]));
}

/** Starts the switch, ovn-controller and the guests of the hypervisor "hvNUMBER". */
export async function startHypervisor(host: Host, hypervisor: number, southbound: string): Promise<void> {
  await host.powerOn();
  await script(host, "switch", `hv${hypervisor}`, southbound, `10.78.0.${hypervisor}`);
  for (const guest of GUESTS.filter((each) => each.hypervisor === hypervisor)) {
    const gateway = gatewayOf(guest.subnet);
    const neighbours = [gateway, ...GUESTS.filter((other) => other !== guest && other.subnet === guest.subnet)];
    const known = neighbours.map((place) => `${addressOf(place)}=${macOf(place)}`);
    await script(host, "guest", guest.port, macOf(guest), addressOf(guest), addressOf(gateway), ...known);
  }
}

/** Starts the pings and the writer on the first hypervisor. */
export async function startTraffic(host: Host): Promise<void> {
  await script(host, "write");
  for (const [path, guest] of Object.entries(TARGETS)) await script(host, "ping", SOURCE.port, addressOf(guest), path);
}
