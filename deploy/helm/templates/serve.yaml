{{- $serve := list . "serve" }}
{{- with .Values.serve }}
{{- if .enabled -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "cpr.metadata" (append $serve .annotations) | nindent 2 }}
spec:
  replicas: {{ .replicas }}
  selector:
    matchLabels: { app: {{ $.Release.Name }}-serve }
  template:
    metadata:
      {{- include "cpr.podMetadata" $serve | nindent 6 }}
    spec:
      {{- include "cpr.podSettings" $serve | nindent 6 }}
      containers:
        - name: serve
          args: [serve, --listen, '0.0.0.0:8443']
          ports:
            - { name: https, containerPort: 8443 }
          {{- include "cpr.mainContainer" $serve | nindent 10 }}
            - { name: config, mountPath: /etc/cpr, readOnly: true }
      volumes:
        {{- include "cpr.volumes" $serve | nindent 8 }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "cpr.metadata" (append $serve .service.annotations) | nindent 2 }}
spec:
  type: {{ .service.type }}
  selector: { app: {{ $.Release.Name }}-serve }
  {{- if gt (int .replicas) 1 }}
  # A sign-in to the approval page is known only to the replica that accepted it.
  sessionAffinity: ClientIP
  sessionAffinityConfig: { clientIP: { timeoutSeconds: 43200 } }
  {{- end }}
  ports:
    - { name: https, port: {{ .service.port }}, targetPort: https, appProtocol: https }
{{- end }}
{{- end }}
