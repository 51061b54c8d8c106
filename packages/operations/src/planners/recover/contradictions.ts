/** Nothing is done to a member about which the observations are incomplete or contradict each other. */
import { folderOf } from "@ovnha/cluster/internal/core";
import { advised, joinSentences, ovnha, type Sentences } from "@ovnha/cluster/internal";
import { isSameAddress, namesOf, ownerOf, type Server } from "../../survey/server.ts";
import { idsAt, isHeard, type Situation } from "../../survey/situation.ts";
import { ask, type ManualRepair } from "./repair.ts";
import { askAboutStrayWriter } from "./stray-writer.ts";

/** Whether ssh, sudo or Kubernetes has refused this user. */
export function isDenied({ view: { seen } }: Server): boolean {
  return [seen.disk, seen.status].some((answer) => answer?.ok === false && answer.error.isDenied === true);
}

/** Whether this machine lacks the program that reaches the member, such as ssh. */
export function isToolMissing({ view: { seen } }: Server): boolean {
  return [seen.disk, seen.status].some((answer) => answer?.ok === false && answer.error.isToolMissing === true);
}

function unknownStatusRemedy(situation: Situation, server: Server): Sentences {
  if (isToolMissing(server)) return "install the missing program on this machine. The member may be healthy";
  if (isDenied(server))
    return "correct the login or grant the missing permissions. Access was denied, so the member may still be running";
  const { status } = server.view.seen;
  // The disk was read, so the host is up and its login settings are correct.
  if (server.disk !== undefined && status?.ok === false && status.error.reason === "TIMED_OUT_HERE")
    return (
      "the host is reachable, so try again. If the request times out again, " +
      "check the load on the host and on the machine that runs ovnha"
    );
  const access: Sentences =
    server.member.isPodOnly === true
      ? "check that kubectl can run commands in its pods"
      : { text: "correct its ssh, pod or path settings in the site file", needs: "site-file" };
  const ids = idsAt(situation, server);
  if (server.disk !== undefined || server.view.hasAnswered || ids.some((line) => isHeard(situation, line)))
    return ["the host is up, so", access];
  const remedy = ["if the host is down, bring it back. If it is up,", access];
  // Without a leader, no member can be removed. A rebuild offers --stopped instead.
  if (situation.leader === undefined) return remedy;
  return joinSentences(remedy, ["If it is permanently gone,", replacementSteps(server, ids.length > 0)]);
}

function replacementSteps({ name, member }: Server, isListed: boolean): Sentences {
  const kick: Sentences = isListed
    ? { text: "remove it with {command}, then", command: ovnha("kick", "all", name), needs: "earlier-steps" }
    : [];
  return member.tools.kind === "pod"
    ? [kick, "replace the node as described in docs/operate/maintenance.md"]
    : [
        kick,
        {
          text: "replace its entry in the site file with a new host, and run {command}",
          command: ovnha("join", "NEW_MEMBER"),
          needs: "site-file",
        },
      ];
}

/** Returns the question for a person, or undefined if the member can be judged. */
export function findContradiction(situation: Situation, server: Server): ManualRepair | undefined {
  const { key, database, servers } = situation;
  const { name, state, disk, file, view, member } = server;
  const double = servers.find((other) => other !== server && other.place !== undefined && other.place === server.place);
  if (double !== undefined) {
    const pair = namesOf(servers.filter((other) => other === server || other === double));
    const remedy: Sentences = {
      text: "correct the ssh, pod or path settings of these members in the site file",
      needs: "site-file",
    };
    const text = `${pair}: both site file entries point to the same database file on the same machine`;
    return {
      server,
      kind: "needs-operator",
      problem: "duplicate site file entry",
      question: { code: "AMBIGUOUS", text, ...advised(remedy) },
    };
  }
  if (file?.database !== undefined && file.database !== database)
    return ask(server, `database file contains ${file.database}`, "FILE_MISMATCH", {
      text: "correct the paths of nb and sb in the site file",
      needs: "site-file",
    });
  const twin = isSameAddress(member.addresses[key], view.address ?? file?.address)
    ? undefined
    : (ownerOf(server, servers, key) ??
      servers.find((other) => other !== server && other.id !== undefined && other.id === server.id));
  if (twin !== undefined) {
    const remedy: Sentences = [
      { text: "check the hosts and addresses of both members in the site file.", needs: "site-file" },
      `Only if they are correct, move ${member.databases[key].file} on ${name} out of the data directory, because it is a copy of the other member's file`,
    ];
    return ask(server, `has the server ID or Raft address of ${twin.name}`, "AMBIGUOUS", remedy);
  }
  if (state === "unknown") {
    const reason = [view.seen.disk, view.seen.status].flatMap((answer) => (answer?.ok === false ? [answer.error] : []));
    const failure = reason[0]?.message ?? "no access to its host";
    const detail = `cannot determine whether the server is running (${failure})`;
    const remedy = unknownStatusRemedy(situation, server);
    return (
      askAboutStrayWriter(situation, server, failure, remedy) ??
      ask(server, "status unknown (no access or no response)", "MEMBER_UNREACHABLE", remedy, detail)
    );
  }
  if (state !== "answers" && idsAt(situation, server).some((line) => isHeard(situation, line)))
    return ask(server, "not responding to ovnha, but still in contact with other members", "NOT_SILENT", [
      "wait until the election timer has expired, then try again.",
      { text: "If the problem persists, correct the member's paths in the site file", needs: "site-file" },
    ]);
  if (situation.leader === undefined && state === "hung" && disk?.isOpenFile === false) {
    const remedy =
      "copy the deleted file from the server's /proc/PID/fd/ back to its original path, then kill the server";
    return ask(server, "database file deleted, but still open in the hung server", "NO_FILE", remedy);
  }
  // A server whose file was deleted still has it open, and its host shows that, although a pod may not.
  const isUnused = disk !== undefined && disk.process !== "running" && member.host.kind !== "pod";
  if (state === "answers" && file === undefined && isUnused) {
    const detail =
      `the server is running, but its configured database file ${member.databases[key].file} does not exist and no ` +
      "process appears to use it";
    const remedy: Sentences = [
      { text: `correct "profile", or "file" under ${key}, in the site file.`, needs: "site-file" },
      'To see the detected values, run "ovnha init --print"',
    ];
    return ask(server, "database file not at the configured path", "FILE_MISMATCH", remedy, detail);
  }
  if (disk !== undefined && file === undefined && disk.freeBytes === undefined) {
    const folder = folderOf(member.databases[key].file);
    const remedy = `mount the disk that holds ${folder}. If the data is lost, recreate the directory with its previous owner`;
    return ask(server, "data directory missing", "FOLDER", remedy);
  }
  return undefined;
}
