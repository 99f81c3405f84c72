# Read access for the functional checks of a diagnosis. Without this file, those checks are reported as unknown.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: control-plane-recovery:observe-health
rules:
  - apiGroups: [apiregistration.k8s.io]
    resources: [apiservices]
    verbs: [list]
  - apiGroups: ['']
    resources: [events]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: control-plane-recovery:observe-health
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: control-plane-recovery:observe-health
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: control-plane-recovery:observe-scheduler
  namespace: kube-system
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [kube-scheduler]
    verbs: [get]
  # Use your masters' names: see ../README.md.
  - apiGroups: ['']
    resources: [pods/log]
    resourceNames:
      - kube-scheduler-master-0
      - kube-scheduler-master-1
      - kube-scheduler-master-2
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: control-plane-recovery:observe-scheduler
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: control-plane-recovery:observe-scheduler
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
