image:
  repository: localhost/control-plane-recovery
  # Default: the chart's version.
  tag: ''
  # sha256:... Takes precedence over the tag.
  digest: ''
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

# Required: clusters.yaml, as text (--set-file inventory=clusters.yaml) or as a
# map. See `cpr explain configuration`.
inventory:

# Files that the inventory names and that are not secret, by file name. Both
# pods get them: --set-file files.allowed_signers=allowed_signers
files: {}

# Your own ConfigMap with clusters.yaml, instead of `inventory` and `files`.
existingConfigMap: ''

temporal:
  # Required, unless fromProfile is true: HOST:PORT.
  address: ''
  # Default: "default".
  namespace: ''
  # A Secret with the key api-key. Enables TLS.
  apiKeySecret: ''
  # Any of these enables TLS.
  tls:
    enabled: false
    # A Secret with ca.crt. Default: the public CAs.
    caSecret: ''
    # A Secret with tls.crt and tls.key, for mTLS.
    clientSecret: ''
    # The name in the server's certificate. Default: the host in `address`.
    serverName: ''
  # Read all of the above from temporal.toml in each pod's `secrets` instead.
  fromProfile: false

worker:
  # Names of Secrets with kubeconfigs, SSH files, webhook URLs and S3
  # credentials. Each key becomes a file next to the inventory.
  secrets: []
  # More arguments for `cpr worker`, such as [--cluster, prod-eu-1].
  args: []
  # For renewed tokens, snapshots and reports. `helm uninstall` keeps the claim.
  persistence:
    size: 20Gi
    # Default: the cluster's default class. '' requests a volume without a class.
    storageClass:
    existingClaim: ''
  # The worker's identity for S3. It has no Kubernetes permissions.
  serviceAccount:
    create: true
    # Default: RELEASE-worker.
    name: ''
    # On EKS: eks.amazonaws.com/role-arn
    annotations: {}
  resources:
    requests: { cpu: 100m, memory: 512Mi }
    limits: { memory: 1Gi }
  # Of the Deployment.
  annotations: {}
  podAnnotations: {}
  podLabels: {}
  # runAsUser, runAsGroup and fsGroup. Default: 65532, or what OpenShift assigns.
  podSecurityContext: {}
  env: []
  volumes: []
  volumeMounts: []
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ''

# `cpr serve`: the approval page and the triggers.
serve:
  enabled: true
  # Names of Secrets with the files under `triggers` in the inventory: the
  # certificate, its key and the callers' tokens.
  secrets: []
  # Only the replica that accepted a sign-in knows it. For more than one behind
  # an Ingress, enable the controller's session affinity.
  replicas: 1
  service:
    type: ClusterIP
    port: 443
    annotations: {}
  ingress:
    enabled: false
    className: ''
    # Default: the host of approvalPage.url in the inventory.
    host: ''
    # The certificate that browsers see. Default: the controller's.
    tlsSecret: ''
    # The controller must use HTTPS to reach the pod.
    annotations:
      nginx.ingress.kubernetes.io/backend-protocol: HTTPS
  resources:
    requests: { cpu: 50m, memory: 128Mi }
    limits: { memory: 512Mi }
  # As for the worker.
  annotations: {}
  podAnnotations: {}
  podLabels: {}
  podSecurityContext: {}
  env: []
  volumes: []
  volumeMounts: []
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ''
