# Generated from deploy/helm by `node scripts/manifests.ts`. README.md explains the ConfigMap and the Secrets.
# The approval page and the triggers. This pod has no cluster credentials.
apiVersion: v1
kind: Service
metadata:
  name: cpr-serve
  labels:
    app: cpr-serve
    app.kubernetes.io/name: control-plane-recovery
    app.kubernetes.io/instance: "cpr"
    app.kubernetes.io/component: serve
spec:
  type: ClusterIP
  selector: { app: cpr-serve }
  # A sign-in to the approval page is known only to the replica that accepted it.
  sessionAffinity: ClientIP
  sessionAffinityConfig: { clientIP: { timeoutSeconds: 43200 } }
  ports:
    - { name: https, port: 443, targetPort: https, appProtocol: https }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cpr-serve
  labels:
    app: cpr-serve
    app.kubernetes.io/name: control-plane-recovery
    app.kubernetes.io/instance: "cpr"
    app.kubernetes.io/component: serve
spec:
  replicas: 2
  selector:
    matchLabels: { app: cpr-serve }
  template:
    metadata:
      labels:
        app: cpr-serve
        app.kubernetes.io/component: serve
        app.kubernetes.io/instance: cpr
        app.kubernetes.io/name: control-plane-recovery
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: serve
          args: [serve, --listen, '0.0.0.0:8443']
          ports:
            - { name: https, containerPort: 8443 }
          image: localhost/control-plane-recovery:0.5.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 128Mi
          # Only readiness depends on Temporal, because a restart cannot fix its outage.
          startupProbe:
            httpGet: { path: /livez, port: https, scheme: HTTPS }
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 100
          readinessProbe:
            httpGet: { path: /healthz, port: https, scheme: HTTPS }
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { path: /livez, port: https, scheme: HTTPS }
            timeoutSeconds: 10
            failureThreshold: 12
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            - { name: config, mountPath: /etc/cpr, readOnly: true }
      volumes:
        - name: config
          projected:
            sources:
              - configMap: { name: "cpr-worker" }
              - secret: { name: "cpr-serve" }
        - name: tmp
          emptyDir: { sizeLimit: 256Mi }
