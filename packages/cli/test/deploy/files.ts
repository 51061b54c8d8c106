/** The files of `deploy/`, and the command lines in them. */
import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { IContainer, IPodSpec } from "kubernetes-models/v1";
import { parseAllDocuments } from "yaml";

export const DEPLOY = fileURLToPath(new URL("../../deploy/", import.meta.url));
export const PATCH = "check-dirs.patch.yaml";
export const SERVICES = readdirSync(DEPLOY).filter((name) => name.endsWith(".service"));
export const MANIFESTS = readdirSync(join(DEPLOY, "kubernetes")).filter(
  (name) => ![PATCH, "kustomization.yaml"].includes(name),
);

export const text = (name: string): string => readFileSync(join(DEPLOY, name), "utf8");

// biome-ignore lint/suspicious/noExplicitAny: a document of Kubernetes
export function documents(...names: readonly string[]): any[] {
  return names.flatMap((name) =>
    parseAllDocuments(text(`kubernetes/${name}`)).map((document) => {
      if (document.errors.length > 0) throw document.errors[0];
      return document.toJS();
    }),
  );
}

const load = createRequire(import.meta.url);

export function checkSchema(document: { readonly apiVersion: string; readonly kind: string }): void {
  const { [document.kind]: Model } = load(`kubernetes-models/${document.apiVersion}/${document.kind}`);
  new Model(document).validate();
}

export function podsOf(...names: readonly string[]): IPodSpec[] {
  return documents(...names).flatMap(({ spec }) => (spec?.jobTemplate?.spec ?? spec)?.template?.spec ?? []);
}

export function containersOf(...names: readonly string[]): IContainer[] {
  return podsOf(...names).flatMap(({ initContainers = [], containers = [] }) => [...initContainers, ...containers]);
}

/** The arguments of every `ovnha …` in a line of shell. */
export function commandLines(line: string): string[][] {
  return line
    .replace(/ #.*/, "")
    .split(/&&|;|\|/)
    .flatMap((part) => /(?:^ *|^\S*\/|-- |node dist\/)ovnha(?:\.mjs)? (.*)/.exec(part)?.[1] ?? [])
    .map((args) => args.trim().split(/\s+/));
}

/** The arguments of every `ovnha …` that a unit, the cron file or a manifest runs, in order. */
export function linesOf(name: string): string[][] {
  if (name.endsWith(".yaml"))
    return containersOf(name).flatMap(({ command, args = [], readinessProbe }) =>
      command === undefined ? [args] : commandLines(readinessProbe?.exec?.command?.join(" ") ?? ""),
    );
  return [...text(name).matchAll(/^(?:Exec\w+=|\d.* root | +(?=\/))(.*)$/gm)].flatMap(([, line = ""]) =>
    commandLines(line),
  );
}

/** Everything that the roles in these files allow, as "VERB RESOURCE", with " everywhere" for a cluster role. */
export function rightsIn(...names: readonly string[]): string[] {
  return documents(...names).flatMap(({ kind, rules = [] }) =>
    (rules as { verbs: string[]; resources: string[] }[]).flatMap(({ verbs, resources }) =>
      verbs.flatMap((verb) => resources.map((of) => `${verb} ${of}${kind === "Role" ? "" : " everywhere"}`)),
    ),
  );
}

// biome-ignore lint/suspicious/noExplicitAny: a document of Kubernetes
export const objectsOf = (yaml: string): any[] => parseAllDocuments(yaml).flatMap((document) => document.toJS() ?? []);
