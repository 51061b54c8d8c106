{{- include "ovnha.applyDefaults" . -}}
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
            {{- with (.Values.hostPath).node }}
            {{- include "ovnha.preferNode" . | nindent 12 }}
            {{- end }}
            - weight: 50
              preference:
                matchExpressions: [{ key: kube-ovn/role, operator: DoesNotExist }]
        {{- end }}
      # The keeper first finishes a command that runs on a member.
      terminationGracePeriodSeconds: 300
      initContainers:
        {{- $volumes := list }}
        {{- if include "ovnha.node" . }}{{ $volumes = append $volumes "state" }}{{ end }}
        {{- if include "ovnha.backupDirectory" . }}{{ $volumes = append $volumes "backups" }}{{ end }}
        {{- if $volumes }}
        {{- include "ovnha.setOwner" (dict "Values" .Values "Chart" .Chart "volumes" $volumes) | nindent 8 }}
        {{- end }}
        # The keeper refuses a directory that others can write to, as they often can to the top of a volume.
        - name: private-folder
          command:
            - sh
            - -c
            # A failure must not keep the keeper off; its readiness probe reports it. Under older profiles of seccomp, chmod -R fails.
            # Saved paths, and "ovnha recover" on other machines, reach the state through the link.
            - >-
              mkdir -p /volume/keeper/ovnha; ln -sfn keeper/ovnha /volume/ovnha;
              find /volume/keeper ! -type l -perm /022 -exec chmod go-w {} + || true
          {{- include "ovnha.container" . | nindent 10 }}
          volumeMounts: [{ name: state, mountPath: /volume }]
        {{- if not .Values.siteConfigMap }}
        {{- include "ovnha.findSite" . | nindent 8 }}
            - { name: settings, mountPath: /run/settings, readOnly: true }
        {{- end }}
      {{- /* No subPath: a kubelet that runs in a container, as on Talos, would resolve it in its own file system. */}}
      {{- $observerEnv := list (dict "name" "XDG_STATE_HOME" "value" "/var/lib/ovnha/keeper") }}
      {{- if .Values.backups.continuous }}
      {{- $observerEnv = append $observerEnv (dict "name" "OVNHA_EXPECT_CONTINUOUS_BACKUP" "value" "1") }}
      {{- end }}
      {{- $keeperEnv := concat $observerEnv (include "ovnha.followEnv" . | fromYamlArray) }}
      {{- $keeperEnv = append $keeperEnv (dict "name" "OVNHA_PRIVATE_VOLUME" "value" "/var/lib/ovnha") }}
      {{- $keeperEnv = concat $keeperEnv (include "ovnha.alertEnv" . | fromYamlArray) }}
      containers:
        - name: keeper
          # Each round runs kubectl several times for each member.
          args: [keep, --interval, {{ if include "ovnha.recovers" . }}10s{{ else }}20s{{ end }}]
          # A keeper that cannot save its state rebuilds nothing after a power cut.
          readinessProbe:
            exec:
              command:
                - sh
                - -ec
                - cd "$XDG_STATE_HOME/ovnha"; for each in . */; do [ ! -d "$each" ] || echo >"$each/.writable"; done
            periodSeconds: 20
            timeoutSeconds: 10
          {{- include "ovnha.container" (dict "Values" .Values "Chart" .Chart "env" $keeperEnv "usesBucket" true) | nindent 10 }}
          volumeMounts:
            - { name: site, mountPath: /etc/ovnha{{ if .Values.siteConfigMap }}, readOnly: true{{ end }} }
            - { name: tls, mountPath: /var/run/tls, readOnly: true }
            - { name: ssh, mountPath: /home/node/.ssh, readOnly: true }
            - { name: alerts, mountPath: /var/run/alerts, readOnly: true }
            # In an outage, the keeper saves an emergency backup here.
            - { name: backups, mountPath: /var/backups/ovn }
            - { name: state, mountPath: /var/lib/ovnha }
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
          {{- include "ovnha.container" (dict "Values" .Values "Chart" .Chart "env" $observerEnv) | nindent 10 }}
          volumeMounts:
            - { name: site, mountPath: /etc/ovnha, readOnly: true }
            - { name: tls, mountPath: /var/run/tls, readOnly: true }
            - { name: ssh, mountPath: /home/node/.ssh, readOnly: true }
            - { name: backups, mountPath: /var/backups/ovn, readOnly: true }
            - { name: state, mountPath: /var/lib/ovnha }
            - { name: scratch, mountPath: /tmp }
        {{- if .Values.backups.continuous }}
        # It shares the keeper's pod, so that the keeper sees its files on any kind of volume.
        - name: continuous-backup
          args: [backup, take, --follow{{ with .Values.backups.continuousKeepSize }}, --keep-size, {{ quote . }}{{ end }}]
          # It uses only the client ports, so it does not depend on the API server.
          {{- include "ovnha.backupContainer" (dict "Values" .Values "Chart" .Chart) | nindent 10 }}
        {{- end }}
        {{- if and .Values.backups.atInstall (include "ovnha.backupDirectory" .) }}
        # Not an init container, because the keeper must not wait for it. It sleeps afterwards.
        - name: first-backup
          command: [sh, -c, {{ .Files.Get "first-backup.sh" | toJson }}, first-backup, /var/backups/ovn, /tmp/first-backup-done]
          {{- include "ovnha.backupContainer" (dict "Values" .Values "Chart" .Chart "requests" (dict "cpu" "10m" "memory" "16Mi")) | nindent 10 }}
        {{- end }}
      volumes:
        {{- include "ovnha.siteVolume" . | nindent 8 }}
        {{- if not .Values.siteConfigMap }}
        - { name: settings, secret: { secretName: ovnha-settings } }
        {{- end }}
        # Mode 288 is 0440: only the pod's group can read the keys.
        - { name: tls, secret: { secretName: kube-ovn-tls, optional: true, defaultMode: 288 } }
        - { name: ssh, secret: { secretName: ovnha-ssh, optional: true, defaultMode: 288 } }
        {{- include "ovnha.alertVolume" . | nindent 8 }}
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
  # The metrics matter most while the keeper is not ready.
  publishNotReadyAddresses: true
  selector: { app: ovnha }
  ports: [{ name: metrics, port: 9476, targetPort: metrics }]
{{- if and .Values.state.claim (not (include "ovnha.usesHostPath" .)) }}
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
