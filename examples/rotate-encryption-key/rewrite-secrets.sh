#!/usr/bin/env bash
# Encrypts every Secret with the new key. The runbook has checked that every other API server writes with it.

require_file promoted
rewrite_until_none other
echo "every Secret in etcd is encrypted with $CPR_PARAM_KEY_NAME"
