import { defineConfig, type Options } from "tsup";

const all: Options = {
  entry: {
    index: "src/index.ts",
    core: "src/core.ts",
    metrics: "src/metrics.ts",
    kubernetes: "src/kubernetes.ts",
    internal: "src/internal.ts",
  },
  format: ["esm", "cjs"],
  target: "node20",
  sourcemap: true,
  shims: true,
  // `.` and `./core` share chunks, so that an error class is the same in both.
  splitting: true,
};

export default defineConfig(all) as Options;
