# An inventory with every key. No value is the default, so that a value that is ignored changes the result.
temporal: { profile: production, webUi: 'https://temporal.example.com' }
notify:
  chat: { slack: ./slack, minSeverity: critical }
  office: { teams: ./teams }
  log: { json: ./json }
  pager: { pagerduty: ./pagerduty, address: 'https://events.example.com', escalations: true }
heartbeat: ./heartbeat
triggers:
  listen: 10.0.0.5:8443
  certificate: ./tls.crt
  key: ./tls.key
  clientAuthorities: ./ca.crt
  callers:
    alertmanager: { token: ./token }
    portal: { certificate: portal.example.com }
  socket: ./socket
  fromThisHost: true
  trustedProxies: [10.128.0.0/14]
approvalPage:
  url: https://cpr.example.com:8443
  users: &signers { allowedSigners: ./allowed_signers, revoked: ./revoked }
reports: { directory: ./reports, git: true }
runbooks: [./runbook.ts]
defaults:
  ssh: { user: admin, config: ./ssh_config }
  policy:
    votes: { reversible: 3, irreversible: 4, breakGlass: 5, quorumRestore: 6 }
clusters:
  prod:
    platform: kubeadm
    managedBy: cluster-api
    api: { kubeconfig: ./prod.kubeconfig, context: cpr }
    nodeAccess: pod
    nodePod:
      image: example.com/shell@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    masters:
      master-0:
        address: 10.0.0.11
        apiPort: 8443
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl
        sshHost: master-0.example.com
      master-1: { address: 'fd00::12' }
    recordConfiguration: true
    taskQueue: europe
    approvals: signed
    approvers:
      <<: *signers
    snapshots:
      directory: ./snapshots
      recipient: &key age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p
      keep: [7, 30d]
    backups:
      every: 1h30m
      keep: 9
      restoreTest: false
      extraRecipients: [*key]
      s3:
        bucket: backups
        prefix: etcd/prod
        endpoint: https://s3.example.com
        region: eu-west-1
        credentials: ./credentials
    policy:
      gateDeadline: 7h
      remindEvery: 7m
      reobserveEvery: 7m
      soak: 7m
      damping: 7m
      etcd:
        seenFor: 7m
        quorumAwayFor: 7m
        operatorGrace: 7m
        rollOutStandstill: 7m
        patience: 7m
        machinePatience: 7m
        raftGap: 77
        inPlace: true
    notify: [chat, pager]
    alerts: { cluster: prod, region: eu }
    azure:
      resourceId: /subscriptions/1/resourceGroups/a/providers/Microsoft.RedHatOpenShift/openShiftClusters/prod
      location: westeurope
  simulated-one:
    simulated: ./state.json
    approvals: open
