# Write access for an approved EtcdRecovery plan, in addition to 30-override-lease.yaml. EtcdRecovery deletes one
# master's certificates, or removes their key from etcd-all-certs, so that the operator regenerates them.
# Replace master-0, master-1 and master-2 with your masters' names, using `node scripts/rbac.ts`.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: control-plane-recovery:etcd-renew-certificates
  namespace: openshift-etcd
rules:
  - apiGroups: ['']
    resources: [secrets]
    resourceNames: [etcd-all-certs]
    verbs: [patch]
  - apiGroups: ['']
    resources: [secrets]
    resourceNames:
      - etcd-peer-master-0
      - etcd-peer-master-1
      - etcd-peer-master-2
      - etcd-serving-master-0
      - etcd-serving-master-1
      - etcd-serving-master-2
      - etcd-serving-metrics-master-0
      - etcd-serving-metrics-master-1
      - etcd-serving-metrics-master-2
    verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: control-plane-recovery:etcd-renew-certificates
  namespace: openshift-etcd
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: control-plane-recovery:etcd-renew-certificates
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
---
# A recovery pauses health checks that could replace or reboot a master. Replace control-plane with your own names.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: control-plane-recovery:pause-machine-health-checks
rules:
  - apiGroups: [machine.openshift.io]
    resources: [machinehealthchecks]
    resourceNames: [control-plane]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: control-plane-recovery:pause-machine-health-checks
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: control-plane-recovery:pause-machine-health-checks
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: control-plane-recovery:pause-node-health-checks
rules:
  - apiGroups: [remediation.medik8s.io]
    resources: [nodehealthchecks]
    resourceNames: [control-plane]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: control-plane-recovery:pause-node-health-checks
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: control-plane-recovery:pause-node-health-checks
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
