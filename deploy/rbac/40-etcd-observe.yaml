# Read access for observing etcd, in addition to 10-observe.yaml: the etcd operator, the masters' Machines, and other
# controllers that act on masters. Rules for resource types that a cluster lacks are harmless.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: control-plane-recovery:etcd-observe
rules:
  - apiGroups: [operator.openshift.io]
    resources: [etcds]
    resourceNames: [cluster]
    verbs: [get]
  - apiGroups: [config.openshift.io]
    resources: [clusterversions]
    resourceNames: [version]
    verbs: [get]
  - apiGroups: [config.openshift.io]
    resources: [infrastructures]
    resourceNames: [cluster]
    verbs: [get]
  - apiGroups: [machineconfiguration.openshift.io]
    resources: [machineconfigpools]
    verbs: [list]
  - apiGroups: [machine.openshift.io]
    resources: [machines]
    verbs: [list]
  - apiGroups: [machine.openshift.io]
    resources: [machinehealthchecks]
    verbs: [list]
  - apiGroups: [remediation.medik8s.io]
    resources: [nodehealthchecks]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: control-plane-recovery:etcd-observe
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: control-plane-recovery:etcd-observe
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
---
# Reads addresses and validity dates from etcd's certificates. Restricted by name, because this namespace also holds the
# signer's key. Replace master-0, master-1 and master-2 with your masters' names, using `node scripts/rbac.ts`.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: control-plane-recovery:etcd-certificates
  namespace: openshift-etcd
rules:
  - apiGroups: ['']
    resources: [secrets]
    resourceNames:
      - etcd-all-certs
      - etcd-peer-master-0
      - etcd-peer-master-1
      - etcd-peer-master-2
      - etcd-serving-master-0
      - etcd-serving-master-1
      - etcd-serving-master-2
      - etcd-serving-metrics-master-0
      - etcd-serving-metrics-master-1
      - etcd-serving-metrics-master-2
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: control-plane-recovery:etcd-certificates
  namespace: openshift-etcd
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: control-plane-recovery:etcd-certificates
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
---
# The operator's log lists unreachable members. It is read only while a member is unhealthy.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: control-plane-recovery:etcd-operator-log
  namespace: openshift-etcd-operator
rules:
  - apiGroups: ['']
    resources: [pods/log]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: control-plane-recovery:etcd-operator-log
  namespace: openshift-etcd-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: control-plane-recovery:etcd-operator-log
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
