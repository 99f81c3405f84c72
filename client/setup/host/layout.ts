/** Where `cpr install` puts things. The files in deploy/ contain the same paths. */
export const paths = {
  inventory: '/etc/cpr/clusters.yaml',
  profile: '/etc/cpr/temporal.toml',
  allowedSigners: '/etc/cpr/allowed_signers',
  /** Not below /etc/cpr, where the worker could replace what root and Temporal read. */
  configuration: '/etc/cpr-install',
  settings: '/etc/cpr-install/settings.json',
  tls: '/etc/cpr-install/tls',
  units: '/etc/systemd/system',
  sysusers: '/etc/sysusers.d/cpr.conf',
  tmpfiles: '/etc/tmpfiles.d/cpr.conf',
  admin: '/usr/local/sbin/cpr-admin',
  programs: '/opt/cpr-temporal',
  database: '/var/lib/cpr-postgresql/data',
  databaseSocket: '/run/cpr-postgresql',
} as const;

export const units = {
  postgres: 'cpr-postgresql.service',
  temporal: 'cpr-temporal.service',
  worker: 'cpr-worker.service',
  serve: 'cpr-serve.service',
  renewal: 'cpr-certificates.service',
  timer: 'cpr-certificates.timer',
} as const;

/** Runs both Temporal and its database. */
export const TEMPORAL_USER = 'cpr-temporal';

export const DEFAULT_TEMPORAL_PORT = 7233;
export const DEFAULT_METRICS = '127.0.0.1:9464';
export const DEFAULT_PAGE_PORT = 8443;

/** Two ports for each of four services, and one for metrics. */
export function temporalPorts(first: number): number[] {
  return Array.from({ length: 9 }, (_, index) => first + index);
}
