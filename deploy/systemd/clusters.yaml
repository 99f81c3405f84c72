# This file is yours to edit: see `cpr explain configuration`.
# To apply a change: systemctl restart cpr-worker cpr-serve
approvalPage:
  url: https://cpr.example.com:8443
triggers:
  listen: 0.0.0.0:8443
  certificate: /etc/cpr-install/tls/page.pem
  key: /etc/cpr-install/tls/page.pem
reports:
  directory: /var/lib/cpr/reports
defaults:
  approvals: signed
  approvers:
    allowedSigners: ./allowed_signers
clusters:
