export type MetricDefinition = { readonly name: string; readonly help: string; readonly labels: readonly string[] };

/** Sets one series. A value that is undefined leaves the series out. */
export type Put = (name: string, labels: Readonly<Record<string, string>>, value: number | undefined) => void;
