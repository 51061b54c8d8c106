// npm run typecheck: checks the whole repository, the simulator's page, and each package with its own stricter options.
import { bin, productPackages, run, setup } from "./setup.mjs";

setup();
for (const project of ["tsconfig.json", "packages/simulator/src/page/edge", ...productPackages()])
  if (run(bin("tsc"), ["--noEmit", "-p", project]) !== 0) process.exitCode = 1;
