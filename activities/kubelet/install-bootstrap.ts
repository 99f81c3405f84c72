import { bootstrapNamespace, bootstrapRequester } from '../../domain/cluster/kubelet/names.ts';
import type { ActivityResult, RunRef } from '../../domain/run/activities.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import { readBootstrapSecret } from '../connections/objects/reads.ts';
import { createToken } from '../connections/objects/writes.ts';
import { failure } from '../failure.ts';
import { bootstrapKubeconfig, type BootstrapParts, claimsOf } from './bootstrap-file.ts';
import { type BootstrapParameters, type NodeBootstrap, readNodeBootstrap } from './read-bootstrap.ts';
import { runScript } from './run-script.ts';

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
