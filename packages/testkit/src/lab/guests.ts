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

/** The guests that a trial starts after a backup. Their switch is new too, so that no row of the healthy site changes. */
const LATE_SOURCE: Guest = { port: "late-source", hypervisor: 1, subnet: 4, number: 10 };
const LATE_TARGET: Guest = { port: "late-target", hypervisor: 1, subnet: 4, number: 11 };
const LATE = [LATE_SOURCE, LATE_TARGET];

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

function portCommands(onSwitch: string, guest: Guest): string[][] {
  return [
    ["lsp-add", onSwitch, guest.port],
    ["lsp-set-addresses", guest.port, `${macOf(guest)} ${addressOf(guest)}`],
  ];
}

function nbctl(member: Host, commands: readonly string[][]): Promise<string> {
  return member.run("ovn-nbctl", "--no-leader-only", ...commands.flatMap((command) => ["--", ...command]));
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
  const ports = GUESTS.flatMap((guest) => portCommands(`${site}-switch${guest.subnet}`, guest));
  await nbctl(member, [["lr-add", "router"], ...SUBNETS.flatMap(uplink), ...ports]);
}

/** Starts the switch, ovn-controller and the guests of the hypervisor "hvNUMBER". */
export async function startHypervisor(host: Host, hypervisor: number, southbound: string): Promise<void> {
  await host.powerOn();
  await script(host, "switch", `hv${hypervisor}`, southbound, `10.78.0.${hypervisor}`);
  for (const guest of GUESTS.filter((each) => each.hypervisor === hypervisor)) await plugIn(host, guest);
}

async function plugIn(host: Host, guest: Guest): Promise<void> {
  const gateway = gatewayOf(guest.subnet);
  const neighbours = [
    gateway,
    ...[...GUESTS, ...LATE].filter((other) => other !== guest && other.subnet === guest.subnet),
  ];
  const known = neighbours.map((place) => `${addressOf(place)}=${macOf(place)}`);
  await script(host, "guest", guest.port, macOf(guest), addressOf(guest), addressOf(gateway), ...known);
}

/** Writes the ports of the late guests to Northbound, as Neutron does when it creates them, or resynchronizes. */
export async function addLatePorts(member: Host): Promise<void> {
  await nbctl(member, [["ls-add", "late"], ...LATE.flatMap((guest) => portCommands("late", guest))]);
}

/** Starts the late guests on the first hypervisor, and the path "late" between them. */
export async function startLateGuests(host: Host): Promise<void> {
  for (const guest of LATE) await plugIn(host, guest);
  await script(host, "ping", LATE_SOURCE.port, addressOf(LATE_TARGET), "late");
}

/** Starts the pings and the writer on the first hypervisor. */
export async function startTraffic(host: Host): Promise<void> {
  await script(host, "write");
  for (const [path, guest] of Object.entries(TARGETS)) await script(host, "ping", SOURCE.port, addressOf(guest), path);
}
