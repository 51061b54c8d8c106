// Prints the trace hashes of simulated runs that have little in common. Every release of Node.js must print the same.
import { findScenario, simulate } from "@ovnha/ovsdb/simulator";

for (const name of ["s1", "s5", "s7", "s12", "s18", "s19", "s25"])
  for (const profile of ["2.13.0", "3.1.0", "3.7.1"])
    console.log(name, profile, simulate(findScenario(name), { seed: 1, profile, trace: "none" }).traceHash);
