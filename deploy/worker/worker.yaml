# The cpr worker. Run it outside the control planes that it repairs. README.md explains how to create its ConfigMap and
# Secret. Works unchanged on Kubernetes and OpenShift (SCC restricted-v2): OpenShift replaces the image's user ID with
# one from the namespace's range.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cpr-worker
  labels: { app: cpr-worker }
spec:
  # One replica is enough: recoveries wait while no worker is running. A second replica would take over within seconds.
  replicas: 1
  # Lets a rollout detect a worker that exits right after starting.
  minReadySeconds: 10
  selector:
    matchLabels: { app: cpr-worker }
  template:
    metadata:
      labels: { app: cpr-worker }
    spec:
      # For backups to S3 with an IAM role, create this account as in README.md.
      # serviceAccountName: cpr-worker
      automountServiceAccountToken: false
      enableServiceLinks: false
      # A running activity gets 10 s to finish, and is handed back to Temporal after another 10 s.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: worker
          image: localhost/control-plane-recovery:0.4.0
          args: [worker, --metrics, '0.0.0.0:9464']
          ports:
            - { name: metrics, containerPort: 9464 }
          # Ready while polling Temporal, so a rollout keeps the old worker until the new one is polling. There is no
          # liveness probe: a restart cannot fix a Temporal outage, and the worker exits when it cannot operate.
          readinessProbe:
            httpGet: { path: /healthz, port: metrics }
            timeoutSeconds: 5
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 100m, memory: 512Mi }
            limits: { memory: 1Gi }
          volumeMounts:
            - { name: config, mountPath: /etc/cpr, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: config
          projected:
            sources:
              - configMap: { name: cpr-worker }
              - secret: { name: cpr-worker }
        # For shared SSH connections, signatures being verified, and the Node.js compile cache.
        - name: tmp
          emptyDir: { sizeLimit: 256Mi }
