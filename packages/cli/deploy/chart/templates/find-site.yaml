{{- include "ovnha.applyDefaults" . -}}
{{- if not .Values.siteConfigMap }}
# The addresses of receivers often contain a password.
apiVersion: v1
kind: Secret
metadata: { name: ovnha-settings, namespace: {{ quote .Release.Namespace }} }
data:
  keeper: {{ printf "keeper: %s\n" (toJson .Values.keeper) | b64enc }}
{{- end }}
