{{- include "ovnha.applyDefaults" . -}}
{{- if (.Values.diskGuard).enabled }}
# ovn-central mounts this as an optional volume, so the guard ends with the release.
apiVersion: v1
kind: ConfigMap
metadata: { name: ovnha-disk-guard, namespace: {{ quote .Release.Namespace }} }
data:
  disk-guard.sh: {{ .Files.Get "disk-guard.sh" | toJson }}
---
# This account exists only while the Job below runs.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ovnha-disk-guard
  namespace: {{ quote .Release.Namespace }}
  annotations: {{ include "ovnha.guardRightsHook" . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ovnha-disk-guard
  namespace: {{ quote .Release.Namespace }}
  annotations: {{ include "ovnha.guardRightsHook" . }}
rules:
  - { apiGroups: [apps], resources: [deployments], resourceNames: [ovn-central], verbs: [get, list, watch, patch] }
  - { apiGroups: [""], resources: [configmaps], verbs: [create] }
  - { apiGroups: [""], resources: [configmaps], resourceNames: [ovnha-disk-guard-record], verbs: [get, patch, delete] }
  # For "ovnha restart --dry-run", which checks that it could restart a member, and that the pod would be admitted again.
  # The Job also reads the proof that the guard has run in each pod.
  - { apiGroups: [""], resources: [pods], verbs: [get, list, create, delete] }
  - { apiGroups: [""], resources: [pods/exec], verbs: [get, create] }
  {{- include "ovnha.workloads" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ovnha-disk-guard
  namespace: {{ quote .Release.Namespace }}
  annotations: {{ include "ovnha.guardRightsHook" . }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: ovnha-disk-guard }
subjects: [{ kind: ServiceAccount, name: ovnha-disk-guard, namespace: {{ quote .Release.Namespace }} }]
---
# The checks read the nodes' labels, and the pods on the node that restarted last.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ovnha-disk-guard
  annotations: {{ include "ovnha.guardRightsHook" . }}
rules:
  - { apiGroups: [""], resources: [nodes, pods], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: ovnha-disk-guard
  annotations: {{ include "ovnha.guardRightsHook" . }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ovnha-disk-guard }
subjects: [{ kind: ServiceAccount, name: ovnha-disk-guard, namespace: {{ quote .Release.Namespace }} }]
---
# It restarts the members one at a time, so it runs after the first backup.
apiVersion: batch/v1
kind: Job
metadata:
  name: ovnha-disk-guard
  namespace: {{ quote .Release.Namespace }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-weight: "2"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 1200
  # Helm leaves a Job that has failed, so that its log can be read.
  ttlSecondsAfterFinished: 86400
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: ovnha-disk-guard
      {{- include "ovnha.pod" . | nindent 6 }}
      {{- include "ovnha.tolerations" . | nindent 6 }}
      {{- if include "ovnha.node" . }}
      affinity:
        {{- include "ovnha.nodeAffinity" . | nindent 8 }}
      {{- end }}
      containers:
        - name: install
          command:
            - sh
            - -c
            - {{ .Files.Get "install-disk-guard.sh" | toJson }}
            - install-disk-guard
            - {{ quote .Release.Namespace }}
            - {{ include "ovnha.guardRecord" . | fromYaml | toJson | quote }}
            - {{ .Files.Get "disk-guard.patch.yaml" | toJson }}
            - {{ .Files.Get "disk-guard-split.patch.yaml" | toJson }}
          {{- $env := list (dict "name" "XDG_STATE_HOME" "value" "/tmp/state") }}
          {{- include "ovnha.container" (dict "Values" .Values "Chart" .Chart "env" $env) | nindent 10 }}
          volumeMounts: [{ name: scratch, mountPath: /tmp }]
      volumes: [{ name: scratch, emptyDir: { sizeLimit: 1Gi } }]
{{- end }}

{{- /* The data of the guard's record. A blocked pod and "ovnha recover" learn from it where the backups are. */}}
{{- define "ovnha.guardRecord" -}}
initialized: This Kube-OVN has had databases, so ovnha's disk guard lets no master create empty ones.
{{- if not (include "ovnha.backupDirectory" .) }}
backup-claim: {{ include "ovnha.backupClaim" . | quote }}
{{- else if include "ovnha.node" . }}
backup-node: {{ include "ovnha.node" . | quote }}
backup-path: {{ include "ovnha.backupDirectory" . | quote }}
{{- end }}
{{- with .Values.offsite }}
backup-bucket: {{ quote . }}
{{- end }}
{{- end }}

{{- define "ovnha.guardRightsHook" -}}
{ helm.sh/hook: "post-install,post-upgrade", helm.sh/hook-weight: "1", helm.sh/hook-delete-policy: "before-hook-creation,hook-succeeded,hook-failed" }
{{- end }}
