import { currentAddress } from '../../node/address.ts';
import type { NodeFile } from '../../node/files.ts';
import { type LabSettings, MASTERS } from '../../settings.ts';

export const HAPROXY_CONFIG = 'etc/haproxy/haproxy.cfg';

/** The API's endpoint: haproxy on `infra`, which checks /readyz of each master like OpenShift's load balancer. */
export function endpointFiles(settings: LabSettings, endpoint?: Endpoint): NodeFile[] {
  return [
    { path: HAPROXY_CONFIG, content: haproxyConfig(settings, endpoint) },
    {
      path: 'etc/systemd/system/multi-user.target.wants/haproxy.service',
      link: '/usr/lib/systemd/system/haproxy.service',
    },
    { path: 'etc/systemd/system/containerd.service', link: '/dev/null' },
  ];
}

export interface Endpoint {
  /** Default: all masters. */
  masters?: readonly string[];
  /** Drops one in N new connections. */
  dropsOneIn?: number;
  /** The port of the API servers. */
  port?: number;
  /** False checks only the TLS handshake, for API servers that reject anonymous requests. */
  checksReadiness?: boolean;
}

/** Uses the masters' current addresses. */
export function haproxyConfig(
  settings: LabSettings,
  { masters = MASTERS, dropsOneIn, port = 6443, checksReadiness = true }: Endpoint = {},
): string {
  const drop =
    dropsOneIn === undefined ? '' : `    tcp-request connection reject if { rand(${dropsOneIn}) 0 }\n`;
  const servers = masters.map((node) => `    server ${node} ${currentAddress(settings, node)}:${port}`);
  const check = checksReadiness ? '    option httpchk GET /readyz\n' : '';
  return `global
    maxconn 2000
    log /dev/log local0
defaults
    mode tcp
    log global
    option dontlognull
    option redispatch
    timeout connect 2s
    timeout client 24h
    timeout server 24h
    timeout check 3s
frontend api
    bind *:6443
${drop}    default_backend masters
backend masters
    balance roundrobin
${check}    default-server check check-ssl verify none inter 1s fall 2 rise 2 on-marked-down shutdown-sessions
${servers.join('\n')}
`;
}
