import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import type { Cluster } from '@kubernetes/client-node';
import { loadKubeconfig, readKubeconfig } from '../../../activities/connections/api/kubeconfig.ts';
import { clientFor, type Kubernetes } from '../../../activities/connections/api/kubernetes.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import { messageOf, withPeriod } from '../../../domain/text.ts';
import { exists } from '../../../lib/files.ts';
import { setupFailed, setupRefused } from '../error.ts';

/** An administrator's API connection. The credential never leaves this process. */
export interface Admin {
  api: Kubernetes;
  /** API endpoint settings, without credentials. */
  endpoint: Endpoint;
}

export interface Endpoint {
  server: string;
  /** CA bundle (PEM). */
  authorities: string;
  tlsServerName?: string;
  proxyUrl?: string;
}

export interface AdminOptions {
  kubeconfig?: string | undefined;
  context?: string | undefined;
  env: NodeJS.ProcessEnv;
  signal: AbortSignal;
}

const CALL_TIMEOUT_MS = 15_000;

export async function connectAsAdmin(options: AdminOptions): Promise<Admin> {
  const { context, signal } = options;
  const kubeconfig = await findKubeconfig(options);
  const cluster = findCluster(kubeconfig, context);
  const endpoint = await endpointOf(cluster, kubeconfig);
  // This reads the file and runs its credential plugin, but does not contact the cluster yet.
  const target = await readKubeconfig(kubeconfig, { context }).catch((error: unknown) => {
    throw setupFailed(
      withPeriod(`Cannot use the ${messageOf(error)}`),
      'Correct this, or specify a different admin kubeconfig with --kubeconfig.',
    );
  });
  const api = clientFor(target, { signal, timeoutMs: CALL_TIMEOUT_MS });
  return { api, endpoint };
}

/** Uses the same lookup as `kubectl`, but does not merge several files in KUBECONFIG. */
async function findKubeconfig({ kubeconfig, env }: AdminOptions): Promise<string> {
  if (kubeconfig !== undefined) return requireFile(resolve(kubeconfig), ' (set by --kubeconfig)');
  const named = (env['KUBECONFIG'] ?? '').split(delimiter).filter((file) => file !== '');
  if (named.length > 1) {
    throw setupRefused(
      `KUBECONFIG lists ${named.length} files, which may point to different clusters.`,
      'Select one with --kubeconfig.',
    );
  }
  if (named[0] !== undefined) return requireFile(resolve(named[0]), ' (set by KUBECONFIG)');
  return requireFile(join(env['HOME'] || homedir(), '.kube', 'config'), ', and KUBECONFIG is not set');
}

async function requireFile(file: string, by: string): Promise<string> {
  if (await exists(file)) return file;
  throw setupFailed(
    `The kubeconfig ${file} was not found${by}.`,
    "Specify an administrator's kubeconfig with --kubeconfig. If the cluster is down or you have none, run `cpr rescue user@master` first.",
  );
}

function findCluster(kubeconfig: string, context: string | undefined): Cluster {
  const config = readConfig(kubeconfig);
  const name = context ?? config.getCurrentContext();
  const cluster = config.getCluster(config.getContextObject(name)?.cluster ?? '');
  if (cluster) return cluster;
  const known = config.getContexts().map((one) => one.name);
  throw setupFailed(
    `${kubeconfig} has no context ${name || 'set as current-context'}.`,
    known.length > 0 ? `Select one with --context: ${known.join(', ')}` : 'Use a different kubeconfig.',
  );
}

function readConfig(kubeconfig: string) {
  try {
    return loadKubeconfig(kubeconfig);
  } catch (error) {
    // Omit the parser's message: it may quote the file, which contains a credential.
    throw setupFailed(`${kubeconfig} is not a valid kubeconfig (${(error as Error).name}).`);
  }
}

async function endpointOf(cluster: Cluster, kubeconfig: string): Promise<Endpoint> {
  const { server, caData, caFile, skipTLSVerify, tlsServerName, proxyUrl } = cluster;
  if (skipTLSVerify || (caData === undefined && caFile === undefined)) {
    const what = skipTLSVerify ? 'skips TLS verification' : 'has no certificate authority';
    throw setupRefused(
      `${kubeconfig} ${what}, so \`cpr\` cannot determine which CA to trust.`,
      'Use a kubeconfig with `certificate-authority-data`, such as the one created by the installer or by kubeadm.',
      server,
    );
  }
  if (proxyUrl !== undefined && /\/\/[^/]*@/.test(proxyUrl)) {
    throw setupRefused(
      `The \`proxy-url\` in ${kubeconfig} contains a password, which \`cpr\` does not store.`,
      'Use a proxy that needs no password.',
    );
  }
  return {
    server: server.replace(/\/+$/, ''),
    authorities: await readCaBundle(cluster, kubeconfig),
    ...ifDefined({ tlsServerName, proxyUrl }),
  };
}

async function readCaBundle({ caData, caFile = '' }: Cluster, kubeconfig: string): Promise<string> {
  if (caData !== undefined) return Buffer.from(caData, 'base64').toString('utf8');
  return readFile(caFile, 'utf8').catch((error: Error) => {
    throw setupFailed(
      `Cannot read the \`certificate-authority\` file of ${kubeconfig}: ${error.message}`,
      'Provide the file, or use a kubeconfig with `certificate-authority-data`.',
    );
  });
}
