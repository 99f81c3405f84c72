# Write access for an approved StaticPodRevision plan, which sets spec.forceRedeploymentReason on one of these objects.
# Without this file, a stuck revision is still diagnosed, but the runbook refuses. See README.md before you apply it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: control-plane-recovery:static-pod-revision
rules:
  - apiGroups: [operator.openshift.io]
    resources: [kubeapiservers, kubecontrollermanagers, kubeschedulers]
    resourceNames: [cluster]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: control-plane-recovery:static-pod-revision
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: control-plane-recovery:static-pod-revision
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
