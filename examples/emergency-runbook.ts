/** Two of three masters are down and one disk was wiped. What has to be done, step by step? */
import { rename } from "node:fs/promises";
import { renderRunbook, runbook, surveyRecovery } from "@ovnha/operations";
import { inLab } from "./lab.ts";

await inLab({ about: "Prints a runbook with the ids, paths and commands of this cluster." }, async (lab) => {
  const { site } = lab;
  for (const key of ["nb", "sb"] as const) {
    for (const name of ["master2", "master3"]) await lab.kill(name, key);
    await rename(lab.file("master3", key), `${lab.file("master3", key)}.wiped`);
  }

  const book = runbook(site, await surveyRecovery(site));
  console.log(renderRunbook(book, "markdown"));
});
