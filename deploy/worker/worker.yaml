# Generated from deploy/helm by `node scripts/manifests.ts`. README.md explains the ConfigMap and the Secrets.
# On OpenShift, remove the line that sets fsGroup.
# `kubectl delete -f` also deletes the claim, with its snapshots and reports.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: "cpr-worker"
  labels:
    app: cpr-worker
    app.kubernetes.io/name: control-plane-recovery
    app.kubernetes.io/instance: "cpr"
    app.kubernetes.io/component: worker
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: cpr-worker
  labels:
    app: cpr-worker
    app.kubernetes.io/name: control-plane-recovery
    app.kubernetes.io/instance: "cpr"
    app.kubernetes.io/component: worker
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: { storage: 20Gi }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cpr-worker
  labels:
    app: cpr-worker
    app.kubernetes.io/name: control-plane-recovery
    app.kubernetes.io/instance: "cpr"
    app.kubernetes.io/component: worker
spec:
  # Each worker needs its own volume. Recoveries wait while no worker is running.
  replicas: 1
  # The old worker stops first: only one version may execute workflows, and only one node can mount the volume.
  strategy: { type: Recreate }
  # Lets a rollout detect a worker that exits right after starting.
  minReadySeconds: 10
  selector:
    matchLabels: { app: cpr-worker }
  template:
    metadata:
      labels:
        app: cpr-worker
        app.kubernetes.io/component: worker
        app.kubernetes.io/instance: cpr
        app.kubernetes.io/name: control-plane-recovery
    spec:
      serviceAccountName: "cpr-worker"
      # A running activity gets 10 s to finish, and is handed back to Temporal after another 10 s.
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      initContainers:
        - name: prepare-state
          image: localhost/control-plane-recovery:0.5.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
              memory: 512Mi
          command:
            - bash
            - -c
            - |
              # Makes the volume the inventory's directory, so that every relative path in the inventory is persistent.
              # Mounted files are linked. Kubeconfigs are copied, because the worker renews their tokens.
              set -euo pipefail
              shopt -s nullglob
              umask 077
              mounted=$1
              cd "$2"
              if ! mkdir -p .copied; then
                echo "User $(id -u) cannot write to the volume. Set the pod's fsGroup, or change the volume's owner." >&2
                exit 1
              fi

              for name in *; do
                if [[ ! -e $mounted/$name ]] && [[ -e .copied/$name || $(readlink -- "$name") == "$mounted/$name" ]]; then
                  rm -f -- "$name" ".copied/$name"
                  echo "Removed $name, which is no longer mounted."
                fi
              done

              for file in "$mounted"/*; do
                name=${file##*/}
                if [[ $name != *kubeconfig* ]]; then
                  if [[ -e $name && ! -L $name ]]; then
                    mv -vT --backup=numbered -- "$name" "$name.replaced"
                  fi
                  [[ $name -ef $file ]] || ln -sfT -- "$file" "$name"
                  continue
                fi
                checksum=$(sha256sum <"$file")
                # The copy has the newer token, unless the Secret has changed since it was made.
                if [[ ! -s $name ]] || [[ -s .copied/$name && $(<".copied/$name") != "$checksum" ]]; then
                  install -m 600 -- "$file" .copying
                  sync .copying
                  mv -T -- .copying "$name"
                  echo "Copied $name from its Secret."
                fi
                # Nothing is rewritten needlessly, so the worker also starts on a full volume.
                grep -qsxF "$checksum" ".copied/$name" || echo "$checksum" >".copied/$name"
              done
          args: [prepare-state, /run/cpr, /etc/cpr]
          volumeMounts:
            - { name: config, mountPath: /run/cpr, readOnly: true }
            - { name: state, mountPath: /etc/cpr }
      containers:
        - name: worker
          args: [worker, --metrics, '0.0.0.0:9464']
          ports:
            - { name: metrics, containerPort: 9464 }
          image: localhost/control-plane-recovery:0.5.0
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
              memory: 512Mi
          env:
            - name: XDG_STATE_HOME
              value: /var/lib/cpr/.state
          # Only readiness depends on Temporal, because a restart cannot fix its outage.
          startupProbe:
            httpGet: { path: /livez, port: metrics }
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 100
          readinessProbe:
            httpGet: { path: /healthz, port: metrics }
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { path: /livez, port: metrics }
            timeoutSeconds: 10
            failureThreshold: 12
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            - { name: config, mountPath: /run/cpr, readOnly: true }
            - { name: state, mountPath: /etc/cpr }
            - { name: state, mountPath: /var/lib/cpr }
      volumes:
        - name: config
          projected:
            sources:
              - configMap: { name: "cpr-worker" }
              - secret: { name: "cpr-worker" }
        - name: tmp
          emptyDir: { sizeLimit: 256Mi }
        - name: state
          persistentVolumeClaim: { claimName: "cpr-worker" }
