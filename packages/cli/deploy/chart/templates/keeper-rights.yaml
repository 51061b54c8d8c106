{{- include "ovnha.applyDefaults" . -}}
{{- if include "ovnha.repairs" . }}
# The keeper restarts a member by deleting its pod, keeps one off with a pod of its own, and reaches the files through a Job.
# Whoever can create such a Job can become root on any node; see SECURITY.md.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: ovnha-keeper, namespace: {{ quote .Release.Namespace }} }
rules:
  # kubectl delete watches until the pod is gone. The policy in rights.yaml limits deletions by the name of the pod.
  - { apiGroups: [""], resources: [pods], verbs: [create, delete, watch] }
  - { apiGroups: [batch], resources: [jobs], verbs: [create, delete] }
  {{- if .Values.diskGuard.enabled }}
  # It withdraws an admission that has been used, so that the next wipe is guarded again.
  - { apiGroups: [""], resources: [configmaps], resourceNames: [ovnha-disk-guard-record], verbs: [patch] }
  {{- end }}
  {{- include "ovnha.workloads" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: ovnha-keeper, namespace: {{ quote .Release.Namespace }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: ovnha-keeper }
subjects: [{ kind: ServiceAccount, name: ovnha, namespace: {{ quote .Release.Namespace }} }]
---
# This guards against mistakes. It does not limit what those pods can do.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: ovnha-own-pods }
spec:
  matchConstraints:
    resourceRules:
      - { apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }
      - { apiGroups: [batch], apiVersions: [v1], operations: [CREATE, DELETE], resources: [jobs] }
  matchConditions:
    - { name: ovnha, expression: "request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:ovnha'" }
  validations:
    {{- if include "ovnha.recovers" . }}
    - expression: >-
        (request.resource.resource == 'jobs' ? ['ovnha-files-'] : ['ovnha-hold-', 'ovnha-freeze-'])
        .exists(prefix, request.name.startsWith(prefix))
      message: ovnha may create only ovnha-hold and ovnha-freeze pods, and ovnha-files Jobs
    {{- else }}
    - expression: "request.name.startsWith(request.resource.resource == 'jobs' ? 'ovnha-files-' : 'ovnha-hold-')"
      message: ovnha may create only ovnha-hold pods and ovnha-files Jobs
    {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: ovnha-own-pods }
spec: { policyName: ovnha-own-pods, validationActions: [Deny] }
{{- end }}
