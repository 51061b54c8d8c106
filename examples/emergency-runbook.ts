/** Two of three masters are down and one disk was wiped. What has to be done, step by step? */
import { renderRunbook, runbook, surveyRecovery } from "@ovnha/ovsdb/operations";
import { inLab } from "@ovnha/ovsdb/examples";

const about = "Prints a runbook with the IDs, paths and commands of a cluster.";

void inLab({ about, onSite: "only observes" }, async (lab) => {
  const { site } = lab;
  if (lab.isOwn) {
    await lab.act("kill", "member1");
    await lab.act("wipe", "member2");
  }
  const book = runbook(site, await surveyRecovery(site));
  console.log(renderRunbook(book, "markdown"));
});
