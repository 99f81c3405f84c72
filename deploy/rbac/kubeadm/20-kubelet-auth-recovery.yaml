# Lets KubeletAuthRecovery approve one CSR after a person has approved the plan.
# certificatesigningrequests/nodeclient is deliberately omitted: with it, the controller manager would approve any CSR
# from this identity.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: control-plane-recovery:approve-kubelet-client
rules:
  - apiGroups: [certificates.k8s.io]
    resources: [certificatesigningrequests/approval]
    verbs: [update]
  - apiGroups: [certificates.k8s.io]
    resources: [signers]
    resourceNames: [kubernetes.io/kube-apiserver-client-kubelet]
    verbs: [approve]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: control-plane-recovery:approve-kubelet-client
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: control-plane-recovery:approve-kubelet-client
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
