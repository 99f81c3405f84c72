apiVersion: v2
name: control-plane-recovery
description: The cpr worker and approval page, for an existing Temporal server
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: '>=1.25.0-0'
