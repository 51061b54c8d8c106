{{- include "ovnha.applyDefaults" . -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ovnha
  namespace: {{ quote .Release.Namespace }}
  {{- if has "heal" .Values.keeper.may }}
  # An upgrade without keeper.may reads this.
  annotations: { ovnha.io/heal: allowed }
  {{- end }}
---
# What the exporter, the gate and a keeper that only proposes need: to find the database pods, and to run commands in them.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: ovnha, namespace: {{ quote .Release.Namespace }} }
rules:
  - { apiGroups: [""], resources: [pods], verbs: [get, list] }
  # "get" is for kubectl exec over WebSockets.
  - { apiGroups: [""], resources: [pods/exec], verbs: [get, create] }
  # The last lines of a database container that is down say why it is. No admission policy can limit this to those pods.
  - { apiGroups: [""], resources: [pods/log], verbs: [get] }
  # The keeper reports its actions and alerts as Events, and checks that the backup schedule, the gate and the disk guard still exist.
  - { apiGroups: [""], resources: [events], verbs: [create] }
  - { apiGroups: [apps], resources: [deployments], resourceNames: [ovnha, ovnha-gate], verbs: [get] }
  - { apiGroups: [batch], resources: [cronjobs], resourceNames: [ovnha-backup], verbs: [get] }
  - { apiGroups: [policy], resources: [poddisruptionbudgets], resourceNames: [ovnha-gate], verbs: [get] }
  - { apiGroups: [""], resources: [configmaps], resourceNames: [ovnha-disk-guard, ovnha-disk-guard-record], verbs: [get] }
  {{- include "ovnha.workloads" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: ovnha, namespace: {{ quote .Release.Namespace }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: ovnha }
subjects: [{ kind: ServiceAccount, name: ovnha, namespace: {{ quote .Release.Namespace }} }]
---
# The keeper and the exporter report admission webhooks that would block a repair. Webhooks select namespaces by their labels.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: ovnha-webhooks }
rules:
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations]
    verbs: [list]
  - { apiGroups: [""], resources: [namespaces], resourceNames: [{{ quote .Release.Namespace }}], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: ovnha-webhooks }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ovnha-webhooks }
subjects: [{ kind: ServiceAccount, name: ovnha, namespace: {{ quote .Release.Namespace }} }]
---
# A role cannot select pods by a part of their name, and kube-system also has etcd and the API server. Needs Kubernetes 1.30.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: ovnha-pods }
spec:
  matchConstraints:
    resourceRules:
      - { apiGroups: [""], apiVersions: [v1], operations: [CONNECT, DELETE], resources: [pods, pods/exec] }
  matchConditions:
    - { name: ovnha, expression: "request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:ovnha'" }
  validations:
    {{- if include "ovnha.recovers" . }}
    # A recovery stops the controller and the monitor, may reset the agents, and pings from a pod.
    - expression: >-
        (['ovn-central-', 'ovnha-files-', 'ovnha-hold-'] + (request.operation == 'DELETE'
        ? ['ovnha-freeze-', 'kube-ovn-controller-', 'kube-ovn-monitor-']
        : ['ovs-ovn-', 'kube-ovn-pinger-'])).exists(prefix, request.name.startsWith(prefix))
      message: ovnha may use only its own helper pods and the Kube-OVN pods that a recovery needs
    {{- else }}
    - expression: "['ovn-central-', 'ovnha-files-', 'ovnha-hold-'].exists(prefix, request.name.startsWith(prefix))"
      message: ovnha may use only its own helper pods and the ovn-central pods
    {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: ovnha-pods }
spec: { policyName: ovnha-pods, validationActions: [Deny] }
---
# The nodes show whether a master was retired, and the name of a member whose pod is missing.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: ovnha-find-site }
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: ovnha-find-site }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ovnha-find-site }
subjects: [{ kind: ServiceAccount, name: ovnha, namespace: {{ quote .Release.Namespace }} }]
