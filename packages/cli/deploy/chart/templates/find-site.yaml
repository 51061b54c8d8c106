{{- if not .Values.siteConfigMap }}
# The addresses of receivers often contain a password.
apiVersion: v1
kind: Secret
metadata: { name: ovnha-settings, namespace: {{ quote .Release.Namespace }} }
data:
  keeper: {{ printf "keeper: %s\n" (toJson .Values.keeper) | b64enc }}
---
# Only the list of nodes has the name of a member whose pod is missing.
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
{{- end }}
