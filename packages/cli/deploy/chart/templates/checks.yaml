{{- /* This makes no object. It refuses what Kubernetes would accept, and what would then fail in a pod or protect nothing. */}}

{{- /* With a site file that is not valid, neither the keeper nor the exporter starts. */}}
{{- range $key, $url := pick .Values.keeper "webhook" "alertmanager" }}
{{- if not (regexMatch "(?i)^https?://[^/ ]" $url) }}
{{- fail (printf "keeper.%s must begin with http:// or https:// and a host" $key) }}
{{- end }}
{{- end }}
{{- range .Values.keeper.retired }}
{{- if not (regexMatch "(?i)^(unix:.+|[\\w.-]+|[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]*(%.+)?)$" .) }}
{{- fail (printf "keeper.retired has the invalid entry %q; use a plain host name or IP address, such as 10.0.0.3" .) }}
{{- end }}
{{- end }}

{{- /* Otherwise no backup would be removed, until the volume is full. */}}
{{- range splitList "," .Values.backups.keep }}
{{- if not (regexMatch "^((last|hourly|daily|weekly|monthly|yearly)=\\d+|(within|size)=\\d.*)$" (nospace .)) }}
{{- fail (printf "backups.keep has the invalid retention rule %q; use rules such as daily=7,weekly=4 (see \"ovnha backup rotate --help\")" .) }}
{{- end }}
{{- end }}

{{- if and (.Values.retention).sizeGiB .Values.backups.continuousKeepSize }}
{{- fail "retention.sizeGiB and backups.continuousKeepSize set the same limit; add --set backups.continuousKeepSize=" }}
{{- end }}
{{- if and .Values.retention .Values.siteConfigMap }}
{{- fail "retention has no effect with siteConfigMap; move it to your site file" }}
{{- end }}

{{- /* Without a connection, as in "helm template", there is no list, not even an empty one. */}}
{{- if lookup "apps/v1" "Deployment" .Release.Namespace "" }}
{{- $central := lookup "apps/v1" "Deployment" .Release.Namespace "ovn-central" }}
{{- if and (not $central) .Release.IsInstall .Values.backups.atInstall (not .Values.siteConfigMap) }}
{{- fail (printf "the namespace %s has no Deployment ovn-central; set --namespace to the namespace where Kube-OVN is installed" .Release.Namespace) }}
{{- end }}
{{- /* A budget that is too large lets no member go, and one that is too small lets them go while the gate is shut. */}}
{{- $members := dig "spec" "replicas" 0 $central | int }}
{{- if and .Values.gate.enabled $members (ne $members (int .Values.gate.members)) }}
{{- fail (printf "gate.members must equal the ovn-central replica count; add --set gate.members=%d" $members) }}
{{- end }}
{{- end }}

{{- if (.Values.hostPath).anyNode }}
{{- if not .Values.offsite }}
{{- fail "hostPath.anyNode needs an off-site copy, because the backups stay behind when the pod moves; add --set offsite=s3://BUCKET/PREFIX" }}
{{- else if .Values.backups.existingClaim }}
{{- fail "hostPath.anyNode stores the backups on the node, and cannot use a claim; add --set backups.existingClaim=" }}
{{- end }}
{{- end }}
{{- if include "ovnha.usesHostPath" . }}
{{- include "ovnha.checkHostPath" . }}
{{- else if (.Values.hostPath).path }}
{{- fail "hostPath.path is set without a node; add --set hostPath.node=NODE, or --set hostPath.anyNode=true" }}
{{- end }}

{{- if include "ovnha.runsPreflight" . }}
{{- include "ovnha.checkNodes" . }}
{{- /* NOTES.txt prints the warnings that this returns. */}}
{{- $_ := include "ovnha.checkStorage" . }}
{{- if .Values.offsite }}{{ include "ovnha.checkOffsite" . }}{{ end }}
{{- with .Values.siteConfigMap }}
{{- $siteText := lookup "v1" "ConfigMap" $.Release.Namespace . | dig "data" "site.yaml" "" }}
{{- if not $siteText }}
{{- fail (printf "siteConfigMap: the namespace %s has no ConfigMap %s with the key site.yaml; create it first" $.Release.Namespace .) }}
{{- end }}
{{- $inSite := get (fromYaml $siteText) "offsite" }}
{{- $inValues := $.Values.offsite | default "" }}
{{- if ne $inSite $inValues }}
{{- fail (printf "offsite is %q in the ConfigMap %s, but %q in the chart's values; set both to the same address" $inSite . $inValues) }}
{{- end }}
{{- end }}
{{- end }}
