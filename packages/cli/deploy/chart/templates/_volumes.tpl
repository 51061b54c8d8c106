{{- /* Where the backups and the keeper's state are stored. */}}

{{- /* Not empty if the chart uses a node's disk instead of claims. */}}
{{- define "ovnha.usesHostPath" -}}
{{ if or (.Values.hostPath).node (.Values.hostPath).anyNode }}true{{ end }}
{{- end }}

{{- /* The node to which the pod is tied. Empty if the chart uses claims, or any node. */}}
{{- define "ovnha.node" -}}
{{ if not (.Values.hostPath).anyNode }}{{ (.Values.hostPath).node | default "" }}{{ end }}
{{- end }}

{{- /* The default is outside /var/lib, where a cleanup script's pattern such as ovn* would match it. */}}
{{- define "ovnha.hostPath" -}}
{{ (.Values.hostPath).path | default "/var/backups/ovnha" | clean }}
{{- end }}

{{- /* The backup directory on the node. Empty if the backups are on a claim. */}}
{{- define "ovnha.backupDirectory" -}}
{{ if and (include "ovnha.usesHostPath" .) (not .Values.backups.existingClaim) }}{{ include "ovnha.hostPath" . }}/ovn-backups{{ end }}
{{- end }}

{{- define "ovnha.backupClaim" -}}
{{ .Values.backups.existingClaim | default "ovn-backups" }}
{{- end }}

{{- /* "ovnha recover" and "ovnha restore" look for the volumes "backups" and "state" of the Deployment by name. */}}
{{- define "ovnha.backupVolume" -}}
{{ if include "ovnha.backupDirectory" . -}}
- { name: backups, hostPath: { path: {{ include "ovnha.backupDirectory" . | quote }}, type: DirectoryOrCreate } }
{{- else -}}
- { name: backups, persistentVolumeClaim: { claimName: {{ include "ovnha.backupClaim" . | quote }} } }
{{- end }}
{{- end }}

{{- /*
With anyNode, the state ends with the pod. On returning to a node, a keeper would otherwise take an old cluster and its old backup
for the current ones. An emptyDir survives a reboot.
*/}}
{{- define "ovnha.stateVolume" -}}
{{ if include "ovnha.node" . -}}
- { name: state, hostPath: { path: "{{ include "ovnha.hostPath" . }}/ovnha-state", type: DirectoryOrCreate } }
{{- else if and .Values.state.claim (not (include "ovnha.usesHostPath" .)) -}}
- { name: state, persistentVolumeClaim: { claimName: ovnha-state } }
{{- else -}}
- { name: state, emptyDir: { sizeLimit: {{ .Values.state.size }} } }
{{- end }}
{{- end }}

{{- /* Selects the node by its name, which can differ from its hostname label. */}}
{{- define "ovnha.nodeAffinity" -}}
nodeAffinity:
  requiredDuringSchedulingIgnoredDuringExecution:
    nodeSelectorTerms:
      - matchFields: [{ key: metadata.name, operator: In, values: [{{ include "ovnha.node" . | quote }}] }]
{{- end }}

{{- /* An entry of preferredDuringSchedulingIgnoredDuringExecution. */}}
{{- define "ovnha.preferNode" -}}
- weight: 100
  preference:
    matchFields: [{ key: metadata.name, operator: In, values: [{{ quote . }}] }]
{{- end }}

{{- /* An init container that gives "volumes" to the pod's user. The kubelet creates a hostPath as root, and ignores fsGroup for it. */}}
{{- define "ovnha.setOwner" -}}
- name: set-owner
  command: [sh, -ec, "chown 1000:1000 /volumes/*; chmod 700 /volumes/*"]
  {{- include "ovnha.imageAndResources" . | nindent 2 }}
  securityContext:
    runAsNonRoot: false
    runAsUser: 0
    readOnlyRootFilesystem: true
    allowPrivilegeEscalation: false
    capabilities: { drop: [ALL], add: [CHOWN, FOWNER] }
  volumeMounts:
    {{- range .volumes }}
    - { name: {{ . }}, mountPath: /volumes/{{ . }} }
    {{- end }}
{{- end }}
