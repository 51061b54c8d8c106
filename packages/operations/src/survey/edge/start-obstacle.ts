/** Finds out whether the start command of a server can work, without running it. */
import type { Host } from "@ovnha/backup/internal";
import type { DatabaseLayout, Site, SiteMember } from "@ovnha/cluster/internal/core";
import type { MemberDatabaseFacts } from "../facts.ts";

type StartObstacle = NonNullable<MemberDatabaseFacts["startObstacle"]>;

/** Arguments: a program, a unit, an engine and a container, each of which may be empty. A question that fails proves nothing. */
const SCRIPT = `
[ -z "$1" ] || [ -x "$1" ] || exec echo no-program
[ -z "$2" ] || case $(timeout 5 systemctl show --value -p LoadState -- "$2") in
  not-found) exec echo no-unit ;;
  masked) exec echo masked-unit ;;
  bad-setting | error) exec echo invalid-unit ;;
esac
[ -n "$4" ] && names=$(timeout 5 "$3" ps --all --format '{{.Names}}') || exit 0
echo "$names" | grep -qxF -- "$4" || echo no-container`;

/** Returns what is missing. Of a site file's own commands, only the first is checked, because it may prepare the others. */
export async function readStartObstacle(
  host: Host,
  { start, service, toolPrefix: [engine = ""] }: DatabaseLayout,
): Promise<StartObstacle | undefined> {
  const [command = "", verb = "", target = "", ...others] = start[0] ?? [];
  const startsUnit = command === "systemctl" && ["start", "restart"].includes(verb) && others.length === 0;
  const program = command.startsWith("/") ? command : "";
  const unit = service?.unit ?? (startsUnit ? target : "");
  const container = ["docker", "podman"].includes(engine) ? (service?.container ?? "") : "";
  if (program === "" && unit === "") return undefined;
  const { stdout } = await host.run(["sh", "-c", SCRIPT, "ovnha", program, unit, engine, container]);
  const possible: StartObstacle[] = [
    { kind: "no-program", name: program },
    { kind: "no-unit", name: unit },
    { kind: "masked-unit", name: unit },
    { kind: "invalid-unit", name: unit },
    { kind: "no-container", name: container },
  ];
  return possible.find(({ kind }) => kind === stdout.trim());
}

/** Returns why Kubernetes would give the member no new pod, according to the workloads that `withWorkloads` has read. */
export function podStartObstacle({ platform }: Site, { name }: SiteMember): StartObstacle | undefined {
  const kind = platform?.startObstacles?.[name];
  return kind && { kind, name };
}
