{{- if not .Values.existingConfigMap -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "cpr.metadata" (list . "config" dict) | nindent 2 }}
data:
  {{- range $name, $text := merge (dict "clusters.yaml" (include "cpr.inventory" .)) .Values.files }}
  {{ quote $name }}: {{ quote $text }}
  {{- end }}
{{- end }}
