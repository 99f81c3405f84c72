# Required by NodeCertificates in addition to 20-kubelet-auth-recovery.yaml, to approve the kubelet serving certificates
# that `oc logs` and `oc exec` need. Without this file NodeCertificates proposes no plan. Other runbooks do not need it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: control-plane-recovery:approve-kubelet-serving
rules:
  - apiGroups: [certificates.k8s.io]
    resources: [signers]
    resourceNames: [kubernetes.io/kubelet-serving]
    verbs: [approve]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: control-plane-recovery:approve-kubelet-serving
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: control-plane-recovery:approve-kubelet-serving
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
