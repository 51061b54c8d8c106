# The exporter and the keeper. They share a directory, so that the exporter can report the keeper's decisions.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: ovnha
  namespace: {{ quote .Release.Namespace }}
  {{- with .Values.offsite }}
  # "ovnha recover" reads this on a machine that has no site file.
  annotations: { ovnha.io/offsite: {{ quote . }} }
  {{- end }}
spec:
  replicas: 1
  # The port and the volume of the backups can be used by only one pod.
  strategy: { type: Recreate }
  selector:
    matchLabels: { app: ovnha }
  template:
    metadata:
      labels: { app: ovnha }
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9476"
        kubectl.kubernetes.io/default-container: keeper
        {{- if not .Values.siteConfigMap }}
        # Other settings make a new pod, which writes a new site file.
        ovnha/settings: {{ toJson .Values.keeper | sha256sum | quote }}
        {{- end }}
    spec:
      serviceAccountName: ovnha
      {{- include "ovnha.pod" . | nindent 6 }}
      priorityClassName: system-cluster-critical
      {{- include "ovnha.tolerations" . | nindent 6 }}
      affinity:
        {{- if include "ovnha.node" . }}
        {{- include "ovnha.nodeAffinity" . | nindent 8 }}
        {{- else }}
        # If possible, it does not go down together with a member.
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              preference:
                matchExpressions: [{ key: kube-ovn/role, operator: DoesNotExist }]
        {{- end }}
      # The keeper first finishes a command that runs on a member.
      terminationGracePeriodSeconds: 300
      initContainers:
        {{- if include "ovnha.node" . }}
        {{- $volumes := ternary (list "state") (list "state" "backups") (empty (include "ovnha.backupDirectory" .)) }}
        {{- include "ovnha.setOwner" (dict "Values" .Values "volumes" $volumes) | nindent 8 }}
        {{- end }}
        # The keeper refuses a directory that others can write to, as they often can to the top of a volume.
        - name: private-folder
          command:
            - sh
            - -ec
            # One file that cannot be changed must not keep the keeper off. Under older profiles of seccomp, chmod -R fails for all.
            - mkdir -p /volume/keeper; find /volume/keeper ! -type l -perm /022 -exec chmod go-w {} + || true
          {{- include "ovnha.container" . | nindent 10 }}
          volumeMounts: [{ name: state, mountPath: /volume }]
        {{- if not .Values.siteConfigMap }}
        {{- include "ovnha.findSite" . | nindent 8 }}
            - { name: settings, mountPath: /run/settings, readOnly: true }
        {{- end }}
      {{- $observer := dict "Values" .Values }}
      {{- if .Values.backups.continuous }}
      {{- $_ := set $observer "env" (list (dict "name" "OVNHA_EXPECT_CONTINUOUS_BACKUP" "value" "1")) }}
      {{- end }}
      containers:
        - name: keeper
          # Each round runs kubectl several times for each member.
          args: [keep, --interval, {{ if include "ovnha.recovers" . }}10s{{ else }}20s{{ end }}]
          {{- include "ovnha.container" (dict "Values" .Values "env" $observer.env "usesBucket" true) | nindent 10 }}
          volumeMounts:
            - { name: site, mountPath: /etc/ovnha, readOnly: true }
            - { name: tls, mountPath: /var/run/tls, readOnly: true }
            - { name: ssh, mountPath: /home/node/.ssh, readOnly: true }
            # In an outage, the keeper saves an emergency backup here.
            - { name: backups, mountPath: /var/backups/ovn }
            - { name: state, mountPath: /var/lib/ovnha, subPath: keeper }
            - { name: scratch, mountPath: /tmp }
            {{- if .Values.offsite }}
            {{- include "ovnha.offsiteMount" . | nindent 12 }}
            {{- end }}
        - name: exporter
          args: [metrics, --listen, "{{ if .Values.exporter.ipv6 }}[::]{{ else }}0.0.0.0{{ end }}:9476"]
          ports: [{ name: metrics, containerPort: 9476 }]
          livenessProbe:
            httpGet: { path: /healthz, port: metrics }
            timeoutSeconds: 10
            failureThreshold: 6
          {{- include "ovnha.container" $observer | nindent 10 }}
          volumeMounts:
            - { name: site, mountPath: /etc/ovnha, readOnly: true }
            - { name: tls, mountPath: /var/run/tls, readOnly: true }
            - { name: ssh, mountPath: /home/node/.ssh, readOnly: true }
            - { name: backups, mountPath: /var/backups/ovn, readOnly: true }
            - { name: state, mountPath: /var/lib/ovnha, subPath: keeper }
            - { name: scratch, mountPath: /tmp }
        {{- if .Values.backups.continuous }}
        # It shares the keeper's pod, so that the keeper sees its files on any kind of volume.
        - name: continuous-backup
          args: [backup, take, --follow{{ with .Values.backups.continuousKeepSize }}, --keep-size, {{ quote . }}{{ end }}]
          # It uses only the client ports, so it does not depend on the API server.
          {{- $env := list (dict "name" "OVNHA_NO_TUNNEL" "value" "1") }}
          {{- include "ovnha.container" (dict "Values" .Values "env" $env "usesBucket" true) | nindent 10 }}
          volumeMounts:
            - { name: site, mountPath: /etc/ovnha, readOnly: true }
            - { name: tls, mountPath: /var/run/tls, readOnly: true }
            - { name: backups, mountPath: /var/backups/ovn }
            - { name: scratch, mountPath: /tmp }
            {{- if .Values.offsite }}
            {{- include "ovnha.offsiteMount" . | nindent 12 }}
            {{- end }}
        {{- end }}
      volumes:
        {{- include "ovnha.siteVolume" . | nindent 8 }}
        {{- if not .Values.siteConfigMap }}
        - { name: settings, secret: { secretName: ovnha-settings } }
        {{- end }}
        # Mode 288 is 0440: only the pod's group can read the keys.
        - { name: tls, secret: { secretName: kube-ovn-tls, optional: true, defaultMode: 288 } }
        - { name: ssh, secret: { secretName: ovnha-ssh, optional: true, defaultMode: 288 } }
        {{- include "ovnha.backupVolume" . | nindent 8 }}
        {{- include "ovnha.stateVolume" . | nindent 8 }}
        - { name: scratch, emptyDir: { sizeLimit: 4Gi } }
        {{- if .Values.offsite }}
        {{- include "ovnha.offsiteVolume" . | nindent 8 }}
        {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: ovnha
  namespace: {{ quote .Release.Namespace }}
  labels: { app: ovnha }
spec:
  clusterIP: None
  selector: { app: ovnha }
  ports: [{ name: metrics, port: 9476, targetPort: metrics }]
{{- if and .Values.state.claim (not (include "ovnha.node" .)) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: ovnha-state, namespace: {{ quote .Release.Namespace }} }
spec:
  {{- with .Values.state.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: {{ .Values.state.size }} }
{{- end }}
