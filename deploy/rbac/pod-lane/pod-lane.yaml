# Only for clusters with `nodeAccess: pod` in the inventory. Anyone who can exec into a pod in this namespace is root on
# every master: read docs/security.md first. This file is not applied with the rest of deploy/rbac.
apiVersion: v1
kind: Namespace
metadata:
  name: control-plane-recovery-nodes
  labels:
    pod-security.kubernetes.io/enforce: privileged
    pod-security.kubernetes.io/audit: privileged
    pod-security.kubernetes.io/warn: privileged
    # Prevents OpenShift from changing the labels above.
    security.openshift.io/scc.podSecurityLabelSync: 'false'
  annotations:
    # These pods must be able to run on masters.
    openshift.io/node-selector: ''
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: control-plane-recovery:node-pods
  namespace: control-plane-recovery-nodes
rules:
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, create, delete]
  # Exec is a GET request upgraded to a WebSocket; newer API servers also require create.
  - apiGroups: ['']
    resources: [pods/exec]
    verbs: [get, create]
  - apiGroups: [security.openshift.io]
    resources: [securitycontextconstraints]
    resourceNames: [privileged]
    verbs: [use]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: control-plane-recovery:node-pods
  namespace: control-plane-recovery-nodes
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: control-plane-recovery:node-pods
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
