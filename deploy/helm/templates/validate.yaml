{{- /* The rules that involve several values. values.schema.json has the others. */}}
{{- with .Values }}

{{- if .existingConfigMap }}
  {{- if or .inventory .files }}
    {{- fail "existingConfigMap replaces inventory and files. Set one or the other." }}
  {{- end }}
{{- else }}
  {{- $inventory := include "cpr.inventory" $ | fromYaml }}
  {{- if $inventory.Error }}
    {{- fail (printf "The inventory is not a YAML map. To pass a file, use --set-file inventory=clusters.yaml. (%s)" $inventory.Error) }}
  {{- else if not $inventory }}
    {{- fail "The inventory is missing. Add --set-file inventory=clusters.yaml." }}
  {{- else if and .serve.enabled (not $inventory.triggers) }}
    {{- fail "The page needs `triggers` in the inventory. See `cpr explain triggers`, or set serve.enabled=false." }}
  {{- end }}
{{- end }}

{{- range $name, $text := .files }}
  {{- if eq $name "clusters.yaml" }}
    {{- fail "Pass clusters.yaml as inventory, not in files." }}
  {{- else if or (contains "kubeconfig" $name) (regexMatch `PRIVATE KEY-----|AGE-SECRET-KEY-|aws_secret_access_key|kind"?: *"?Config\b` $text) }}
    {{- fail (printf "files: %s is a credential, and files go into a ConfigMap that both pods read. Put it in a Secret, and list that in worker.secrets or serve.secrets." $name) }}
  {{- end }}
{{- end }}

{{- if .temporal.fromProfile }}
  {{- if include "cpr.temporalEnv" .temporal }}
    {{- fail "temporal.fromProfile replaces the other temporal values. Set one or the other." }}
  {{- end }}
{{- else if not .temporal.address }}
  {{- fail "Set temporal.address to the HOST:PORT of your Temporal server." }}
{{- end }}

{{- if .serve.enabled }}
  {{- if not (or .serve.secrets .serve.volumes) }}
    {{- fail "The page needs a certificate. Create a TLS Secret and list it in serve.secrets, or set serve.enabled=false." }}
  {{- end }}
  {{- range .serve.secrets }}
    {{- if has . $.Values.worker.secrets }}
      {{- fail (printf "The Secret %s is in both worker.secrets and serve.secrets. The page must not get the clusters' credentials, so give it its own Secret." .) }}
    {{- end }}
  {{- end }}
{{- else if .serve.ingress.enabled }}
  {{- fail "serve.ingress.enabled needs serve.enabled." }}
{{- end }}

{{- end }}
