{{- with .Values.serve.ingress }}
{{- if .enabled }}
{{- $pageHost := (include "cpr.pageUrl" $ | urlParse).hostname | lower }}
{{- $host := .host | default $pageHost | required "The Ingress needs approvalPage.url in the inventory, or serve.ingress.host." }}
{{- if and $pageHost (ne $host $pageHost) }}
  {{- fail (printf "serve.ingress.host is %s, but the page responds only at %s, the host of approvalPage.url. Remove serve.ingress.host." $host $pageHost) }}
{{- end -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "cpr.metadata" (list $ "serve" .annotations) | nindent 2 }}
spec:
  {{- with .className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: [{{ quote $host }}]
      {{- with .tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  rules:
    - host: {{ quote $host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: { name: {{ $.Release.Name }}-serve, port: { name: https } }
{{- end }}
{{- end }}
