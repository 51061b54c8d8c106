{{- /*
Fills in keeper.may and diskGuard.enabled if they are not set. Both grant permissions, so their defaults depend on the release that
is installed, and cannot be in values.yaml. A template includes this before it reads either value.
*/}}
{{- define "ovnha.applyDefaults" -}}
{{- if kindIs "invalid" .Values.keeper.may }}
{{- $_ := set .Values.keeper "may" (include "ovnha.defaultActions" . | fromYamlArray) }}
{{- end }}
{{- if kindIs "invalid" (.Values.diskGuard).enabled }}
{{- $obstacle := include "ovnha.guardObstacle" . | trim }}
{{- $_ := set .Values "diskGuard" (dict "enabled" (not $obstacle) "obstacle" $obstacle) }}
{{- end }}
{{- end }}

{{- /* Not empty for a first installation. Without a connection, as with Argo CD, Helm sets IsInstall for an upgrade too. */}}
{{- define "ovnha.isNew" -}}
{{- if and .Release.IsInstall (lookup "apps/v1" "Deployment" .Release.Namespace "") }}true{{ end }}
{{- end }}

{{- /*
An upgrade keeps "heal", but never adds it. With siteConfigMap, only the operator knows which permissions that file needs. If it is
unknown whether this is an upgrade, the operator must choose, unless other values already depart from the standard installation.
*/}}
{{- define "ovnha.defaultActions" -}}
{{- if .Values.siteConfigMap }}[]
{{- else if include "ovnha.isNew" . }}[heal]
{{- else if and .Release.IsInstall .Values.backups.continuous (kindIs "invalid" (.Values.diskGuard).enabled) }}
{{- fail "Helm cannot see the cluster, so set keeper.may to [heal] for automatic repairs, which amount to root on every node, or to [] for proposals only" }}
{{- else if lookup "v1" "ServiceAccount" .Release.Namespace "ovnha" | dig "metadata" "annotations" "ovnha.io/heal" "" }}[heal]
{{- else }}[]
{{- end }}
{{- end }}

{{- /* Says why there is no disk guard by default. Without a restore, a guard would only keep a wiped site down. */}}
{{- define "ovnha.guardObstacle" -}}
{{- $isAgreed := or (include "ovnha.isNew" .) (has "heal" .Values.keeper.may) }}
{{- if .Values.siteConfigMap }}
the chart cannot tell whether your site file allows a restore
{{- else if not (include "ovnha.restores" .) }}
keeper.may does not allow a restore
{{- else if not .Values.backups.continuous }}
a restore needs backups.continuous
{{- else if not (or $isAgreed (lookup "v1" "ConfigMap" .Release.Namespace "ovnha-disk-guard")) }}
an upgrade adds it only if you set diskGuard.enabled
{{- else }}
{{- with lookup "apps/v1" "Deployment" .Release.Namespace "ovn-central" }}{{ include "ovnha.centralObstacle" . }}{{ end }}
{{- end }}
{{- end }}

{{- /* Says why the keeper could not restore this Deployment ovn-central. */}}
{{- define "ovnha.centralObstacle" -}}
{{- $env := dict }}
{{- range .spec.template.spec.containers }}
{{- range .env }}{{ $_ := set $env .name .value }}{{ end }}
{{- end }}
{{- if eq (toString $env.DYNAMIC_PEERS) "true" }}
Kube-OVN manages its own membership (DYNAMIC_PEERS), so the keeper makes no repairs
{{- else if not $env.NODE_IPS }}
ovn-central does not list its members in NODE_IPS
{{- end }}
{{- end }}
