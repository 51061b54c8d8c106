/** Monte Carlo estimates, each with its standard error. The same seed gives the same estimate. */
import { Stream } from "../kernel/random.ts";
import { needed } from "./closed.ts";

export type Sampled = { readonly mean: number; readonly sigma: number; readonly samples: number };

const PURPOSE = 100;

export function sample(seed: number, which: number, samples: number, draw: (chance: Stream) => number): Sampled {
  const chance = new Stream(seed, PURPOSE, which);
  let mean = 0;
  let squares = 0;
  for (let n = 1; n <= samples; n++) {
    const x = draw(chance);
    const off = x - mean;
    mean += off / n;
    squares += off * (x - mean);
  }
  return { mean, sigma: Math.sqrt(squares / Math.max(1, samples - 1) / Math.max(1, samples)), samples };
}

/** Whether a closed form lies within three standard errors. */
export function agrees(exact: number, { mean, sigma }: Sampled): boolean {
  return Math.abs(mean - exact) <= 3 * sigma + 1e-12;
}

/**
 * Share of time without quorum. Failures are drawn more often than they come, and weighed accordingly (importance
 * sampling): states that are rare in truth are seen thousands of times.
 */
export function sampledUnavailability(
  options: {
    readonly zones: readonly number[];
    readonly availability: number;
    readonly zoneAvailability: number;
    readonly ghosts: number;
  },
  samples: number,
  seed: number,
): Sampled {
  const { zones, availability, zoneAvailability, ghosts } = options;
  const members = zones.reduce((total, size) => total + size, 0);
  const quorum = needed(members, ghosts);
  const [down, zoneDown] = [1 - availability, 1 - zoneAvailability];
  const [often, zoneOften] = [Math.max(down, 0.4), zoneDown === 0 ? 0 : Math.max(zoneDown, 0.3)];
  return sample(seed, 1, samples, (chance) => {
    let running = 0;
    let weight = 1;
    for (const size of zones) {
      const isZoneDown = chance.unit() < zoneOften;
      weight *= isZoneDown ? zoneDown / zoneOften : (1 - zoneDown) / (1 - zoneOften);
      for (let i = 0; i < size; i++) {
        const isDown = chance.unit() < often;
        weight *= isDown ? down / often : (1 - down) / (1 - often);
        if (!isDown && !isZoneDown) running++;
      }
    }
    return running < quorum ? weight : 0;
  });
}
