{{- /*
The off-site copy. Its Secret is optional in every pod, because a deleted Secret must stop neither the keeper nor the local backups.
The pods use the host network, and with it the node's DNS, so they reach the bucket while OVN is down.
*/}}

{{- define "ovnha.offsiteEnv" -}}
{{- $keys := list "ACCESS_KEY_ID" "SECRET_ACCESS_KEY" "SESSION_TOKEN" }}
{{- $connection := list "REGION" "DEFAULT_REGION" "ENDPOINT_URL" "ENDPOINT_URL_S3" "CA_BUNDLE" }}
{{- range concat $keys $connection }}
- { name: AWS_{{ . }}, valueFrom: { secretKeyRef: { name: ovnha-offsite, key: AWS_{{ . }}, optional: true } } }
{{- end }}
- { name: OVNHA_S3_ADDRESSING_STYLE, valueFrom: { secretKeyRef: { name: ovnha-offsite, key: OVNHA_S3_ADDRESSING_STYLE, optional: true } } }
{{- /* With the prefix, only the bucket uses the proxy, and kubectl does not. */}}
{{- range list "HTTPS_PROXY" "HTTP_PROXY" "NO_PROXY" "https_proxy" "http_proxy" "no_proxy" }}
- { name: OVNHA_S3_{{ . }}, valueFrom: { secretKeyRef: { name: ovnha-offsite, key: {{ . }}, optional: true } } }
{{- end }}
{{- end }}

{{- /* The certificate of a private CA, for AWS_CA_BUNDLE. */}}
{{- define "ovnha.offsiteVolume" -}}
- { name: offsite, secret: { secretName: ovnha-offsite, optional: true, items: [{ key: ca.crt, path: ca.crt }] } }
{{- end }}

{{- define "ovnha.offsiteMount" -}}
- { name: offsite, mountPath: /var/run/offsite, readOnly: true }
{{- end }}

{{- /* Fails if the keys are missing, or if the endpoint would go down with the pod network. */}}
{{- define "ovnha.checkOffsite" }}
  {{- $data := lookup "v1" "Secret" .Release.Namespace "ovnha-offsite" | dig "data" dict }}
  {{- range list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
    {{- if not (get $data .) }}
      {{- fail (printf "offsite: the namespace %s has no Secret ovnha-offsite with the key %s; create it with \"kubectl create secret generic ovnha-offsite --namespace %s --from-env-file FILE\"" $.Release.Namespace . $.Release.Namespace) }}
    {{- end }}
  {{- end }}
  {{- $endpoint := or $data.AWS_ENDPOINT_URL_S3 $data.AWS_ENDPOINT_URL "" | b64dec | trim | trimAll "'\"" }}
  {{- if regexMatch "(?i)\\.(svc|cluster\\.local)\\.?(:\\d+)?(/|$)" $endpoint }}
    {{- fail "offsite: the endpoint in the Secret ovnha-offsite is a Service of this cluster, which is unreachable while OVN is down; use a store outside the cluster" }}
  {{- end }}
{{- end }}
