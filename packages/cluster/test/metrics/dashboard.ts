/** The source of `grafana/ovn-cluster.json`. The compiler checks it against the types of `@grafana/schema`. */
import * as grafana from "@grafana/schema";
import type { Options as StatOptions } from "@grafana/schema/dist/esm/raw/composable/stat/panelcfg/x/StatPanelCfg_types.gen";
import type { Options as TableOptions } from "@grafana/schema/dist/esm/raw/composable/table/panelcfg/x/TablePanelCfg_types.gen";
import type { Options as GraphOptions } from "@grafana/schema/dist/esm/raw/composable/timeseries/panelcfg/x/TimeSeriesPanelCfg_types.gen";
import { PAGES } from "./repository.ts";

type Draft = Omit<grafana.Panel, "gridPos"> & { readonly width: number };
type Field = grafana.FieldConfig;

const datasource: grafana.DataSourceRef = { type: "prometheus", uid: "$datasource" };
/** Selects the series of the chosen exporter. */
const OWN = 'instance="$instance"';
const of = (metric: string): string => `${metric}{${OWN}}`;
/** Shortens OVN_Northbound to Northbound. */
const short = (expr: string): string => `label_replace(${expr}, "database", "$1", "database", "OVN_(.*)")`;

/** The base colour, and another one from each value on. */
function colours(base: string, ...steps: readonly (readonly [number, string])[]): Field {
  const above = steps.map(([value, color]) => ({ value, color }));
  return { thresholds: { mode: grafana.ThresholdsMode.Absolute, steps: [{ value: null, color: base }, ...above] } };
}

function words(...texts: readonly (readonly [text: string, color: string])[]): Field {
  const options = Object.fromEntries(texts.map(([text, color], value) => [value, { text, color }]));
  return { mappings: [{ type: grafana.MappingType.ValueToText, options }] };
}

/** With `textMode` Name, the panel shows the legend instead of the value. */
function stat(
  title: string,
  expr: string,
  legendFormat: string,
  field: Field,
  textMode = grafana.BigValueTextMode.Auto,
): Draft {
  const options = {
    reduceOptions: { calcs: ["lastNotNull"] },
    orientation: grafana.VizOrientation.Horizontal,
    colorMode: grafana.BigValueColorMode.Background,
    graphMode: grafana.BigValueGraphMode.None,
    justifyMode: grafana.BigValueJustifyMode.Auto,
    percentChangeColorMode: grafana.PercentChangeColorMode.Standard,
    showPercentChange: false,
    wideLayout: true,
    textMode,
  } satisfies StatOptions;
  const fieldConfig = { defaults: { noValue: "unknown", ...colours("blue"), ...field }, overrides: [] };
  return {
    type: "stat",
    title,
    width: 6,
    options,
    fieldConfig,
    targets: [{ refId: "A", expr, legendFormat, instant: true }],
  };
}

const named = (title: string, expr: string, legend: string): Draft =>
  stat(title, expr, legend, {}, grafana.BigValueTextMode.Name);

function table(title: string, width: number, expr: string, columns: readonly string[], field: Field): Draft {
  const indexByName = Object.fromEntries(columns.map((name, index) => [name, index]));
  return {
    ...{ type: "table", title, width },
    options: { frameIndex: 0, showHeader: true } satisfies TableOptions,
    fieldConfig: { defaults: field, overrides: [] },
    targets: [{ refId: "A", expr: `max by (${columns.join(", ")}) (${expr})`, format: "table", instant: true }],
    transformations: [{ id: "organize", options: { excludeByName: { Time: true, Value: true }, indexByName } }],
  };
}

function graph(title: string, expr: string, legendFormat: string, unit = "none"): Draft {
  const options = {
    legend: { showLegend: true, displayMode: grafana.LegendDisplayMode.List, placement: "bottom", calcs: [] },
    tooltip: { mode: grafana.TooltipDisplayMode.Multi, sort: grafana.SortOrder.Descending },
  } satisfies GraphOptions;
  const fieldConfig = { defaults: { unit }, overrides: [] };
  return { type: "timeseries", title, width: 8, options, fieldConfig, targets: [{ refId: "A", expr, legendFormat }] };
}

const DATABASE = "{{database}}";
const HEALTH = words(
  ["ok", "green"],
  ["warning", "orange"],
  ["critical", "red"],
  ["unknown", "purple"],
  ["not clustered", "blue"],
);
const remedy: grafana.DashboardLink = {
  ...{ title: "Remedy", url: `${PAGES}reference/findings.md#\${__data.fields.code}`, type: "link", targetBlank: true },
  ...{ asDropdown: false, icon: "doc", includeVars: false, keepTime: false, tags: [], tooltip: "" },
};

/** Each row has a height and its panels. */
const ROWS: readonly (readonly [number, ...Draft[]])[] = [
  [
    4,
    stat("Health", short(of("ovn_cluster_health")), DATABASE, HEALTH),
    named("Leader", short(`${of("ovn_cluster_member_leader")} == 1`), "{{database}}: {{member}}"),
    stat(
      "Member failures tolerated",
      short(of("ovn_cluster_fault_tolerance")),
      DATABASE,
      colours("orange", [1, "green"]),
    ),
    stat("ovn-northd", of("ovn_northd_up"), "ovn-northd", words(["down", "red"], ["running", "green"])),
  ],
  [
    7,
    table(
      "What to do next",
      14,
      // Rules that aggregate have no instance.
      'ALERTS{alertstate="firing", alertname=~"Ovn.*", instance=~"$instance|"}',
      ["severity", "alertname", "database", "member", "command"],
      { noValue: "-" },
    ),
    table("Findings", 10, `${of("ovn_cluster_finding")} > 0`, ["severity", "database", "code"], {
      noValue: "-",
      links: [remedy],
    }),
  ],
  [
    7,
    graph(
      "Replication lag (Raft log entries)",
      short(
        `max by (database) (${of("ovn_cluster_member_index")}) - on (database) group_right () ${of("ovn_cluster_member_index")}`,
      ),
      "{{database}} {{member}}",
    ),
    graph(
      "Changes that have not reached Southbound",
      `${of("ovn_northd_nb_cfg")} - ${of("ovn_northd_sb_cfg")}`,
      "nb_cfg - sb_cfg",
    ),
    graph("Raft term (increases with each election)", short(`max by (database) (${of("ovn_cluster_term")})`), DATABASE),
  ],
  [
    4,
    stat("Age of the last good backup", short(`time() - (${of("ovn_backup_timestamp_seconds")} > 0)`), DATABASE, {
      unit: "s",
      noValue: "none",
    }),
    stat("Size of the last good backup", short(of("ovn_backup_size_bytes")), DATABASE, {
      unit: "bytes",
      noValue: "none",
    }),
    stat("Rows in the last good backup", short(of("ovn_backup_rows")), DATABASE, { unit: "short", noValue: "none" }),
    stat(
      "Days until a certificate expires",
      `floor((min(${of("ovn_certificate_expiry_timestamp_seconds")}) - time()) / 86400)`,
      "days",
      colours("red", [3, "orange"], [21, "green"]),
    ),
  ],
  [
    4,
    named("Keeper (automatic repair)", of("ovn_keeper_state"), "{{state}}"),
    named("Last failover drill", of("ovn_drill_outcome"), "{{outcome}}"),
    stat("Write pause in the last drill", short(of("ovn_drill_pause_seconds")), DATABASE, { unit: "s" }),
    stat("Stale chassis", of("ovn_chassis_stale"), "{{reason}}", colours("green", [1, "orange"])),
  ],
];

function place(): grafana.Panel[] {
  const panels: grafana.Panel[] = [];
  let y = 0;
  for (const [h, ...drafts] of ROWS) {
    let x = 0;
    for (const { width: w, ...draft } of drafts) {
      panels.push({ id: panels.length + 1, ...draft, datasource, gridPos: { x, y, w, h } });
      x += w;
    }
    y += h;
  }
  return panels;
}

export const DASHBOARD: grafana.Dashboard = {
  uid: "ovnha",
  title: "OVN databases",
  tags: ["ovn"],
  schemaVersion: 39,
  refresh: "10s",
  time: { from: "now-1h", to: "now" },
  links: [{ ...remedy, title: "Help", url: `${PAGES}operate/monitoring.md` }],
  templating: {
    list: [
      { type: "datasource", name: "datasource", label: "Prometheus", query: "prometheus" },
      {
        ...{ type: "query", name: "instance", label: "Exporter", datasource },
        query: "label_values(ovn_cluster_health, instance)",
        refresh: grafana.VariableRefresh.onTimeRangeChanged,
      },
    ],
  },
  panels: place(),
};
