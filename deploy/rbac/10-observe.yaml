# Read access for observing the control plane. An observation takes only a few requests, so watch is not needed.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: control-plane-recovery:observe
rules:
  - apiGroups: ['']
    resources: [nodes]
    verbs: [get, list]
  - apiGroups: ['']
    resources: [pods]
    verbs: [list]
  - apiGroups: [certificates.k8s.io]
    resources: [certificatesigningrequests]
    verbs: [get, list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: control-plane-recovery:observe
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: control-plane-recovery:observe
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
---
# Shows when each kubelet last renewed its node Lease.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: control-plane-recovery:node-leases
  namespace: kube-node-lease
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: control-plane-recovery:node-leases
  namespace: kube-node-lease
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: control-plane-recovery:node-leases
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
---
# The controller manager's Lease shows whether certificates can be signed.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: control-plane-recovery:signer-lease
  namespace: kube-system
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [kube-controller-manager]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: control-plane-recovery:signer-lease
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: control-plane-recovery:signer-lease
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
