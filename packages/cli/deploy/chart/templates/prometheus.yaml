{{- if .Values.prometheus.serviceMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: { name: ovnha, namespace: {{ .Release.Namespace }}, labels: {{ toJson .Values.prometheus.labels }} }
spec:
  selector:
    matchLabels: { app: ovnha }
  endpoints: [{ port: metrics, interval: 10s }]
{{- end }}
{{- if .Values.prometheus.rules }}
{{- $groups := (fromYaml .Values.prometheus.rules).groups }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: { name: ovnha, namespace: {{ .Release.Namespace }}, labels: {{ toJson .Values.prometheus.labels }} }
spec:
  groups: {{ required "prometheus.rules must be the text of a rule file; give it with --set-file" $groups | toJson }}
{{- end }}
