/** The image and the manifests, as far as they can be checked without Docker and Kubernetes. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findProfile } from "@ovnha/cluster/internal/core";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { validate } from "dockerfile-utils";
import { expect, test } from "vitest";
import { VERSION } from "../../src/version.ts";
import { checkSchema, containersOf, DEPLOY, documents, MANIFESTS, PATCH, podsOf, text } from "./files.ts";

test("the Dockerfile passes the linter, copies files of the package, and has the user of the pods", () => {
  const dockerfile = text("Dockerfile");
  expect(validate(dockerfile)).toEqual([]);
  expect(validate(dockerfile.replace("EXPOSE 9476", "EXPOSE metrics"))).toHaveLength(1);
  const copied = /^COPY (?!--)(.*) \S+$/m.exec(dockerfile)?.[1]?.split(" ") ?? [];
  expect(copied.filter((path) => path !== "dist/ovnha.mjs" && !existsSync(join(DEPLOY, "..", path)))).toEqual([]);
  for (const { securityContext: { runAsUser, runAsGroup } = {} } of podsOf(...MANIFESTS))
    expect(dockerfile).toContain(`\nUSER ${runAsUser}:${runAsGroup}\n`);
});

test("the manifests fit the schemas of Kubernetes", () => {
  for (const document of documents(...MANIFESTS)) checkSchema(document);
  const deployment = documents("watch.yaml").find(({ kind }) => kind === "Deployment");
  const [{ spec }] = documents(PATCH);
  Object.assign(deployment.spec.template.spec, spec.template.spec);
  checkSchema(deployment);
  deployment.spec.replicas = "one";
  expect(() => checkSchema(deployment)).toThrow(/replicas/);
  expect(MANIFESTS).toEqual(expect.arrayContaining(documents("kustomization.yaml")[0].resources));
});

test("every container is locked down, has this version, and needs no network of pods", () => {
  for (const container of containersOf(...MANIFESTS, PATCH))
    expect(container).toMatchObject({
      image: `registry.example/ovnha:${VERSION}`,
      securityContext: {
        readOnlyRootFilesystem: true,
        allowPrivilegeEscalation: false,
        capabilities: { drop: ["ALL"] },
      },
    });
  for (const pod of podsOf(...MANIFESTS))
    expect(pod).toMatchObject({ hostNetwork: true, securityContext: { runAsNonRoot: true } });
});

test("the check of directories sees the folders at their own paths, and not read-only", () => {
  const { volumeMounts = [] } = containersOf(PATCH).find(({ name }) => name === "check-dirs") ?? {};
  const required = findProfile("kube-ovn").directories.filter((rule) => rule.required);
  expect(volumeMounts.filter(({ readOnly }) => readOnly !== true).map(({ mountPath }) => mountPath)).toEqual(
    expect.arrayContaining(required.map(({ path }) => path)),
  );
});

test("an empty CNI folder gets its own file back, and no other folder is changed", ({ onTestFinished }) => {
  const root = temporaryFolder();
  onTestFinished(() => removeFolder(root));
  const [program = "", ...paths] = containersOf(PATCH)[0]?.command ?? [];
  expect(findProfile("kube-ovn").proof?.cni).toMatchObject({ file: paths[0] });
  const [file = "", copy = ""] = paths.map((path) => join(root, path));
  const folder = join(file, "..");
  const start = (): string[] => {
    execFileSync("sh", [program.replace("/usr/local/lib/", DEPLOY), file, copy], { stdio: "ignore" });
    return existsSync(folder) ? readdirSync(folder) : [];
  };
  expect(start()).toEqual([]);
  for (const path of [folder, join(copy, "..")]) mkdirSync(path, { recursive: true });
  expect(start()).toEqual([]);

  for (const content of ["old", "new", ""]) {
    writeFileSync(file, content);
    start();
    expect(readFileSync(file, "utf8")).toBe(content);
  }
  rmSync(file);
  expect(start()).toEqual(["01-kube-ovn.conflist"]);
  expect([readFileSync(file, "utf8"), statSync(file).mode & 0o022]).toEqual(["new", 0]);

  rmSync(file);
  writeFileSync(join(folder, "00-multus.conf"), "{}");
  expect(start()).toEqual(["00-multus.conf"]);
  rmSync(join(folder, "00-multus.conf"));
  expect(start()).toEqual([]);
});
