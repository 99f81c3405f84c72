import { parse, stringify } from 'yaml';
import { z } from 'zod';
import type { ApiTarget } from '../../../activities/connections/api/kubeconfig.ts';
import { DialedAgent } from '../../../activities/connections/api/route.ts';
import { isHostName } from '../../../domain/cluster/master-entry.ts';
import { perPlatform } from '../../../domain/platform/index.ts';
import { parsePem } from '../../../lib/pem.ts';
import type { Login } from '../ssh/login.ts';

/** The admin kubeconfig that names the cluster's API endpoint. */
export const adminKubeconfigOn = perPlatform({
  kubeadm: '/etc/kubernetes/admin.conf',
  openshift:
    '/etc/kubernetes/static-pod-resources/kube-apiserver-certs/secrets/node-kubeconfigs/lb-int.kubeconfig',
});

/** A master's admin credential. It exists only in memory. */
export interface Credential {
  clusterName: string;
  server: URL;
  tls: { ca: Buffer; cert: Buffer; key: Buffer };
  expiresAt: number;
}

const data = z.string().transform((text) => Buffer.from(text, 'base64'));
const named = z.array(z.looseObject({ name: z.string() }));
const kubeconfig = z.object({
  'current-context': z.string(),
  contexts: named,
  clusters: named,
  users: named,
});
const context = z.object({ cluster: z.string(), user: z.string() });
const cluster = z.object({ server: z.url({ protocol: /^https$/ }), 'certificate-authority-data': data });
const user = z.object({ 'client-certificate-data': data, 'client-key-data': data });

/**
 * Reads only embedded certificates. A general kubeconfig loader would let a master run a credential plugin, or read a
 * file, on this machine. Returns undefined instead of the parser's error, which may quote the key.
 */
export function parseCredential(text: string): Credential | undefined {
  try {
    const file = kubeconfig.parse(parse(text, { logLevel: 'error' }));
    const names = context.parse(
      file.contexts.find(({ name }) => name === file['current-context'])?.['context'],
    );
    const endpoint = cluster.parse(file.clusters.find(({ name }) => name === names.cluster)?.['cluster']);
    const pair = user.parse(file.users.find(({ name }) => name === names.user)?.['user']);
    const tls = {
      ca: endpoint['certificate-authority-data'],
      cert: pair['client-certificate-data'],
      key: pair['client-key-data'],
    };
    const server = new URL(endpoint.server);
    const expiresAt = parsePem(tls.cert)?.validToDate.getTime();
    if (expiresAt === undefined || !isHostName(hostOf(server))) return undefined;
    return { clusterName: names.cluster, server, tls, expiresAt };
  } catch {
    return undefined;
  }
}

export function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[(.*)\]$/, '$1');
}

/** Connects to the API endpoint through the master, because this machine often cannot reach it directly. */
export function targetThrough(login: Login, { server, tls }: Credential): ApiTarget {
  const agent = new DialedAgent(() => login.dial(hostOf(server), Number(server.port || 443)));
  return { server: server.origin, tls, agent, close: () => agent.destroy() };
}

/**
 * Builds a kubeconfig for use outside the cluster. Replaces OpenShift's internal name and Kubespray's
 * loopback address, which work only inside it.
 */
export function kubeconfigText(name: string, { server, tls }: Credential, master: string): string {
  const url = server.origin
    .replace('//api-int.', '//api.')
    .replace(
      /(?<=\/\/)(127\.0\.0\.1|localhost|\[::1\])(?=:|$)/,
      master.includes(':') ? `[${master}]` : master,
    );
  const [ca, cert, key] = [tls.ca, tls.cert, tls.key].map((pem) => pem.toString('base64'));
  const endpoint = {
    server: url,
    // The bundle has only the cluster's own signers, and a site may serve its own certificate under the external name.
    ...(server.hostname.startsWith('api-int.') && { 'tls-server-name': server.hostname }),
    'certificate-authority-data': ca,
  };
  return stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: endpoint }],
    users: [{ name: `${name}-admin`, user: { 'client-certificate-data': cert, 'client-key-data': key } }],
    contexts: [{ name, context: { cluster: name, user: `${name}-admin` } }],
    'current-context': name,
  });
}
