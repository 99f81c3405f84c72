# The identity that the runbooks use. README.md explains each permission; no unused permission is granted.
apiVersion: v1
kind: Namespace
metadata:
  name: control-plane-recovery
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: cpr
  namespace: control-plane-recovery
