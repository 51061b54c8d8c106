{{- if .Values.gate.enabled }}
# Kubernetes has no hook before a drain, but kubectl drain, kured and Cluster API all respect disruption budgets. This budget counts
# the database pods and one more pod, which is ready only while the gate is open. A ready member is evicted only if all are ready.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: ovnha-gate, namespace: {{ quote .Release.Namespace }} }
spec:
  # The number of members.
  minAvailable: {{ .Values.gate.members }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchExpressions: [{ key: app, operator: In, values: [ovn-central, ovnha-gate] }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: ovnha-gate, namespace: {{ quote .Release.Namespace }} }
spec:
  # A second pod would count as a member.
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: { app: ovnha-gate }
  template:
    metadata:
      labels: { app: ovnha-gate }
    spec:
      serviceAccountName: ovnha
      {{- include "ovnha.pod" . | nindent 6 }}
      priorityClassName: system-cluster-critical
      tolerations:
        - { operator: Exists, effect: NoSchedule, key: node-role.kubernetes.io/control-plane }
        {{- range .Values.tolerations }}
        - {{ toJson . }}
        {{- end }}
      # The keeper's node is known to have the image, which a new node may lack.
      affinity:
        {{- with (.Values.hostPath).node }}
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- include "ovnha.preferNode" . | nindent 12 }}
        {{- end }}
        podAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: ovnha }
      {{- if not .Values.siteConfigMap }}
      initContainers:
        {{- include "ovnha.findSite" . | nindent 8 }}
      {{- end }}
      containers:
        - name: gate
          command: [tini, --, sleep, infinity]
          readinessProbe:
            exec:
              command: [ovnha, gate]
            periodSeconds: 30
            timeoutSeconds: 120
            failureThreshold: 1
          {{- include "ovnha.container" (dict "Values" .Values "Chart" .Chart "env" (include "ovnha.followEnv" . | fromYamlArray)) | nindent 10 }}
          volumeMounts:
            - { name: site, mountPath: /etc/ovnha{{ if .Values.siteConfigMap }}, readOnly: true{{ end }} }
            - { name: tls, mountPath: /var/run/tls, readOnly: true }
            - { name: ssh, mountPath: /home/node/.ssh, readOnly: true }
            - { name: scratch, mountPath: /tmp }
      volumes:
        {{- include "ovnha.siteVolume" . | nindent 8 }}
        - { name: tls, secret: { secretName: kube-ovn-tls, optional: true, defaultMode: 288 } }
        - { name: ssh, secret: { secretName: ovnha-ssh, optional: true, defaultMode: 288 } }
        - { name: scratch, emptyDir: { sizeLimit: 1Gi } }
---
# The gate stays shut until all pods are ready on the node that restarted last.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: ovnha-gate }
rules:
  - { apiGroups: [""], resources: [pods], verbs: [list] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: ovnha-gate }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ovnha-gate }
subjects: [{ kind: ServiceAccount, name: ovnha, namespace: {{ quote .Release.Namespace }} }]
{{- end }}
