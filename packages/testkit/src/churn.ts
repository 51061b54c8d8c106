/** Writes the Northbound log of a simulated site, in the transactions that its controller uses, with simulated time. */

export type Controller = "kube-ovn" | "ovn-kubernetes" | "neutron";
export const CONTROLLERS: readonly Controller[] = ["kube-ovn", "ovn-kubernetes", "neutron"];

export type Row = { readonly table: string; readonly uuid: string; readonly key: string };
/** A row with the rows that a controller creates and deletes together with it. */
export type Unit = readonly Row[];
/** A namespace or a project. */
export type Tenant = {
  readonly workloads: Unit[];
  readonly policies: Unit[];
  readonly services: Unit[];
  readonly network: Unit;
};

const KEY_COLUMNS: Readonly<Record<string, string>> = { ACL: "match", NAT: "logical_ip", DHCP_Options: "cidr" };

export class ChurnSite {
  /** The Raft entries. */
  readonly lines: string[] = [];
  readonly sizes: Record<string, number> = {};
  readonly tenants: Tenant[] = [];
  readonly #controller: Controller;
  readonly #speed: number;
  #nowMs = 1_800_000_000_000;
  #seed: number;
  #rows = 0;

  /** `speed` compresses all pauses, as a test does. */
  constructor(controller: Controller, tenants: number, seed: number, speed = 1) {
    [this.#controller, this.#seed, this.#speed] = [controller, seed, speed];
    for (let count = 0; count < tenants; count++) this.addTenant(10 + this.below(30));
  }

  below(limit: number): number {
    this.#seed = (Math.imul(this.#seed, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((this.#seed / 2 ** 32) * limit);
  }

  pause(ms: number): void {
    this.#nowMs += ms / this.#speed;
  }

  /** Forgets the log, as a compaction does. */
  compact(): void {
    this.lines.length = 0;
  }

  commit(created: Unit, deleted: Unit, comment?: string): void {
    this.#nowMs += 2;
    const tables: Record<string, Record<string, unknown>> = {};
    const put = ({ table, uuid }: Row, change: object | null): void => {
      tables[table] = Object.assign(tables[table] ?? {}, { [uuid]: change });
      this.sizes[table] = (this.sizes[table] ?? 0) + (change === null ? -1 : 1);
    };
    for (const row of created) put(row, { [KEY_COLUMNS[row.table] ?? "name"]: row.key });
    for (const row of deleted) put(row, null);
    const data = [null, { ...tables, _date: Math.floor(this.#nowMs), _comment: comment, _is_diff: true }];
    this.lines.push(JSON.stringify({ term: 1, index: this.lines.length, data }));
  }

  /** Ordinary work: workloads come and go every few seconds, and policies and services change every few minutes. */
  churn(ms: number): void {
    for (let left = ms; left > 0; left -= 3_000) {
      this.pause(3_000);
      const { workloads, policies, services } = this.tenants[this.below(this.tenants.length)] as Tenant;
      const dice = this.below(100);
      if (dice < 46) workloads.push(this.#create(this.#workload()));
      else if (dice < 92) this.#delete(workloads.shift());
      else if (dice < 94) this.#rewrite(policies);
      else if (dice < 96) policies.push(this.#create(this.#policy()));
      else if (dice < 98) this.#delete(policies.shift());
      else if (dice < 99) services.push(this.#create([this.#row("Load_Balancer")]));
      else this.#delete(services.shift());
    }
  }

  addTenant(workloads: number): Tenant {
    const some = (count: number, make: () => Unit): Unit[] => Array.from({ length: count }, () => this.#create(make()));
    const tables = ["Logical_Switch", "DHCP_Options", "Logical_Router_Port", "Logical_Switch_Port", "Logical_Router"];
    const tenant = {
      network: this.#create(tables.map((table) => this.#row(table))),
      policies: some(Math.ceil(workloads / 6), () => this.#policy()),
      // Kube-OVN keeps all services in a few load balancers.
      services: some(this.#controller === "kube-ovn" ? 0 : Math.ceil(workloads / 5), () => [
        this.#row("Load_Balancer"),
      ]),
      workloads: some(workloads, () => this.#workload()),
    };
    this.tenants.push(tenant);
    return tenant;
  }

  /** The policies go at once, and the workloads after their grace period. */
  deleteTenant(tenant: Tenant): void {
    this.tenants.splice(this.tenants.indexOf(tenant), 1);
    for (const unit of [...tenant.policies, ...tenant.services]) this.#delete(unit);
    this.churn(30_000);
    for (const unit of [...tenant.workloads, tenant.network]) this.#delete(unit);
  }

  /** Replaces every workload, a quarter of a tenant's at a time. */
  rollingRestart(): void {
    for (const { workloads } of this.tenants) {
      const batch = Math.ceil(workloads.length / 4);
      for (let round = 0; round < 4; round++) {
        const old = workloads.splice(0, batch);
        for (const unit of old) this.#delete(unit);
        this.pause(10_000);
        workloads.push(...old.map(() => this.#create(this.#workload())));
      }
    }
  }

  /** A controller that starts rewrites the rules of all its policies. */
  restartController(): void {
    for (const { policies } of this.tenants) for (let left = policies.length; left > 0; left--) this.#rewrite(policies);
  }

  /** A batch job has as many workloads as the rest of the site. Its start may have been compacted away. */
  runJob(): void {
    const count = Math.min(900, this.sizes["Logical_Switch_Port"] ?? 0);
    const workloads = Array.from({ length: count }, () => this.#create(this.#workload()));
    this.churn(600_000);
    if (this.below(2) === 0) this.compact();
    for (const unit of workloads) this.#delete(unit);
  }

  #row(table: string): Row {
    const number = ++this.#rows;
    return {
      table,
      uuid: `${number.toString(16).padStart(8, "0")}-0000-4000-8000-000000000000`,
      key: `${table}-${number}`,
    };
  }

  /** ovn-kubernetes has a NAT rule for each pod, and Neutron one for each floating IP address. */
  #workload(): Unit {
    const hasNat = this.#controller === "ovn-kubernetes" || (this.#controller === "neutron" && this.below(4) === 0);
    return [this.#row("Logical_Switch_Port"), ...(hasNat ? [this.#row("NAT")] : [])];
  }

  #policy(): Unit {
    const sets = { "kube-ovn": 4, "ovn-kubernetes": 1, neutron: 0 }[this.#controller];
    const rows = (count: number, table: string): Row[] => Array.from({ length: count }, () => this.#row(table));
    return [this.#row("Port_Group"), ...rows(2 + this.below(8), "ACL"), ...rows(sets, "Address_Set")];
  }

  /** ovn-kubernetes commits a whole object. The others commit each row, but the server deletes a port group's ACLs with it. */
  #create(unit: Unit): Unit {
    for (const part of this.#controller === "ovn-kubernetes" ? [unit] : unit.map((row) => [row])) this.commit(part, []);
    this.pause(50);
    return unit;
  }

  #delete(unit: Unit | undefined): void {
    if (unit === undefined || unit.length === 0) return;
    const keyOf = ({ table, uuid }: Row): string => (table === "ACL" || table === "Port_Group" ? "rules" : uuid);
    for (const part of this.#controller === "ovn-kubernetes" ? [unit] : Map.groupBy(unit, keyOf).values())
      this.commit([], part);
    this.pause(50);
  }

  /** Kube-OVN clears a policy's ACLs, and creates the new ones in a second transaction. */
  #rewrite(policies: Unit[]): void {
    const policy = policies.shift();
    if (policy === undefined) return;
    const old = policy.filter(({ table }) => table === "ACL");
    const renewed = old.map(({ key }) => ({ ...this.#row("ACL"), key }));
    if (this.#controller === "kube-ovn") this.commit([], old);
    this.commit(renewed, this.#controller === "kube-ovn" ? [] : old);
    policies.push([...policy.filter(({ table }) => table !== "ACL"), ...renewed]);
  }
}

/** What must never be a finding. */
export const ORDINARY_EVENTS: Readonly<Record<string, (site: ChurnSite) => void>> = {
  "an hour of churn": (site) => site.churn(3_600_000),
  "a deleted namespace": (site) => site.deleteTenant(site.tenants[0] as Tenant),
  "a deleted namespace with a third of the pods"(site) {
    const tenant = site.addTenant(Math.min(900, Math.floor((site.sizes["Logical_Switch_Port"] ?? 0) / 2)));
    site.churn(300_000);
    if (site.below(2) === 0) site.compact();
    site.deleteTenant(tenant);
  },
  "a rolling restart": (site) => site.rollingRestart(),
  "a controller's restart": (site) => site.restartController(),
  "the end of a batch job": (site) => site.runJob(),
};

/** Each takes some objects away from the tenants, and returns their rows. */
export const MASS_DELETIONS: Readonly<Record<string, (tenants: Tenant[]) => Unit[]>> = {
  "port groups": (tenants) =>
    tenants
      .flatMap(({ policies }) => policies.splice(0))
      .map((unit) => unit.filter(({ table }) => table !== "Address_Set")),
  "cleared ACLs": (tenants) =>
    tenants.flatMap(({ policies }) => policies.splice(0)).map((unit) => unit.filter(({ table }) => table === "ACL")),
  routers: (tenants) => tenants.map(({ network }) => network.filter(({ table }) => table.startsWith("Logical_Router"))),
  "whole networks": (tenants) =>
    tenants.flatMap(({ policies, workloads, network }) => [
      ...policies.splice(0),
      [...workloads.splice(0).flat(), ...network],
    ]),
};

/** Deletes the objects of 60 % of the tenants while the churn goes on. Without `pauseMs`, that is one transaction. */
export function deleteInMass(site: ChurnSite, take: (tenants: Tenant[]) => Unit[], pauseMs?: number): Row[] {
  const units = take(site.tenants.splice(0, Math.ceil(site.tenants.length * 0.6)));
  let dueMs = 0;
  for (const unit of pauseMs === undefined ? [units.flat()] : units) {
    site.commit([], unit);
    dueMs += pauseMs ?? 0;
    // A step of the churn takes 3 s.
    for (; dueMs >= 3_000; dueMs -= 3_000) site.churn(1);
  }
  return units.flat();
}
