{{- /* The proxy and the private CA of the keeper's alerts. They come from the optional Secret ovnha-alerts. */}}

{{- define "ovnha.alertEnv" -}}
- { name: OVNHA_ALERT_CA_BUNDLE, value: /var/run/alerts/ca.crt }
{{- /* With the prefix, only the alerts use the proxy, and kubectl does not. */}}
{{- range list "HTTPS_PROXY" "HTTP_PROXY" "NO_PROXY" }}
- { name: OVNHA_ALERT_{{ . }}, valueFrom: { secretKeyRef: { name: ovnha-alerts, key: {{ . }}, optional: true } } }
{{- end }}
{{- end }}

{{- define "ovnha.alertVolume" -}}
- { name: alerts, secret: { secretName: ovnha-alerts, optional: true, items: [{ key: ca.crt, path: ca.crt }] } }
{{- end }}
