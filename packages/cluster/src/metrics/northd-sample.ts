/** The metrics of ovn-northd. */
import type { FoundNotice } from "../notices/types.ts";
import type { NorthdSample, ServiceReading } from "../observe/surroundings/types.ts";

/** Returns the metrics of a reading. An ovn-northd that runs is not up if a notice shows that it cannot work. */
export function northdSample({ members, north }: ServiceReading, notices: readonly FoundNotice[]): NorthdSample {
  const all = members.map(({ state }) => state);
  const runs = all.some((state) => state === "active" || state === "standby" || state === "silent");
  const isElsewhere = notices.some(({ code }) => code === "northd-elsewhere");
  const isDown = north?.hadNorthd === true && all.length > 0 && !all.includes("unknown") && !isElsewhere;
  const fails = notices.some(({ code, severity }) => code.startsWith("northd-") && severity === "critical");
  return {
    states: Object.fromEntries(members.map(({ member, state }) => [member, state])),
    isUp: runs ? !fails : isDown ? false : undefined,
    progress: north && { nbCfg: north.nbCfg, sbCfg: north.sbCfg, translationMs: translationMs(north) },
  };
}

/** ovn-northd sets both times: when it sees a new `nb_cfg`, and when Southbound has committed it (ovn-nb(5)). */
function translationMs({ nbCfg, sbCfg, nbCfgMs, sbCfgMs }: NonNullable<ServiceReading["north"]>): number | undefined {
  return sbCfg === nbCfg && nbCfgMs > 0 && sbCfgMs >= nbCfgMs ? sbCfgMs - nbCfgMs : undefined;
}
