/** Nothing is done to a member about which the observations are incomplete or contradict each other. */
import { folderOf } from "@ovnha/cluster/core";
import { isSameAddress, namesOf, ownerOf, type Server } from "../../survey/server.ts";
import { idsAt, isHeard, type Situation } from "../../survey/situation.ts";
import { ask, type MemberRepair } from "./repair.ts";

/** Whether ssh, sudo or Kubernetes has refused this user. */
export function isDenied({ view: { seen } }: Server): boolean {
  return [seen.disk, seen.status].some((answer) => answer?.ok === false && answer.error.isDenied === true);
}

/** Returns the question for a person, or undefined if the member can be judged. */
export function findContradiction(situation: Situation, server: Server): MemberRepair | undefined {
  const { key, database, servers } = situation;
  const { name, state, disk, file, view, member } = server;
  const double = servers.find((other) => other !== server && other.place !== undefined && other.place === server.place);
  if (double !== undefined) {
    const pair = namesOf(servers.filter((other) => other === server || other === double));
    const remedy = "correct their ssh or pod entries, or their paths, in the site file";
    const text = `${pair}: the site file leads to the same file on the same machine for both`;
    return {
      server,
      kind: "person",
      problem: "one and the same machine",
      question: { code: "AMBIGUOUS", text, remedy },
    };
  }
  if (file?.database !== undefined && file.database !== database)
    return ask(server, `file of ${file.database}`, "FILE_MISMATCH", "correct the paths of nb and sb in the site file");
  const twin = isSameAddress(member.addresses[key], view.address ?? file?.address)
    ? undefined
    : (ownerOf(server, servers, key) ??
      servers.find((other) => other !== server && other.id !== undefined && other.id === server.id));
  if (twin !== undefined) {
    const remedy = `check both hosts and addresses in the site file; only if they are right, ${member.databases[key].file} on ${name} is a copy: move it away`;
    return ask(server, `has the identity of ${twin.name}`, "AMBIGUOUS", remedy);
  }
  if (state === "unknown") {
    const reason = [view.seen.disk, view.seen.status].flatMap((answer) => (answer?.ok === false ? [answer.error] : []));
    const detail = `it is not known whether its server runs (${reason[0]?.message ?? "no access to its host"})`;
    const remedy = isDenied(server)
      ? "this user was refused, so the member may be running; correct the login, or get the missing rights"
      : "bring the host back, or correct its ssh or pod entry and its paths in the site file";
    return ask(server, "cannot be reached", "MEMBER_UNREACHABLE", remedy, detail);
  }
  if (state !== "answers" && idsAt(situation, server).some((line) => isHeard(situation, line)))
    return ask(
      server,
      "no answer, but other members hear it",
      "NOT_SILENT",
      "wait for one election timer; if that does not help, correct its paths in the site file",
    );
  if (situation.leader === undefined && state === "hung" && disk?.isOpenFile === false) {
    const remedy = "copy the deleted file from /proc/PID/fd/ of that server back to its place, then kill the server";
    return ask(server, "only its hung server still has its file open", "NO_FILE", remedy);
  }
  // A server whose file was deleted still has it open, and its host shows that, although a pod may not.
  const isUnused = disk !== undefined && disk.process !== "running" && member.host.kind !== "pod";
  if (state === "answers" && file === undefined && isUnused) {
    const detail = `its server runs, but ${member.databases[key].file} does not exist, and no process is seen to use it`;
    const remedy = `correct "profile", or "file" under ${key}, in the site file; "ovnha init --print" shows them`;
    return ask(server, "its file is elsewhere", "FILE_MISMATCH", remedy, detail);
  }
  if (disk !== undefined && file === undefined && disk.freeBytes === undefined) {
    const folder = folderOf(member.databases[key].file);
    const remedy = `mount the disk of ${folder}; if the data is lost, create the folder with its old owner`;
    return ask(server, "no database folder", "FOLDER", remedy);
  }
  return undefined;
}
