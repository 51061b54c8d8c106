{{- /* Checks that the keeper's pod can start on some node. */}}

{{- /* Not empty if one of "tolerations" matches "taint". */}}
{{- define "ovnha.tolerates" }}
  {{- range .tolerations }}
    {{- $keyMatches := or (not .key) (eq .key $.taint.key) }}
    {{- $effectMatches := or (not .effect) (eq .effect $.taint.effect) }}
    {{- $valueMatches := or (eq (.operator | default "") "Exists") (eq (.value | default "") ($.taint.value | default "")) }}
    {{- if and $keyMatches $effectMatches $valueMatches }}true{{ end }}
  {{- end }}
{{- end }}

{{- /* Not empty if "node" is known to lack "image". A kubelet reports only its 50 largest images. */}}
{{- define "ovnha.lacksImage" }}
  {{- $images := dig "status" "images" list .node }}
  {{- $isMissing := and $images (lt (len $images) 50) (not (contains "@" .image)) }}
  {{- $pattern := printf "(^|/)%s(:latest)?$" (trimPrefix "docker.io/" .image | regexQuoteMeta) }}
  {{- range $images }}
    {{- range .names }}{{ if regexMatch $pattern . }}{{ $isMissing = false }}{{ end }}{{ end }}
  {{- end }}
  {{- if $isMissing }}true{{ end }}
{{- end }}

{{- /* Why the pod cannot be scheduled on "node". Empty if it can. */}}
{{- define "ovnha.nodeProblem" }}
  {{- $problem := "" }}
  {{- $tolerations := (include "ovnha.tolerations" . | fromYaml).tolerations }}
  {{- range dig "spec" "taints" list .node }}
    {{- if and $.Release.IsInstall (eq .key "node.kubernetes.io/unreachable") }}
      {{- $problem = "is unreachable (start it, or choose another node)" }}
    {{- else if and (ne .effect "PreferNoSchedule") (not (include "ovnha.tolerates" (dict "tolerations" $tolerations "taint" .))) }}
      {{- $problem = printf "has the taint %s:%s (add it to tolerations)" .key .effect }}
    {{- end }}
  {{- end }}
  {{- range $key, $value := .Values.nodeSelector }}
    {{- if not (deepEqual (dig "metadata" "labels" $key nil $.node) $value) }}
      {{- $problem = printf "lacks the label %s=%s (check nodeSelector)" $key $value }}
    {{- end }}
  {{- end }}
  {{- $problem }}
{{- end }}

{{- /* Fails if no node can run the pod, or if a node that could be chosen lacks an image that is never pulled. */}}
{{- define "ovnha.checkNodes" }}
  {{- $name := include "ovnha.node" . }}
  {{- $found := lookup "v1" "Node" "" $name }}
  {{- if and $name (not $found) }}
    {{- fail (printf "hostPath.node: the cluster has no node %s; use a name from \"kubectl get nodes\"" $name) }}
  {{- end }}
  {{- $nodes := empty $name | ternary $found.items (list $found) }}
  {{- $neverPulls := eq (.Values.imagePullPolicy | default "") "Never" }}
  {{- $problems := list }}
  {{- range $nodes }}
    {{- $problem := include "ovnha.nodeProblem" (dict "Values" $.Values "Release" $.Release "node" .) }}
    {{- if $problem }}
      {{- $problems = append $problems (print .metadata.name " " $problem) }}
    {{- else if and $neverPulls (include "ovnha.lacksImage" (dict "node" . "image" (include "ovnha.image" $))) }}
      {{- fail (printf "the node %s does not report the image %s, and imagePullPolicy is Never; import the image there, and allow a minute for the kubelet to report it" .metadata.name (include "ovnha.image" $)) }}
    {{- end }}
  {{- end }}
  {{- if and $problems (eq (len $problems) (len $nodes)) }}
    {{- fail (printf "no node can run the keeper: %s" (chunk 5 $problems | first | join "; ")) }}
  {{- end }}
{{- end }}
