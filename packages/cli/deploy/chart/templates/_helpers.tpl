{{- /* "helm upgrade --reuse-values" ignores the new values.yaml, so every value added since 0.2.0 needs a default in the templates. */}}

{{- define "ovnha.image" -}}
{{ required "image is not set; build an image from deploy/Dockerfile, and add --set image=REGISTRY/ovnha:TAG" (.Values.image | default .Chart.Annotations.defaultImage) }}
{{- end }}

{{- /* Not empty if the published image's kubectl is more than one minor version from the API server. */}}
{{- define "ovnha.kubectlSkew" -}}
{{- $shipped := .Chart.Annotations.defaultKubectl }}
{{- if and $shipped (not .Values.image) }}
  {{- $server := semver .Capabilities.KubeVersion.Version }}
  {{- $skew := sub $server.Minor (semver $shipped).Minor }}
  {{- if or (gt $skew 1) (lt $skew -1) -}}
The published image has kubectl {{ $shipped }}, which does not support Kubernetes 1.{{ $server.Minor }}. Build an image with --build-arg KUBECTL_VERSION=v1.{{ $server.Minor }}.{{ $server.Patch }}, and add --set image=REGISTRY/ovnha:TAG.
  {{- end }}
{{- end }}
{{- end }}

{{- /* Not empty if the keeper may restore the continuous backup. */}}
{{- define "ovnha.restores" -}}
{{ if or (has "heal" .Values.keeper.may) (has "restore" .Values.keeper.may) }}true{{ end }}
{{- end }}

{{- /* Not empty if the keeper carries out steps of "ovnha recover" that stop the controllers. */}}
{{- define "ovnha.recovers" -}}
{{ if or (has "contain" .Values.keeper.may) (has "rebuild" .Values.keeper.may) (include "ovnha.restores" .) }}true{{ end }}
{{- end }}

{{- /* Not empty if the keeper stops pods or reaches files. */}}
{{- define "ovnha.repairs" -}}
{{ if or (has "start" .Values.keeper.may) (has "rejoin" .Values.keeper.may) (include "ovnha.recovers" .) }}true{{ end }}
{{- end }}

{{- define "ovnha.workloads" -}}
- apiGroups: [apps]
  resources: [deployments, statefulsets, daemonsets]
  resourceNames: [ovn-central, kube-ovn-controller, kube-ovn-monitor, kube-ovn-cni, kube-ovn-pinger, ovs-ovn, ovs-ovn-dpdk, ovn-ic-controller]
  verbs: [get]
{{- end }}

{{- /* The fields that the pods have in common. */}}
{{- define "ovnha.pod" -}}
# It must start and work while the network of the pods is down.
hostNetwork: true
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
securityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  # Otherwise each mount lets the group write to every file.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
{{- end }}

{{- /* Those of the keeper, and of the backups, which run on its node. */}}
{{- define "ovnha.tolerations" -}}
tolerations:
  - { operator: Exists, effect: NoSchedule, key: node-role.kubernetes.io/control-plane }
  - { operator: Exists, effect: NoSchedule, key: node-role.kubernetes.io/master }
  # Nodes get these taints while OVN is down. By default, the first one would evict the pod after five minutes.
  - { operator: Exists, key: node.kubernetes.io/not-ready }
  - { operator: Exists, key: node.kubernetes.io/network-unavailable }
  {{- if include "ovnha.node" . }}
  # The pod cannot move to another node, so it stays through a power cut and restarts after a drain.
  - { operator: Exists, key: node.kubernetes.io/unreachable }
  - { operator: Exists, key: node.kubernetes.io/unschedulable }
  {{- end }}
  {{- range .Values.tolerations }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{- /* With the tag "latest", the default pull policy would need the registry after each reboot. */}}
{{- define "ovnha.imageAndResources" -}}
{{- $defaults := dict "requests" (.requests | default (dict "cpu" "100m" "memory" "256Mi")) "limits" (dict "memory" "1Gi") -}}
image: {{ include "ovnha.image" . | quote }}
imagePullPolicy: {{ .Values.imagePullPolicy | default "IfNotPresent" }}
resources:
  {{- mergeOverwrite $defaults (.Values.resources | default dict) | toYaml | nindent 2 }}
{{- end }}

{{- /* The fields that the containers have in common. A caller can add environment variables as "env", and those of the bucket with "usesBucket". */}}
{{- define "ovnha.container" -}}
{{ include "ovnha.imageAndResources" . }}
{{- $bucket := list }}
{{- if and .usesBucket .Values.offsite }}{{ $bucket = include "ovnha.offsiteEnv" . | fromYamlArray }}{{ end }}
{{- with concat (.env | default list) $bucket (.Values.extraEnv | default list) }}
env:
  {{- toYaml . | nindent 2 }}
{{- end }}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: { drop: [ALL] }
{{- end }}

{{- /* The fields of a container that takes backups in the keeper's pod. */}}
{{- define "ovnha.backupContainer" -}}
{{- $env := list (dict "name" "OVNHA_NO_TUNNEL" "value" "1") -}}
{{ include "ovnha.container" (dict "Values" .Values "Chart" .Chart "requests" .requests "env" $env "usesBucket" true) }}
volumeMounts:
  - { name: site, mountPath: /etc/ovnha, readOnly: true }
  - { name: tls, mountPath: /var/run/tls, readOnly: true }
  - { name: backups, mountPath: /var/backups/ovn }
  - { name: scratch, mountPath: /tmp }
  {{- if .Values.offsite }}
  {{- include "ovnha.offsiteMount" . | nindent 2 }}
  {{- end }}
{{- end }}

{{- define "ovnha.siteVolume" -}}
{{ if .Values.siteConfigMap -}}
- { name: site, configMap: { name: {{ quote .Values.siteConfigMap }} } }
{{- else -}}
- { name: site, emptyDir: { sizeLimit: 1Mi } }
{{- end }}
{{- end }}

{{- /* The environment of the one container in a pod that keeps the generated site file's members up to date. */}}
{{- define "ovnha.followEnv" -}}
{{ if not .Values.siteConfigMap }}[{ name: OVNHA_GENERATED_SITE, value: /etc/ovnha/site.yaml }]{{ else }}[]{{ end }}
{{- end }}

{{- /* The init container that writes the site file. Its last field is the list of mounts, so that a pod can add one. */}}
{{- define "ovnha.findSite" -}}
- name: find-site
  {{- $settings := dict }}
  {{- range $key, $value := pick .Values "offsite" "retention" }}
  {{- if $value }}{{ $_ := set $settings $key $value }}{{ end }}
  {{- end }}
  {{- $env := list }}
  {{- with $settings }}{{ $env = list (dict "name" "BACKUP_SETTINGS" "value" (toYaml .)) }}{{ end }}
  {{- include "ovnha.container" (dict "Values" .Values "Chart" .Chart "env" $env) | nindent 2 }}
  command: [sh, -c, {{ .Files.Get "find-site.sh" | toJson }}, find-site, {{ quote .Release.Namespace }}, /etc/ovnha]
  volumeMounts:
    - { name: site, mountPath: /etc/ovnha }
    - { name: scratch, mountPath: /tmp }
{{- end }}

{{- /* The spec of a Job that takes a backup. With "isFirst", it also fails if the upload fails or a volume is in RAM. */}}
{{- define "ovnha.backupJob" -}}
{{- $requiresDisk := and .isFirst (not .Values.acceptInRam) -}}
backoffLimit: 2
# After exit code 1, the backup exists. A retry would store and upload another one, which could displace an older one.
podFailurePolicy:
  rules:
    - { action: FailJob, onExitCodes: { containerName: take, operator: In, values: [1] } }
    {{- if and .Values.offsite (not .isFirst) }}
    - { action: FailJob, onExitCodes: { containerName: rotate, operator: In, values: [1] } }
    {{- end }}
activeDeadlineSeconds: 3600
template:
  spec:
    restartPolicy: Never
    automountServiceAccountToken: false
    {{- if not .Values.siteConfigMap }}
    serviceAccountName: ovnha
    {{- end }}
    {{- include "ovnha.pod" . | nindent 4 }}
    {{- include "ovnha.tolerations" . | nindent 4 }}
    affinity:
      {{- if include "ovnha.node" . }}
      {{- include "ovnha.nodeAffinity" . | nindent 6 }}
      {{- else }}
      # The backup volume is on the node where the keeper runs now.
      podAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels: { app: ovnha }
      {{- end }}
    # Rotation begins only after a new backup has passed verification.
    {{- if or (not .isFirst) (include "ovnha.backupDirectory" .) (not .Values.siteConfigMap) }}
    initContainers:
    {{- end }}
      {{- if include "ovnha.backupDirectory" . }}
      {{- include "ovnha.setOwner" (dict "Values" .Values "Chart" .Chart "volumes" (list "backups")) | nindent 6 }}
      {{- end }}
      {{- if not .Values.siteConfigMap }}
      {{- include "ovnha.findSite" . | nindent 6 }}
          - { name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
      {{- end }}
    {{- if .isFirst }}
    # Helm prints the logs of a failed hook, but not those of its init containers.
    containers:
      - name: take
        command: [sh, -ec, 'ovnha backup take --gzip; exec ovnha backup rotate --keep "$1" --yes', take, {{ quote .Values.backups.keep }}]
    {{- else }}
      - name: take
        {{- /* Only a custom site file can list interconnection databases. */}}
        args: [backup, take, --gzip{{ if .Values.siteConfigMap }}, --accept, ic-failed{{ end }}{{ if .Values.offsite }}, --accept, not-uploaded{{ end }}{{ if (.Values.hostPath).anyNode }}, --adopt{{ end }}]
    {{- end }}
        # This container has no service account token, so it must not fall back to kubectl exec.
        {{- $env := list (dict "name" "OVNHA_NO_TUNNEL" "value" "1") }}
        {{- if $requiresDisk }}
        {{- $env = append $env (dict "name" "OVNHA_REQUIRE_DISK" "value" "/var/backups/ovn:/volumes/state") }}
        {{- end }}
        {{- include "ovnha.container" (dict "Values" .Values "Chart" .Chart "env" $env "usesBucket" true) | nindent 8 }}
        volumeMounts: &mounts
          - { name: site, mountPath: /etc/ovnha, readOnly: true }
          - { name: tls, mountPath: /var/run/tls, readOnly: true }
          - { name: backups, mountPath: /var/backups/ovn }
          - { name: scratch, mountPath: /tmp }
          {{- if .Values.offsite }}
          {{- include "ovnha.offsiteMount" . | nindent 10 }}
          {{- end }}
          {{- if $requiresDisk }}
          - { name: state, mountPath: /volumes/state, readOnly: true }
          {{- end }}
    {{- if not .isFirst }}
    containers:
      - name: rotate
        args: [backup, rotate, --keep, {{ quote .Values.backups.keep }}, --yes]
        {{- include "ovnha.container" (dict "Values" .Values "Chart" .Chart "usesBucket" true) | nindent 8 }}
        volumeMounts: *mounts
    {{- end }}
    volumes:
      {{- include "ovnha.siteVolume" . | nindent 6 }}
      - { name: tls, secret: { secretName: kube-ovn-tls, optional: true, defaultMode: 288 } }
      {{- include "ovnha.backupVolume" . | nindent 6 }}
      - { name: scratch, emptyDir: { sizeLimit: 4Gi } }
      {{- if .Values.offsite }}
      {{- include "ovnha.offsiteVolume" . | nindent 6 }}
      {{- end }}
      {{- if $requiresDisk }}
      {{- include "ovnha.stateVolume" . | nindent 6 }}
      {{- end }}
      {{- if not .Values.siteConfigMap }}
      # Only the container that finds the site has the token.
      - name: token
        projected:
          sources:
            - serviceAccountToken: { path: token }
            - configMap: { name: kube-root-ca.crt }
      {{- end }}
{{- end }}

{{- /*
Not empty if the cluster's prerequisites are checked. "helm template" has no connection, and a parent chart may create the
prerequisites in the same release. Without ovn-central, checks.yaml reports the wrong namespace instead.
*/}}
{{- define "ovnha.runsPreflight" -}}
{{- if not (or .Values.skipPreflight (contains "/charts/" .Template.BasePath)) }}
{{- if lookup "apps/v1" "Deployment" .Release.Namespace "ovn-central" }}true{{ end }}
{{- end }}
{{- end }}
