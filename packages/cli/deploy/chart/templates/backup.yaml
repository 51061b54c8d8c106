{{- if not (or .Values.backups.existingClaim (include "ovnha.usesHostPath" .)) }}
# Choose a storage class whose volumes work without the network of the pods.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: ovn-backups
  namespace: {{ quote .Release.Namespace }}
  annotations: { helm.sh/resource-policy: keep }
spec:
  {{- with .Values.backups.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: {{ .Values.backups.size }} }
---
{{- end }}
# A backup of both databases every night. It uses the client ports.
apiVersion: batch/v1
kind: CronJob
metadata: { name: ovnha-backup, namespace: {{ quote .Release.Namespace }} }
spec:
  schedule: {{ quote .Values.backups.schedule }}
  # Two at a time would only compete for the disk.
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: 3
  failedJobsHistoryLimit: 7
  jobTemplate:
    spec:
      {{- include "ovnha.backupJob" . | nindent 6 }}
{{- if .Values.backups.atInstall }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: ovnha-first-backup
  namespace: {{ quote .Release.Namespace }}
  annotations:
    helm.sh/hook: post-install
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  # Helm leaves a Job that has failed, so that its log can be read.
  ttlSecondsAfterFinished: 86400
  {{- include "ovnha.backupJob" (dict "Values" .Values "Chart" .Chart "Files" .Files "Release" .Release "isFirst" true) | nindent 2 }}
{{- end }}
