/** Detection of unsafe Kube-OVN versions, fail-closed webhooks and rejected pods. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterAll, expect, test } from "vitest";
import { failClosedWebhooks, sampleFilePod } from "../../../src/reach/kubernetes/admission.ts";
import { rejectionOf } from "../../../src/reach/kubernetes/edge/dry-run.ts";
import { unsafeLeaderChecker } from "../../../src/reach/kubernetes/leader-checker.ts";

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));

const podOf = (image: string, value = "10.0.0.1, 10.0.0.2,10.0.0.3"): object => ({
  spec: { containers: [{ image, env: [{ name: "NODE_IPS", value }] }] },
});

test.each([
  ["kube-ovn:v1.15.8", undefined],
  ["kube-ovn:v1.15.9", "v1.15.11"],
  ["registry.example:5000/kubeovn:v1.15.10@sha256:0123", "v1.15.11"],
  ["kube-ovn:v1.15.11", undefined],
  ["kube-ovn:v1.16.0-x86", "v1.16.2"],
  ["kube-ovn:1.16.1", "v1.16.2"],
  ["kube-ovn:v1.16.10", undefined],
  ["kube-ovn@sha256:0123", undefined],
])("the image %s needs the upgrade %s", (image, fixedIn) => {
  expect(unsafeLeaderChecker([podOf(image)])?.fixedIn).toBe(fixedIn);
});

test("one old pod counts until it is deleted, and a single server is safe", () => {
  const [old, upgraded] = [podOf("kube-ovn:v1.16.1"), podOf("kube-ovn:v1.16.2")];
  expect(unsafeLeaderChecker([upgraded, old])).toEqual({ version: "v1.16.1", fixedIn: "v1.16.2", serversMin: 3 });
  expect(unsafeLeaderChecker([upgraded, { ...old, metadata: { deletionTimestamp: "2026-01-01" } }])).toBeUndefined();
  for (const phase of ["Failed", "Succeeded"])
    expect(unsafeLeaderChecker([upgraded, { ...old, status: { phase } }])).toBeUndefined();
  expect(unsafeLeaderChecker([podOf("kube-ovn:v1.16.1", "10.0.0.1")])).toBeUndefined();
});

const RULE = { apiGroups: [""], operations: ["CREATE"], resources: ["pods"] };
const namespaces = (operator: string, ...values: string[]): object => ({
  namespaceSelector: { matchExpressions: [{ key: "name", operator, values }] },
});

test.each([
  [{}, true],
  [{ failurePolicy: "Ignore" }, false],
  [{ rules: [{ apiGroups: ["*"], operations: ["*"], resources: ["*/*"] }] }, true],
  [{ rules: [{ ...RULE, apiGroups: ["batch"], resources: ["jobs"] }] }, true],
  [{ rules: [{ ...RULE, resources: ["pods/eviction"] }] }, false],
  [{ rules: [{ ...RULE, operations: ["UPDATE"] }] }, false],
  [namespaces("NotIn", "kube-system"), false],
  [namespaces("NotIn", "other"), true],
  [namespaces("In", "other"), false],
  [namespaces("DoesNotExist"), false],
  [{ objectSelector: { matchLabels: { inject: "true" } } }, false],
])("a webhook with %j can block a repair: %s", (fields, isListed) => {
  const webhooks = [{ name: "check.invalid", rules: [RULE], ...fields }];
  const configuration = { kind: "MutatingWebhookConfiguration", metadata: { name: "policy" }, webhooks };
  expect(failClosedWebhooks([configuration], { metadata: { labels: { name: "kube-system" } } })).toEqual(
    isListed ? ["check.invalid (mutatingwebhookconfiguration/policy)"] : [],
  );
});

test.each([
  ["rejected", "echo true", "the answer"],
  ["forbidden", "echo false", undefined],
  ["unreachable", "exit 1", undefined],
])("a dry run that fails as %s", async (name, otherwise, expected) => {
  const kubectl = join(folder, name);
  const script = `case "$*" in *--dry-run=server*) echo "the answer" >&2; exit 1 ;; *) ${otherwise} ;; esac`;
  writeFileSync(kubectl, `#!/bin/sh\ncat >/dev/null\n${script}\n`, { mode: 0o700 });
  expect(await rejectionOf({ kubectl, namespace: "kube-system" }, [sampleFilePod({})])).toBe(expected);
});
