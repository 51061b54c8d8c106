import { defineConfig } from "vitest/config";

export default defineConfig({
  resolve: { conditions: ["ovnha-source"] },
  ssr: { resolve: { conditions: ["ovnha-source", "node", "import", "module", "default"] } },
  test: {
    include: ["packages/*/test/**/*.test.ts", "packages/*.test.ts", "examples/test/**/*.test.ts"],
    setupFiles: [".house/seed.mjs", ".house/state.mjs"],
    testTimeout: 60_000,
    hookTimeout: 60_000,
    pool: "forks",
    // Test files of one worker share their modules: loading them again for every file takes longer than most tests.
    isolate: false,
    maxWorkers: 2,
    reporters: ["default"],
  },
});
