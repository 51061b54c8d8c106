/** Follows the advice from every combination of faults on three members. OVNHA_SEED=N chooses other releases and timings. */
import { drawsOf } from "@ovnha/simulator/internal/core";
import { it } from "vitest";
import { expectWayOut, MEMBER_FAULTS, PREPARED } from "./way-out.ts";

const SEED = Number(process.env["OVNHA_SEED"] || 1);
const CHOICES = [...MEMBER_FAULTS, "none"] as const;
/** 3.3.0 has pre-votes, and since 3.5.1 a leaving server takes part in elections. */
const VERSIONS = ["3.1.0", "3.3.0", "3.5.1", "3.7.1"];

const draw = drawsOf(SEED);
const CASES = CHOICES.flatMap((first) =>
  CHOICES.flatMap((second) => CHOICES.map((third) => [first, second, third])),
).map((faults) => ({
  faults,
  version: VERSIONS[draw(VERSIONS.length)]!,
  seed: draw(2 ** 30),
  circumstances: draw(2) === 0 ? {} : PREPARED,
}));

it.each(CASES)("repairs $faults with $version", ({ faults, version, seed, circumstances }) =>
  expectWayOut(faults, version, seed, circumstances),
);
