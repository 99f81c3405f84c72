# Read access to OpenShift operator status for the masters. No effect on clusters without these resource types.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: control-plane-recovery:observe-platform
rules:
  - apiGroups: [operator.openshift.io]
    resources: [etcds, kubeapiservers, kubecontrollermanagers, kubeschedulers]
    resourceNames: [cluster]
    verbs: [get]
  - apiGroups: [config.openshift.io]
    resources: [clusteroperators]
    verbs: [list]
  - apiGroups: [config.openshift.io]
    resources: [clusterversions]
    resourceNames: [version]
    verbs: [get]
  - apiGroups: [machineconfiguration.openshift.io]
    resources: [machineconfigpools]
    verbs: [list]
  - apiGroups: [apps]
    resources: [deployments]
    resourceNames: [metal3]
    verbs: [get]
  - apiGroups: [metal3.io]
    resources: [baremetalhosts]
    verbs: [list]
  - apiGroups: [machine.openshift.io]
    resources: [machines, machinehealthchecks]
    verbs: [list]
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
