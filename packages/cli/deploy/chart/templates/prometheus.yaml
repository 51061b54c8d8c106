{{- if .Values.prometheus.serviceMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: { name: ovnha, namespace: {{ quote .Release.Namespace }}, labels: {{ toJson .Values.prometheus.labels }} }
spec:
  selector:
    matchLabels: { app: ovnha }
  endpoints: [{ port: metrics, interval: 10s }]
{{- end }}
{{- if .Values.prometheus.rules }}
{{- $groups := (fromYaml .Values.prometheus.rules).groups | required "prometheus.rules must be the contents of a Prometheus rule file; use --set-file prometheus.rules=FILE" }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: { name: ovnha, namespace: {{ quote .Release.Namespace }}, labels: {{ toJson .Values.prometheus.labels }} }
spec:
  groups:
    {{- range $groups }}
    - {{ toJson . }}
    {{- end }}
    {{- if .Values.prometheus.serviceMonitor }}
    # A pod that waits for a node is no target of Prometheus, so the rule for a target that is down says nothing.
    - name: ovnha-pod
      rules:
        - alert: OvnExporterDown
          expr: absent(up{job="ovnha", namespace="{{ .Release.Namespace }}"})
          for: 2m
          labels: { severity: warning, command: "kubectl describe pods --namespace {{ .Release.Namespace }} --selector app=ovnha" }
          annotations:
            summary: The ovnha pod (Prometheus exporter and automatic recovery) is not running
            description: No other ovnha alert can fire, and no backups are being taken. Find the cause with "kubectl describe pods --namespace {{ .Release.Namespace }} --selector app=ovnha".
    {{- end }}
{{- end }}
