# Temporary overrides (docs/lease.md) change and revert only these two objects, using JSON patches with test operations.
# The etcd operator resource holds the override that allows a new revision while a member is missing.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: control-plane-recovery:override-lease
rules:
  - apiGroups: [operator.openshift.io]
    resources: [etcds]
    resourceNames: [cluster]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: control-plane-recovery:override-lease
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: control-plane-recovery:override-lease
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
---
# New overrides never use this object. The permission remains so that overrides from earlier releases can be reverted.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: control-plane-recovery:lease-proof
  namespace: control-plane-recovery
rules:
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [lab-lease-proof]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: control-plane-recovery:lease-proof
  namespace: control-plane-recovery
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: control-plane-recovery:lease-proof
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
