# Lets the worker renew its kubeconfig token long before it expires. Applies to this ServiceAccount only.
# Without this file the token expires as scheduled, and the health check warns in advance (OwnTokenEnding).
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: control-plane-recovery:own-token
  namespace: control-plane-recovery
rules:
  - apiGroups: ['']
    resources: [serviceaccounts/token]
    resourceNames: [cpr]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: control-plane-recovery:own-token
  namespace: control-plane-recovery
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: control-plane-recovery:own-token
subjects:
  - kind: ServiceAccount
    name: cpr
    namespace: control-plane-recovery
