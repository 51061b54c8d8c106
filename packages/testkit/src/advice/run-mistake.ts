/** Makes a setup mistake on real servers, lets the driver follow the advice, and checks the result without ovnha. */
import { readFileSync } from "node:fs";
import { happens } from "../lab/oracle/measure.ts";
import type { Verdict } from "../lab/oracle/verdict.ts";
import { writesOn } from "../loopback/content.ts";
import { type Loopback, startLoopback } from "../loopback/loopback.ts";
import { ovnha } from "../loopback/ovnha.ts";
import { pace } from "../pace.ts";
import { textOf } from "../processes.ts";
import { type Course, failureLines, followAdvice, type ManualTask } from "./driver.ts";
import type { Mistake } from "./mistakes.ts";
import { readReply } from "./reply.ts";

/** Servers retry a connection after at most 8 s, so by this time they have done what they can do alone. */
const SETTLE_MS = 10_000;

export type MistakeResult = Verdict & { readonly course: Course; readonly transcript: string };

/** ovnha has never seen the site in a healthy state, and there is no backup. */
export async function runMistake({ make, hasTls }: Mistake): Promise<MistakeResult> {
  await using lab = await startLoopback({ databases: ["nb"], tls: hasTls === true });
  const tasks: ManualTask[] = [];
  await make({ lab, tasks, m1: lab.server("m1"), m2: lab.server("m2"), m3: lab.server("m3") });
  await pace(SETTLE_MS);
  const couldWrite = await canWrite(lab);
  let transcript = "";
  const course = await followAdvice({
    tasks,
    async run(args) {
      const ran = await ovnha(lab, args);
      transcript += `$ ovnha ${args.join(" ")}\n${ran.output}[exit code ${ran.code}]\n\n`;
      return readReply(ran);
    },
    becomesHealthy: () => happens(() => isHealthy(lab), SETTLE_MS),
  });
  const mustWrite = couldWrite || course.failures.length === 0;
  const isDown = mustWrite && !(await happens(() => canWrite(lab), SETTLE_MS));
  const lost = lab.acknowledged.nb.filter(
    (name) => !lab.servers("nb").some(({ file }) => textOf(file).includes(`"${name}"`)),
  );
  const worse = [...(isDown ? ["Northbound accepts no writes"] : []), ...lost.map((name) => `${name} is lost`)];
  return { worse, short: failureLines(course), course, transcript };
}

function canWrite(lab: Loopback): Promise<boolean> {
  return lab.write("nb", 0).then(
    () => true,
    () => false,
  );
}

/** Each member serves all acknowledged writes at its address in the site file, and lists exactly the members' server IDs. */
async function isHealthy(lab: Loopback): Promise<boolean> {
  const servers = lab.servers("nb");
  const ids = await Promise.all(servers.map(async (server) => /^Server ID: (\w{4})/m.exec(await server.status())?.[1]));
  const siteText = readFileSync(lab.path, "utf8");
  for (const server of servers) {
    if (!siteText.includes(server.siteRemote) || (await server.row())?.connected !== true) return false;
    const listed = (await server.status()).match(/\w{4}(?= at \w+:)/g) ?? [];
    if (listed.toSorted().join() !== ids.toSorted().join()) return false;
    const writes = await writesOn(server);
    if (!lab.acknowledged.nb.every((name) => writes.includes(name))) return false;
  }
  return true;
}
