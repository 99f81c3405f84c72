# Temporal on PostgreSQL, with all services on one host. Clients and services use mutual TLS, and the database knows
# the operating system user, so this file contains no password.
log: { stdout: true, level: warn }
dynamicConfigClient: { filepath: /etc/cpr-install/dynamic.yaml, pollInterval: 1m }

persistence:
  defaultStore: default
  visibilityStore: visibility
  # Cannot be changed later. Four shards are enough for hundreds of clusters.
  numHistoryShards: 4
  datastores:
    default:
      sql:
        pluginName: postgres12_pgx
        databaseName: temporal
        # Required, but the socket in connectAttributes is used instead.
        connectAddr: localhost
        connectProtocol: tcp
        connectAttributes: { host: /run/cpr-postgresql }
        user: cpr-temporal
        maxConns: 20
        maxIdleConns: 20
        maxConnLifetime: 1h
    visibility:
      sql:
        pluginName: postgres12_pgx
        databaseName: temporal_visibility
        connectAddr: localhost
        connectProtocol: tcp
        connectAttributes: { host: /run/cpr-postgresql }
        user: cpr-temporal
        maxConns: 10
        maxIdleConns: 10
        maxConnLifetime: 1h

global:
  membership: { maxJoinDuration: 30s, broadcastAddress: 127.0.0.1 }
  metrics: { prometheus: { framework: tally, timerType: histogram, listenAddress: 127.0.0.1:7241 } }
  tls:
    expirationChecks: { warningWindow: 720h, errorWindow: 168h, checkInterval: 24h }
    internode: &mutual
      server:
        requireClientAuth: true
        certFile: /etc/cpr-install/tls/temporal.pem
        keyFile: /etc/cpr-install/tls/temporal.pem
        clientCaFiles: [/etc/cpr-install/tls/temporal-ca.crt]
      client: { serverName: localhost, rootCaFiles: [/etc/cpr-install/tls/temporal-ca.crt] }
    frontend: *mutual
    systemWorker:
      certFile: /etc/cpr-install/tls/temporal.pem
      keyFile: /etc/cpr-install/tls/temporal.pem
      client: { serverName: localhost, rootCaFiles: [/etc/cpr-install/tls/temporal-ca.crt] }

# The PostgreSQL schema cannot store ports above 32767; the server would fail to start.
services:
  frontend: { rpc: { grpcPort: 7233, membershipPort: 7237, bindOnLocalHost: true } }
  history: { rpc: { grpcPort: 7234, membershipPort: 7238, bindOnLocalHost: true } }
  matching: { rpc: { grpcPort: 7235, membershipPort: 7239, bindOnLocalHost: true } }
  worker: { rpc: { grpcPort: 7236, membershipPort: 7240, bindOnLocalHost: true } }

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
