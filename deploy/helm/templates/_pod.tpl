{{/* What both pods share. Each template takes a list of the root context and the component. */}}

{{- define "cpr.podMetadata" -}}
{{- $values := (first .).Values }}
{{- $own := get $values (last .) }}
{{- $annotations := dict }}
{{- if $values.inventory }}
  {{- $_ := set $annotations "checksum/config" (list $values.inventory $values.files | toJson | sha256sum) }}
{{- end -}}
labels:
  {{- merge (include "cpr.labels" . | fromYaml) $own.podLabels | toYaml | nindent 2 }}
{{- with merge $annotations $own.podAnnotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "cpr.podSettings" -}}
{{- $root := first . }}
{{- $own := get $root.Values (last .) }}
{{- $context := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- if eq (last .) "worker" }}
  {{- /* Otherwise each start would make the tokens and snapshots accessible to the group. */}}
  {{- $_ := set $context "fsGroupChangePolicy" "OnRootMismatch" }}
  {{- /* OpenShift assigns a group, and rejects others. */}}
  {{- if not ($root.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
    {{- $_ := set $context "fsGroup" 65532 }}
  {{- end }}
{{- end -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  {{- mergeOverwrite $context $own.podSecurityContext | toYaml | nindent 2 }}
{{- with $root.Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- range $key, $value := pick $own "nodeSelector" "tolerations" "affinity" "priorityClassName" }}
{{- if $value }}
{{ dict $key $value | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{- define "cpr.container" -}}
{{- $root := first . }}
{{- with $root.Values.image -}}
image: {{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $root.Chart.AppVersion }}{{ end }}
imagePullPolicy: {{ .pullPolicy }}
{{- end }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
resources:
  {{- toYaml (get $root.Values (last .)).resources | nindent 2 }}
{{- end }}

{{/* Ends with volumeMounts, which the caller continues. */}}
{{- define "cpr.mainContainer" -}}
{{- $values := (first .).Values }}
{{- $own := get $values (last .) }}
{{- $port := eq (last .) "worker" | ternary "port: metrics" "port: https, scheme: HTTPS" }}
{{- include "cpr.container" . }}
{{- $env := concat (include "cpr.temporalEnv" $values.temporal | fromYamlArray) ($own.env | default list) }}
{{- /* The worker's record of approvals must outlive the pod. */}}
{{- if and (eq (last .) "worker") (not (contains `"name":"XDG_STATE_HOME"` (toJson $env))) }}
{{- $env = append $env (dict "name" "XDG_STATE_HOME" "value" "/var/lib/cpr/.state") }}
{{- end }}
{{- with $env }}
env:
  {{- toYaml . | nindent 2 }}
{{- end }}
# Only readiness depends on Temporal, because a restart cannot fix its outage.
startupProbe:
  httpGet: { path: /livez, {{ $port }} }
  periodSeconds: 3
  timeoutSeconds: 3
  failureThreshold: 100
readinessProbe:
  httpGet: { path: /healthz, {{ $port }} }
  timeoutSeconds: 5
livenessProbe:
  httpGet: { path: /livez, {{ $port }} }
  timeoutSeconds: 10
  failureThreshold: 12
volumeMounts:
  - { name: tmp, mountPath: /tmp }
  {{- if or $values.temporal.tls.caSecret $values.temporal.tls.clientSecret }}
  - { name: temporal, mountPath: /run/temporal, readOnly: true }
  {{- end }}
  {{- with $own.volumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{- define "cpr.volumes" -}}
{{- $root := first . }}
{{- $own := get $root.Values (last .) }}
{{- $tls := $root.Values.temporal.tls -}}
- name: config
  projected:
    sources:
      - configMap: { name: {{ $root.Values.existingConfigMap | default (print $root.Release.Name "-config") | quote }} }
      {{- range $own.secrets }}
      - secret: { name: {{ quote . }} }
      {{- end }}
- name: tmp
  emptyDir: { sizeLimit: 256Mi }
{{- if or $tls.caSecret $tls.clientSecret }}
- name: temporal
  projected:
    sources:
      {{- with $tls.caSecret }}
      - secret:
          name: {{ quote . }}
          items: [{ key: ca.crt, path: ca.crt }]
      {{- end }}
      {{- with $tls.clientSecret }}
      - secret:
          name: {{ quote . }}
          items: [{ key: tls.crt, path: tls.crt }, { key: tls.key, path: tls.key }]
      {{- end }}
{{- end }}
{{- with $own.volumes }}
{{ toYaml . }}
{{- end }}
{{- end }}
