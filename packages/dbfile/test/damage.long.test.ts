import { testDamage } from "./support/damage-sweeps.ts";

testDamage(1);
