# Finds health checks that could reboot a master during a recovery. No effect on clusters without this resource type.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: control-plane-recovery:observe-platform
rules:
  - apiGroups: [remediation.medik8s.io]
    resources: [nodehealthchecks]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: control-plane-recovery:observe-platform
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: control-plane-recovery:observe-platform
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
