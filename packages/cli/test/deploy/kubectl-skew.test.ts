/** The published chart warns about an API server that its image's kubectl does not support. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { fetchPrograms, isFetched } from "@ovnha/testkit/kubernetes/programs";
import { expect, onTestFinished, test } from "vitest";
import { DEPLOY, text } from "./files.ts";

test.skipIf(process.platform !== "linux" || !isFetched())(
  "the notes name the build argument",
  { timeout: 60_000 },
  () => {
    const cwd = temporaryFolder();
    onTestFinished(() => removeFolder(cwd));
    const env = { ...process.env, PATH: `${join(fetchPrograms(), "bin")}:${process.env["PATH"]}` };
    const run = (program: string, ...args: string[]) =>
      execFileSync(program, args, { cwd, env, encoding: "utf8" }).trim();
    const script = join(DEPLOY, "../../../scripts/release-containers.mjs");
    run("tar", "xzmf", run(process.execPath, script, "package", "registry.example/ovnha:1", cwd));
    // `helm template` does not print the notes.
    const notes = readFileSync(join(cwd, "ovnha/templates/NOTES.txt"), "utf8");
    const asObject = `{{ define "notes" }}${notes}{{ end }}notes: {{ include "notes" . | quote }}`;
    writeFileSync(join(cwd, "ovnha/templates/notes.yaml"), asObject);
    const template = ["template", "ovnha", "--set=keeper.may={heal}"];
    const advice = (version: string, ...flags: string[]) =>
      /KUBECTL_VERSION=([\w.]+)/.exec(run("helm", ...template, `--kube-version=${version}`, ...flags))?.[1];

    const minor = Number(/KUBECTL_VERSION=v1\.(\d+)/.exec(text("Dockerfile"))?.[1]);
    const [older, newer] = [`v1.${minor - 2}.3`, `v1.${minor + 2}.3`];
    expect([advice(older), advice(`${newer}+rke2r1`), advice(`${newer}-eks-1`)]).toEqual([older, newer, newer]);
    for (const near of [minor - 1, minor + 1]) expect(advice(`v1.${near}.0`)).toBeUndefined();
    expect(advice(newer, "--set=image=registry.example/own:1")).toBeUndefined();
  },
);
