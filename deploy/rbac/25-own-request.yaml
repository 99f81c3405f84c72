# The "manual CSR" strategy of KubeletAuthRecovery creates a CSR for a node, with a key that never leaves that node.
# It is used when there is no bootstrap credential, or when a working kubelet's certificate is missing from disk; the
# kubelet then gets a new certificate before any restart. Without this file, a later strategy is proposed instead, or
# the recovery is refused.
#
# RBAC cannot restrict this permission to one name or signer, but a CSR has no effect until it is approved. This account
# can approve kubelet client CSRs (20-kubelet-auth-recovery.yaml), so its token could create and approve a CSR for
# any node. With a node-bootstrapper token, that is possible even without this file.
# Never add certificatesigningrequests/nodeclient: see README.md.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: control-plane-recovery:own-request
rules:
  - apiGroups: [certificates.k8s.io]
    resources: [certificatesigningrequests]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: control-plane-recovery:own-request
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: control-plane-recovery:own-request
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
