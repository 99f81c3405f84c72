# A recovery pauses health checks that could reboot a master. Replace control-plane with your own names.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: control-plane-recovery:pause-node-health-checks
rules:
  - apiGroups: [remediation.medik8s.io]
    resources: [nodehealthchecks]
    resourceNames: [control-plane]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: control-plane-recovery:pause-node-health-checks
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: control-plane-recovery:pause-node-health-checks
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
