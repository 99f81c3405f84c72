# The server through which other programs trigger recoveries. It uses the worker image and has no cluster credentials.
# README.md lists the files it needs.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cpr-serve
  labels: { app: cpr-serve }
spec:
  # Replicas share no state except Temporal, which allows one recovery per cluster at a time.
  replicas: 2
  selector:
    matchLabels: { app: cpr-serve }
  template:
    metadata:
      labels: { app: cpr-serve }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: serve
          image: localhost/control-plane-recovery:0.4.0
          args: [serve, --listen, '0.0.0.0:8443']
          ports:
            - { name: https, containerPort: 8443 }
          readinessProbe:
            httpGet: { path: /healthz, port: https, scheme: HTTPS }
            timeoutSeconds: 5
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 50m, memory: 128Mi }
            limits: { memory: 512Mi }
          volumeMounts:
            - { name: config, mountPath: /etc/cpr, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: config
          projected:
            sources:
              - configMap: { name: cpr-worker, items: [{ key: clusters.yaml, path: clusters.yaml }] }
              - secret: { name: cpr-serve }
        - name: tmp
          emptyDir: { sizeLimit: 64Mi }
---
apiVersion: v1
kind: Service
metadata:
  name: cpr-serve
spec:
  selector: { app: cpr-serve }
  # A sign-in to the approval page is known only to the replica that accepted it.
  sessionAffinity: ClientIP
  sessionAffinityConfig: { clientIP: { timeoutSeconds: 43200 } }
  ports:
    - { name: https, port: 443, targetPort: https }
