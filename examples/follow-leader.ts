/** Which member leads each database, as all members report it, now and after the next election? */
import { assess, watch } from "@ovnha/ovsdb/cluster";
import { inLab } from "@ovnha/ovsdb/examples";

const about = "Prints each change of leadership, as all members report it.";

void inLab({ about, onSite: "only observes, until Ctrl-C" }, async (lab) => {
  const known = new Map<string, string>();
  let killed: string | undefined;
  await using updates = watch(lab.site);
  for await (const { observation } of updates) {
    for (const { database, leader, quorum } of assess(observation).databases) {
      const now = leader?.member ?? "none";
      if (known.get(database) === now) continue;
      known.set(database, now);
      const time = new Date(observation.endedMs).toISOString();
      console.log(`${time}  ${database}: leader ${now}, ${quorum.live} of ${quorum.configured} members up`);
      if (!lab.isOwn || leader?.member === undefined) continue;
      if (killed === undefined) {
        killed = now;
        console.log(`killing ${killed}`);
        await lab.act("kill", killed);
      } else if (now !== killed) return;
    }
  }
});
