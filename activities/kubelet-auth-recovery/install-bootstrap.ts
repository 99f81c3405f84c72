import { bootstrapNamespace, bootstrapRequester } from '../../domain/cluster/kubelet/names.ts';
import type { ActivityResult, RunRef } from '../../domain/run/activities.ts';
import { runScript } from '../cluster/kubelet/run-script.ts';
import { failure } from '../common/failure.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import { readBootstrapSecret } from '../connections/objects/reads.ts';
import { createToken } from '../connections/objects/writes.ts';
import { bootstrapKubeconfig, type BootstrapParts, claimsOf } from './bootstrap-file.ts';

const bootstrapAccount = { namespace: bootstrapNamespace, name: 'node-bootstrapper' };
const TOKEN_SECONDS = 3600;
/** A token that expires sooner is replaced, because the kubelet still needs it after the next steps. */
const MIN_VALID_MS = 20 * 60_000;

/**
 * A token cannot be read back. If a worker dies between creating and writing one, the next attempt creates another; the
 * first is stored nowhere and expires within an hour. A token that this run already installed is kept if it is valid
 * for long enough.
 */
export async function installBootstrapCredential(
  access: ClusterAccess,
  input: RunRef & { expectedBootstrapSha256: string; server: string; caSha256: string; source?: string },
): Promise<ActivityResult & { sha256: string; expiresAt: string }> {
  const { node, expectedBootstrapSha256 } = input;
  const current = await readNodeBootstrap(access, input);
  if (isStillValid(current)) {
    const { sha256, expiresAt = '' } = current;
    const sentence = `${node} already has the new bootstrap credential; it is valid until ${expiresAt}`;
    return { changed: false, sentence, sha256, expiresAt };
  }
  if (!mayReplace(current, expectedBootstrapSha256)) {
    throw failure(
      'PreconditionFailed',
      `${node}: the bootstrap kubeconfig changed after approval (${current.sha256})`,
    );
  }
  const { token, expiresAt } = await mintToken(access);
  const written = await write(access, input, expectedBootstrapSha256, { ...current, token });
  const sentence = `${node} has a new bootstrap credential for node-bootstrapper, valid until ${expiresAt}`;
  return { ...written, sentence, expiresAt };
}

/** Installs the non-expiring token from the node-bootstrapper-token secret, so the kubelet can recover on its own. */
export async function installDurableBootstrap(
  access: ClusterAccess,
  input: RunRef & { server: string; caSha256: string; source?: string; expectedBootstrapSha256?: string },
): Promise<ActivityResult & { sha256: string }> {
  const { node } = input;
  const current = await readNodeBootstrap(access, input);
  if (current.durable && current.accepted && current.sameCluster && current.subject === bootstrapRequester) {
    const sentence = `${node} already has a non-expiring bootstrap kubeconfig that the API server accepts`;
    return { changed: false, sentence, sha256: current.sha256 };
  }
  if (!mayReplace(current, input.expectedBootstrapSha256)) {
    throw failure(
      'PreconditionFailed',
      `${node}: the bootstrap kubeconfig is neither from this run nor the one approved for replacement`,
    );
  }
  const token = await readDurableToken(access);
  const written = await write(access, input, current.sha256, { ...current, token });
  const sentence = `${node} has a non-expiring bootstrap kubeconfig from node-bootstrapper-token that the API server accepts`;
  return { ...written, sentence };
}

function mayReplace({ ours, sha256, foundSha256 }: NodeBootstrap, approved: string | undefined): boolean {
  return ours || (approved !== undefined && [sha256, foundSha256].includes(approved));
}

function isStillValid(current: NodeBootstrap): boolean {
  return current.ours && current.accepted && current.sameCluster && (current.validForMs ?? 0) > MIN_VALID_MS;
}

/** The script tests the new file against the API before installing it. */
async function write(
  access: ClusterAccess,
  run: BootstrapParameters,
  expected: string,
  content: BootstrapParts,
): Promise<{ sha256: string; changed: boolean }> {
  const input = bootstrapKubeconfig(content);
  const { changed, values } = await runScript(access, run, 'install-bootstrap.sh', [expected], { input });
  return { changed, sha256: values['sha256'] ?? '' };
}

async function mintToken(access: ClusterAccess): Promise<{ token: string; expiresAt: string }> {
  const { status } = await withApi(access, (api) => createToken(api, bootstrapAccount, TOKEN_SECONDS));
  const token = status?.token ?? '';
  const claims = claimsOf(token);
  if (claims?.subject !== bootstrapRequester || claims.expires === undefined) {
    throw failure(
      'PreconditionFailed',
      `the API server did not return a short-lived token for ${bootstrapRequester}`,
    );
  }
  return { token, expiresAt: new Date(claims.expires * 1000).toISOString() };
}

async function readDurableToken(access: ClusterAccess): Promise<string> {
  const secret = await withApi(access, readBootstrapSecret);
  const token = Buffer.from(secret?.data?.['token'] ?? '', 'base64').toString('utf8');
  const fault = durableTokenFault(claimsOf(token));
  if (fault !== undefined)
    throw failure('PreconditionFailed', `secret node-bootstrapper-token contains ${fault}`);
  return token;
}

function durableTokenFault(claims: ReturnType<typeof claimsOf>): string | undefined {
  if (!claims) return 'no token';
  if (claims.subject !== bootstrapRequester) return `a token for ${claims.subject}`;
  return claims.expires === undefined ? undefined : 'a token that expires';
}

/** Output of `read-bootstrap.sh`: the inputs for a new bootstrap kubeconfig, and the state of the current one. */
interface NodeBootstrap extends Omit<BootstrapParts, 'token'> {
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
interface BootstrapParameters extends RunRef {
  server: string;
  caSha256: string;
  /** The kubeconfig on the node that contains them. Defaults to the kubelet's own. */
  source?: string;
}

/**
 * Throws `PreconditionFailed` if the server and CA on the node are not the approved ones or do not match each other,
 * and `OutcomeUnknown` if the server did not respond.
 */
async function readNodeBootstrap(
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
    const detail = value('postconditionDetail');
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
