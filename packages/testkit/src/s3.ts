/** A real S3 server, in a network namespace that has no route out. */
import { once } from "node:events";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { canNetns } from "./environment.ts";
import { Networks } from "./networks.ts";
import { removeFolder, runCommand, startProcess, temporaryFolder, textOf } from "./processes.ts";
import { Hopeless, waitFor } from "./wait-for.ts";

const PORT = 9000;
const BUCKET = "ovn";
const KEY_ID = "lab-key-id";
const SECRET = "only-for-this-lab";
const REGION = "us-east-1";

export type S3Variables = Readonly<
  Record<"AWS_ENDPOINT_URL" | "AWS_REGION" | "AWS_ACCESS_KEY_ID" | "AWS_SECRET_ACCESS_KEY", string>
>;

export type S3Server = AsyncDisposable & {
  /** The name of a bucket that starts empty. */
  readonly bucket: string;
  readonly env: S3Variables;
  /** Sends a signed request for `BUCKET/KEY` with curl, and returns the body. Rejects if the status is an error. */
  readonly curl: (path: string, ...args: readonly string[]) => Promise<string>;
};

/** A network namespace without a route out. */
export type S3Network = {
  /** The command that runs another in the namespace. */
  readonly prefix: readonly [string, ...string[]];
  readonly address: string;
};

/** Returns the server's program: MinIO's, or with OVNHA_S3_SERVER=seaweedfs that of SeaweedFS. */
function serverProgram(): "minio" | "weed" {
  const name = process.env["OVNHA_S3_SERVER"] ?? "minio";
  if (name === "minio") return "minio";
  if (name === "seaweedfs") return "weed";
  throw new Error(`OVNHA_S3_SERVER is "${name}"; set it to minio or seaweedfs`);
}

/** Whether an S3 server can be started. With OVNHA_REQUIRE_S3=1, throws if it cannot. */
export function realS3(): "present" | "skip" {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  const isInstalled = (program: string): boolean => folders.some((folder) => existsSync(join(folder, program)));
  if (isInstalled(serverProgram()) && isInstalled("curl") && canNetns()) return "present";
  if (process.env["OVNHA_REQUIRE_S3"] === "1")
    throw new Error(`OVNHA_REQUIRE_S3=1 is set; run the tests as root, with ${serverProgram()} and curl in PATH`);
  return "skip";
}

/** Returns the arguments of `env` that start the server, with update checks and telemetry off. */
function serverArguments(address: string, folder: string): string[] {
  if (serverProgram() === "minio")
    return [
      ...[`MINIO_ROOT_USER=${KEY_ID}`, `MINIO_ROOT_PASSWORD=${SECRET}`, `MINIO_SITE_REGION=${REGION}`],
      ...["MINIO_UPDATE=off", "MINIO_CALLHOME_ENABLE=off", "MINIO_BROWSER=off", "MINIO_DOMAIN=s3.localhost"],
      ...["minio", "server", "--quiet", `--address=${address}:${PORT}`, join(folder, "objects")],
    ];
  return [
    ...[`AWS_ACCESS_KEY_ID=${KEY_ID}`, `AWS_SECRET_ACCESS_KEY=${SECRET}`],
    // SeaweedFS puts sockets with fixed names in /tmp, where two servers would take each other's.
    ...[
      "unshare",
      "--mount",
      "sh",
      "-c",
      'exec 3<"$(command -v weed)" && mount --bind "$0" /tmp && exec /dev/fd/3 "$@"',
    ],
    ...[folder, "server", "-dir=/tmp", "-ip=127.0.0.1", "-master.telemetry=false", "-master.peers=none"],
    ...["-master.volumeSizeLimitMB=1024", "-volume.max=100"],
    ...["-s3", `-s3.ip.bind=${address}`, `-s3.port=${PORT}`, "-s3.port.iceberg=0"],
  ];
}

/** Starts a server in a namespace of its own, which this process and its children reach. Needs {@link realS3}. */
export async function startS3Server(): Promise<S3Server> {
  const networks = new Networks(1);
  try {
    await networks.make({ clients: true });
    const prefix = ["ip", "netns", "exec", ...networks.names] as const;
    const server = await startS3ServerIn({ prefix, address: networks.address("clients", 0) });
    return {
      ...server,
      async [Symbol.asyncDispose]() {
        await server[Symbol.asyncDispose]();
        await networks.remove();
      },
    };
  } catch (error) {
    await networks.remove();
    throw error;
  }
}

/** Starts a server in an existing namespace, such as a lab's. */
export async function startS3ServerIn({ prefix, address }: S3Network): Promise<S3Server> {
  const folder = temporaryFolder();
  const log = join(folder, "log");
  const endpoint = `http://${address}:${PORT}`;
  const [program, ...entering] = prefix;
  const inside = [...entering, "env", "--ignore-environment", `PATH=${process.env["PATH"]}`, `HOME=${folder}`];
  const child = startProcess(program, [...inside, ...serverArguments(address, folder)], log);
  const ended = once(child, "exit");
  const curl = [
    ...["curl", "--fail", "--silent", "--show-error", "--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD"],
    ...["--aws-sigv4", `aws:amz:${REGION}:s3`, "--user", `${KEY_ID}:${SECRET}`],
  ];
  const server: S3Server = {
    bucket: BUCKET,
    env: { AWS_ENDPOINT_URL: endpoint, AWS_REGION: REGION, AWS_ACCESS_KEY_ID: KEY_ID, AWS_SECRET_ACCESS_KEY: SECRET },
    curl: (path, ...args) => runCommand(program, [...inside, ...curl, ...args, `${endpoint}/${path}`]),
    async [Symbol.asyncDispose]() {
      child.ref();
      child.kill("SIGKILL");
      await ended;
      removeFolder(folder);
    },
  };
  const whenReady = (path: string, ...args: readonly string[]): Promise<string> =>
    waitFor(
      () => {
        if (child.exitCode !== null) throw new Hopeless(`${serverProgram()} ended: ${textOf(log)}`);
        return server.curl(path, ...args);
      },
      { what: `${serverProgram()} to accept ${path}`, pauseMs: () => 200 },
    );
  try {
    await whenReady(BUCKET, "--request", "PUT");
    // SeaweedFS creates buckets before it can store objects.
    await whenReady(`${BUCKET}/ready`, "--request", "PUT", "--header", "content-type: text/plain", "--data", "ready");
    await server.curl(`${BUCKET}/ready`, "--request", "DELETE");
    return server;
  } catch (error) {
    await server[Symbol.asyncDispose]();
    throw error;
  }
}
