{{/* Templates that take a list expect the root context and the component, "worker" or "serve". */}}

{{- define "cpr.labels" -}}
{{- $root := first . -}}
app: {{ $root.Release.Name }}-{{ last . }}
app.kubernetes.io/name: {{ $root.Chart.Name }}
app.kubernetes.io/instance: {{ $root.Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* Takes the annotations as a third item. */}}
{{- define "cpr.metadata" -}}
name: {{ (first .).Release.Name }}-{{ index . 1 }}
labels:
  {{- include "cpr.labels" (initial .) | nindent 2 }}
{{- with last . }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "cpr.inventory" -}}
{{- with .Values.inventory }}{{ kindIs "string" . | ternary . (toYaml .) }}{{ end }}
{{- end }}

{{- define "cpr.pageUrl" -}}
{{- ((include "cpr.inventory" . | fromYaml).approvalPage).url | default "" | trimSuffix "/" }}
{{- end }}

{{- define "cpr.claim" -}}
{{- .Values.worker.persistence.existingClaim | default (print .Release.Name "-worker") }}
{{- end }}

{{- define "cpr.serviceAccount" -}}
{{- .Values.worker.serviceAccount.name | default (print .Release.Name "-worker") }}
{{- end }}

{{- define "cpr.temporalEnv" -}}
{{- $env := dict "ADDRESS" .address "NAMESPACE" .namespace "TLS_SERVER_NAME" .tls.serverName }}
{{- if or .apiKeySecret (values .tls | compact) }}
  {{- $_ := set $env "TLS" "true" }}
{{- end }}
{{- if .tls.caSecret }}
  {{- $_ := set $env "TLS_SERVER_CA_CERT_PATH" "/run/temporal/ca.crt" }}
{{- end }}
{{- if .tls.clientSecret }}
  {{- $_ := set $env "TLS_CLIENT_CERT_PATH" "/run/temporal/tls.crt" }}
  {{- $_ := set $env "TLS_CLIENT_KEY_PATH" "/run/temporal/tls.key" }}
{{- end }}
{{- range $name, $value := $env }}
{{- if $value }}
- { name: TEMPORAL_{{ $name }}, value: {{ quote $value }} }
{{- end }}
{{- end }}
{{- with .apiKeySecret }}
- name: TEMPORAL_API_KEY
  valueFrom:
    secretKeyRef: { name: {{ quote . }}, key: api-key }
{{- end }}
{{- end }}
