import type { RunRef } from '../../domain/run/activities.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { failure } from '../failure.ts';
import type { BootstrapParts } from './bootstrap-file.ts';
import { runScript } from './run-script.ts';

/** Output of `read-bootstrap.sh`: the inputs for a new bootstrap kubeconfig, and the state of the current one. */
export interface NodeBootstrap extends Omit<BootstrapParts, 'token'> {
  /** Hash of the current file, or `missing`. */
  sha256: string;
  /** Hash of the file in the run's backup, if the current file differs from it only in its CAs. */
  foundSha256?: string;
  /** Whether this run wrote the current file. Its CAs may have been updated since. */
  ours: boolean;
  accepted: boolean;
  durable: boolean;
  subject: string;
  /** Whether the file has the same server and CA as the kubelet's kubeconfig. */
  sameCluster: boolean;
  /** Measured by the node's clock. Undefined if the token does not expire. */
  validForMs?: number;
  expiresAt?: string;
}

/** The approved server and CA. */
export interface BootstrapParameters extends RunRef {
  server: string;
  caSha256: string;
  /** The kubeconfig on the node that contains them. Defaults to the kubelet's own. */
  source?: string;
}

/**
 * Throws `PreconditionFailed` if the server and CA on the node are not the approved ones or do not match each other,
 * and `OutcomeUnknown` if the server did not respond.
 */
export async function readNodeBootstrap(
  access: ClusterAccess,
  parameters: BootstrapParameters,
): Promise<NodeBootstrap> {
  const { node, server, caSha256, source } = parameters;
  const args = source === undefined ? [] : [source];
  const { values } = await runScript(access, parameters, 'read-bootstrap.sh', args);
  const value = (key: string) => values[key] ?? '';
  if (value('server') !== server) {
    throw failure(
      'PreconditionFailed',
      `${node}: the kubeconfig points to ${value('server')}, not ${server}`,
    );
  }
  // The machine-config operator adds new API CAs to the kubeconfig, even during a run.
  if (value('caSha256') !== caSha256 && value('caBefore') !== caSha256) {
    throw failure('PreconditionFailed', `${node}: the CA in the kubeconfig is not the approved CA`);
  }
  if (value('proved') !== 'yes') {
    const detail = value('proofDetail');
    const untrusted = /x509|certificate/.test(detail);
    const message = `${node}: ${server} could not be verified with the CA in the kubeconfig: ${detail}`;
    throw failure(untrusted ? 'PreconditionFailed' : 'OutcomeUnknown', message);
  }
  return {
    server,
    tlsServerName: value('tlsServerName'),
    ca: value('ca'),
    sha256: value('sha256'),
    ...(values['foundSha256'] === undefined ? {} : { foundSha256: values['foundSha256'] }),
    ours: value('ours') === 'yes',
    accepted: value('accepted') === 'yes',
    durable: value('durable') === 'yes',
    subject: value('subject'),
    sameCluster: value('bootstrapServer') === server && value('bootstrapCaSha256') === value('caSha256'),
    ...validityOf(value('expires'), value('now')),
  };
}

function validityOf(expires: string, now: string): Pick<NodeBootstrap, 'validForMs' | 'expiresAt'> {
  if (!/^\d{1,12}$/.test(expires)) return {};
  const ms = Number(expires) * 1000;
  return { validForMs: ms - Number(now) * 1000, expiresAt: new Date(ms).toISOString() };
}
