{{- $worker := list . "worker" }}
{{- with .Values.worker }}
{{- if .serviceAccount.create -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "cpr.serviceAccount" $ | quote }}
  labels:
    {{- include "cpr.labels" $worker | nindent 4 }}
  {{- with .serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- if not .persistence.existingClaim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "cpr.metadata" (append $worker (dict "helm.sh/resource-policy" "keep")) | nindent 2 }}
spec:
  accessModes: [ReadWriteOnce]
  {{- if kindIs "string" .persistence.storageClass }}
  storageClassName: {{ quote .persistence.storageClass }}
  {{- end }}
  resources:
    requests: { storage: {{ .persistence.size }} }
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "cpr.metadata" (append $worker .annotations) | nindent 2 }}
spec:
  # Each worker needs its own volume. Recoveries wait while no worker is running.
  replicas: 1
  # The old worker stops first: only one version may execute workflows, and only one node can mount the volume.
  strategy: { type: Recreate }
  # Lets a rollout detect a worker that exits right after starting.
  minReadySeconds: 10
  selector:
    matchLabels: { app: {{ $.Release.Name }}-worker }
  template:
    metadata:
      {{- include "cpr.podMetadata" $worker | nindent 6 }}
    spec:
      serviceAccountName: {{ include "cpr.serviceAccount" $ | quote }}
      # A running activity gets 10 s to finish, and is handed back to Temporal after another 10 s.
      terminationGracePeriodSeconds: 30
      {{- include "cpr.podSettings" $worker | nindent 6 }}
      initContainers:
        - name: prepare-state
          {{- include "cpr.container" $worker | nindent 10 }}
          command:
            - bash
            - -c
            - |
              {{- $.Files.Get "files/prepare-state.sh" | trim | nindent 14 }}
          args: [prepare-state, /run/cpr, /etc/cpr]
          volumeMounts:
            - { name: config, mountPath: /run/cpr, readOnly: true }
            - { name: state, mountPath: /etc/cpr }
      containers:
        - name: worker
          args: [worker, --metrics, '0.0.0.0:9464'{{ range .args }}, {{ quote . }}{{ end }}]
          ports:
            - { name: metrics, containerPort: 9464 }
          {{- include "cpr.mainContainer" $worker | nindent 10 }}
            - { name: config, mountPath: /run/cpr, readOnly: true }
            - { name: state, mountPath: /etc/cpr }
            - { name: state, mountPath: /var/lib/cpr }
      volumes:
        {{- include "cpr.volumes" $worker | nindent 8 }}
        - name: state
          persistentVolumeClaim: { claimName: {{ include "cpr.claim" $ | quote }} }
{{- end }}
