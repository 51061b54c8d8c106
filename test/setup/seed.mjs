// Runs before each test file. With OVNHA_SEED=N, property tests draw the same cases in every run; without it, new ones.
import * as fc from "fast-check";

const { OVNHA_SEED: seed } = process.env;
if (seed !== undefined && seed !== "") fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: Number(seed) });
