{{- /* Finds admission webhooks that would block a repair. Their backends usually need the pod network, so they fail with OVN. */}}

{{- /* Not empty if the label selector "selector" matches "labels". */}}
{{- define "ovnha.selects" }}
  {{- $expressions := (.selector).matchExpressions | default list }}
  {{- range $key, $value := (.selector).matchLabels }}
    {{- $expressions = append $expressions (dict "key" $key "operator" "In" "values" (list $value)) }}
  {{- end }}
  {{- $matches := true }}
  {{- range $expressions }}
    {{- $exists := hasKey $.labels .key }}
    {{- $isIn := and $exists (has (get $.labels .key) (.values | default list)) }}
    {{- $results := dict "In" $isIn "NotIn" (not $isIn) "Exists" $exists "DoesNotExist" (not $exists) }}
    {{- $matches = and $matches (get $results .operator) }}
  {{- end }}
  {{- if $matches }}true{{ end }}
{{- end }}

{{- /* Not empty if a webhook's rules and object selector match a request that a repair sends. */}}
{{- define "ovnha.interceptsRepair" }}
  {{- $isSelected := false }}
  {{- range list "ovnha" "ovnha-files" "ovnha-hold" "ovnha-freeze" "ovnha-backup-reader" "ovn-central" }}
    {{- $isSelected = or $isSelected (include "ovnha.selects" (dict "selector" $.objectSelector "labels" (dict "app" .))) }}
  {{- end }}
  {{- $requests := list
    (dict "group" "" "operation" "CREATE" "resources" (list "pods" "pods/*" "*" "*/*"))
    (dict "group" "" "operation" "DELETE" "resources" (list "pods" "pods/*" "*" "*/*"))
    (dict "group" "" "operation" "CONNECT" "resources" (list "pods/exec" "pods/*" "*/exec" "*/*"))
    (dict "group" "batch" "operation" "CREATE" "resources" (list "jobs" "jobs/*" "*" "*/*")) }}
  {{- range $rule := .rules }}
    {{- range $requests }}
      {{- $groupMatches := or (has "*" $rule.apiGroups) (has .group $rule.apiGroups) }}
      {{- $operationMatches := or (has "*" $rule.operations) (has .operation $rule.operations) }}
      {{- if and $isSelected $groupMatches $operationMatches (ne $rule.scope "Cluster") }}
        {{- range .resources }}{{ if has . $rule.resources }}true{{ end }}{{ end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* Returns one line of warning for each matching webhook that fails closed. Its matchConditions cannot be evaluated here. */}}
{{- define "ovnha.webhookWarnings" }}
  {{- $labels := lookup "v1" "Namespace" "" .Release.Namespace | dig "metadata" "labels" dict }}
  {{- range $kind := list "MutatingWebhookConfiguration" "ValidatingWebhookConfiguration" }}
    {{- range $configuration := (lookup "admissionregistration.k8s.io/v1" $kind "" "").items }}
      {{- range .webhooks }}
        {{- $isInNamespace := include "ovnha.selects" (dict "selector" .namespaceSelector "labels" $labels) }}
        {{- if and (eq .failurePolicy "Fail") $isInNamespace (include "ovnha.interceptsRepair" .) }}
          {{- printf "The admission webhook %s (%s %s) has failurePolicy Fail and " .name $kind $configuration.metadata.name }}
          {{- printf "%s the pods that a repair uses. " (empty .matchConditions | ternary "matches" "may match") }}
          {{- printf "If its backend needs the pod network, it blocks recovery from an OVN outage. Exclude %s in its namespaceSelector.\n" $.Release.Namespace }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
