import { defineConfig, type Options } from "tsup";

const options: Options = {
  entry: { index: "src/index.ts", core: "src/core.ts", stream: "src/stream.ts" },
  format: ["esm", "cjs"],
  target: "node20",
  sourcemap: true,
  shims: true,
  // `.` and `./core` share chunks, so that an error class is the same in both.
  splitting: true,
  // For CommonJS tsup converts these chunks with a transform that breaks `a ?? (yield* b)`. esbuild replaces `??` and `?.` first.
  esbuildOptions: (options, { format }) => {
    if (format === "cjs") options.supported = { "nullish-coalescing": false, "optional-chain": false };
  },
};

export default defineConfig(options) as Options;
