# /etc/temporal/production.yaml: Temporal 1.29 on PostgreSQL, with all services on one host. Clients, services and the
# database all use mutual TLS, so this file contains no password.
log: { stdout: true, level: info }

persistence:
  defaultStore: default
  visibilityStore: visibility
  # Cannot be changed later. Four shards are enough for hundreds of clusters.
  numHistoryShards: 4
  datastores:
    default:
      sql:
        pluginName: postgres12
        databaseName: temporal
        connectAddr: 127.0.0.1:5432
        connectProtocol: tcp
        user: temporal
        maxConns: 20
        maxIdleConns: 20
        maxConnLifetime: 1h
        tls: &database
          enabled: true
          enableHostVerification: true
          caFile: /etc/temporal/tls/ca.crt
          certFile: /etc/temporal/tls/temporal.crt
          keyFile: /etc/temporal/tls/temporal.key
    visibility:
      sql:
        pluginName: postgres12
        databaseName: temporal_visibility
        connectAddr: 127.0.0.1:5432
        connectProtocol: tcp
        user: temporal
        maxConns: 10
        maxIdleConns: 10
        maxConnLifetime: 1h
        tls: *database

global:
  membership: { maxJoinDuration: 30s, broadcastAddress: 127.0.0.1 }
  metrics: { prometheus: { framework: tally, timerType: histogram, listenAddress: 127.0.0.1:8000 } }
  tls:
    # Reloads renewed certificates without a restart.
    refreshInterval: 1m
    expirationChecks: { warningWindow: 720h, errorWindow: 168h, checkInterval: 24h }
    internode: &mutual
      server:
        requireClientAuth: true
        certFile: /etc/temporal/tls/temporal.crt
        keyFile: /etc/temporal/tls/temporal.key
        clientCaFiles: [/etc/temporal/tls/ca.crt]
      client: { serverName: localhost, rootCaFiles: [/etc/temporal/tls/ca.crt] }
    frontend: *mutual
    systemWorker:
      certFile: /etc/temporal/tls/temporal.crt
      keyFile: /etc/temporal/tls/temporal.key
      client: { serverName: localhost, rootCaFiles: [/etc/temporal/tls/ca.crt] }

# The PostgreSQL schema cannot store ports above 32767; the server would fail to start.
services:
  # The only service reachable from other hosts.
  frontend: { rpc: { grpcPort: 7233, membershipPort: 6933, bindOnIP: 0.0.0.0 } }
  history: { rpc: { grpcPort: 7234, membershipPort: 6934, bindOnLocalHost: true } }
  matching: { rpc: { grpcPort: 7235, membershipPort: 6935, bindOnLocalHost: true } }
  worker: { rpc: { grpcPort: 7239, membershipPort: 6939, bindOnLocalHost: true } }

clusterMetadata:
  enableGlobalNamespace: false
  failoverVersionIncrement: 10
  masterClusterName: active
  currentClusterName: active
  clusterInformation:
    active: { enabled: true, initialFailoverVersion: 1, rpcName: frontend, rpcAddress: 127.0.0.1:7233 }
dcRedirectionPolicy: { policy: noop }
archival: { history: { state: disabled }, visibility: { state: disabled } }
namespaceDefaults: { archival: { history: { state: disabled }, visibility: { state: disabled } } }
