import { matchCsr } from '../../../domain/cluster/kubelet/csr.ts';
import type { ClientCsr } from '../../../domain/cluster/observation.ts';
import { labelOf } from '../../../domain/pages/labels.ts';
import type { NodeRef } from '../../../domain/run/activities.ts';
import { nodeScripts } from '../../../domain/run/node-scripts.ts';
import { failure } from '../../common/failure.ts';
import type { KubeletActivities } from '../../kubelet-auth-recovery/activities.ts';
import { codeWithHash } from '../../shell/scripts.ts';
import { kubeletCsr } from '../observations/control-plane.ts';
import { nodeIn, type SimulatedCluster, type SimulatedNode } from '../state.ts';

/** Simulated KubeletAuthRecovery actions. Like the real ones, they check first, so they are idempotent. */
export function simulatedKubeletActions(cluster: SimulatedCluster, clock: () => Date) {
  return {
    backUpKubelet: async (input) => {
      const { node: name, runId } = input;
      const node = approvedNode(cluster, input);
      const backup = { directory: `/var/lib/kubelet-recovery/${runId}`, manifestSha256: 'cc'.repeat(32) };
      if (node.backups[runId]) return { ...unchanged(`The backup of ${name} already exists.`), ...backup };
      node.backups[runId] = { ...node.bootstrap };
      return { ...change(cluster, `back up ${name}`, `Backed up the credentials of ${name}.`), ...backup };
    },

    installBootstrapCredential: async (input) => {
      const { node: name, runId, expectedBootstrapSha256 } = input;
      const node = approvedNode(cluster, input);
      const expiresAt = new Date(clock().getTime() + 3_600_000).toISOString();
      const { kind, by, sha256 } = node.bootstrap;
      if (kind === 'temporary' && by === runId)
        return {
          ...unchanged(`${name} already has a bootstrap credential from this run.`),
          sha256,
          expiresAt,
        };
      if (sha256 !== expectedBootstrapSha256)
        throw failure(
          'PreconditionFailed',
          `the bootstrap kubeconfig on ${name} changed since its replacement was approved`,
        );
      node.bootstrap = { sha256: '0a'.repeat(32), kind: 'temporary', by: runId };
      const sentence = `Wrote a one-hour bootstrap credential to ${name}.`;
      const done = change(cluster, `install bootstrap ${name}`, sentence);
      return { ...done, sha256: node.bootstrap.sha256, expiresAt };
    },

    recordCsrs: async () => {
      if (!cluster.apiReachable) throw failure('ApiUnreachable', 'connect ECONNREFUSED');
      return { uids: cluster.csrs.map(({ uid }) => uid), at: clock().toISOString() };
    },

    restartKubelet: async (input) => {
      const { node: name, runId, attempt } = input;
      const node = approvedNode(cluster, input);
      const restart = `${runId}/${attempt}`;
      if (node.restarts.includes(restart)) {
        const sentence = `The kubelet on ${name} was already restarted.`;
        return { ...unchanged(sentence), startedAt: node.startedAt };
      }
      node.restarts.push(restart);
      return restartKubeletOn(cluster, name, clock());
    },

    approveKubeletCsr: async ({ node: name, ...approval }) => {
      if (reachableNode(cluster, name).certificate === 'present')
        return { ...unchanged(`${name} already has its own certificate.`), name: '', uid: '' };
      const found = matchCsr(cluster.csrs, approval);
      if (found.match === 'none') throw failure('CsrNotYetThere', `no CSR from ${name} since the restart`);
      if (found.match === 'several') {
        const names = found.csrs.map((csr) => csr.name).join(', ');
        throw failure('TwoMatchingCsrs', `${found.csrs.length} CSRs match: ${names}`);
      }
      if (!cluster.signerAlive) throw failure('CsrNotIssued', 'the CSR is approved but not issued');
      const { csr } = found;
      const request = { name: csr.name, uid: csr.uid };
      if (csr.state === 'Approved') return { ...unchanged(`${csr.name} was already approved.`), ...request };
      Object.assign(csr, { state: 'Approved', issued: true });
      // A kubelet has the key for its newest CSR only, so it cannot use a certificate issued for any other.
      const newest = cluster.csrs.findLast(({ commonName }) => commonName === csr.commonName);
      if (newest === csr) authenticate(cluster, name, clock());
      return { ...change(cluster, `approve ${csr.uid}`, `Approved ${csr.name}.`), ...request };
    },

    installDurableBootstrap: async (input) => {
      const { node: name, runId, expectedBootstrapSha256 } = input;
      const node = approvedNode(cluster, input);
      const sha256 = 'd0'.repeat(32);
      if (node.bootstrap.kind === 'durable')
        return { ...unchanged(`${name} already has a long-lived bootstrap kubeconfig.`), sha256 };
      if (node.bootstrap.by !== runId && node.bootstrap.sha256 !== expectedBootstrapSha256)
        throw failure(
          'PreconditionFailed',
          `the bootstrap kubeconfig on ${name} was not written by run ${runId}`,
        );
      node.bootstrap = { sha256, kind: 'durable', by: runId };
      return {
        ...change(cluster, `graduate ${name}`, `Wrote the long-lived bootstrap kubeconfig to ${name}.`),
        sha256,
      };
    },

    restoreKubeletBackup: async (input) => {
      const { node: name, runId } = input;
      const node = approvedNode(cluster, input);
      const backup = node.backups[runId];
      if (!backup) return unchanged(`Run ${runId} has no backup on ${name}, so it changed nothing there.`);
      node.concluded[runId] = 'put back';
      if (node.bootstrap.sha256 === backup.sha256)
        return unchanged(`The bootstrap kubeconfig on ${name} was not changed.`);
      node.bootstrap = { ...backup };
      return change(cluster, `restore ${name}`, `Restored the bootstrap kubeconfig on ${name}.`);
    },

    concludeRun: async (input) => {
      const { node: name, runId, how } = input;
      const node = approvedNode(cluster, input);
      if (node.bootstrap.kind === 'temporary' && node.bootstrap.by === runId)
        throw failure('PreconditionFailed', `the temporary credential of run ${runId} is still on ${name}`);
      if (node.concluded[runId] !== undefined && !node.halfWritten[runId])
        return unchanged(`Run ${runId} had already finished.`);
      if (node.backups[runId]) node.concluded[runId] ??= how;
      delete node.halfWritten[runId];
      // Not recorded as an effect, because it does not change the control plane.
      return { changed: true, sentence: `Run ${runId} is marked as "${labelOf(how)}".` };
    },
  } satisfies Partial<KubeletActivities>;
}

export function reachableNode(cluster: SimulatedCluster, name: string): SimulatedNode {
  const node = nodeIn(cluster, name);
  if (!node.sshReachable) throw failure('NodeUnreachable', `ssh ${name}: connect: Connection refused`);
  return node;
}

/** For actions that run node scripts. Refuses if the worker does not have the approved scripts. */
export function approvedNode(
  cluster: SimulatedCluster,
  { node: name, scripts }: NodeRef & { scripts?: Record<string, string> },
): SimulatedNode {
  const node = reachableNode(cluster, name);
  if (areAvailable(cluster, scripts)) return node;
  const sentence = `${name}: this worker does not have the approved node scripts; start a worker of the approved version, then retry`;
  throw failure('PreconditionFailed', sentence);
}

/** After a worker upgrade, the approved scripts may be from an earlier release. */
function areAvailable({ scripts }: SimulatedCluster, approved: Record<string, string> = {}): boolean {
  const names = nodeScripts.filter((name) => approved[name] !== undefined);
  return (
    names.length > 0 &&
    names.every(
      (name) => approved[name] === scripts[name] || codeWithHash(name, approved[name]) !== undefined,
    )
  );
}

/** A kubelet with a certificate just runs. Without one, it submits a CSR if its bootstrap credential is accepted. */
export function startKubelet(cluster: SimulatedCluster, name: string, now: Date): void {
  const node = nodeIn(cluster, name);
  node.kubeletActive = true;
  if (node.hangs === 'kubelet') delete node.hangs;
  node.starts += 1;
  node.startedAt = now.toISOString();
  if (node.certificate === 'present') authenticate(cluster, name, now);
  else if (node.lent === 'kubeconfig') {
    node.runsAsAdmin = true;
    node.mirrorPodsSince = now.toISOString();
  } else if (node.bootstrap.kind === 'admin') {
    // The controller manager automatically approves CSRs from cluster-admin.
    if (cluster.signerAlive) authenticate(cluster, name, now);
  } else if (node.bootstrap.kind !== 'rejected') cluster.csrs.push(newCsr(cluster, name, now));
}

export function restartKubeletOn(cluster: SimulatedCluster, name: string, now: Date) {
  startKubelet(cluster, name, now);
  const done = change(cluster, `restart ${name}`, `Restarted the kubelet on ${name}.`);
  return { ...done, startedAt: now.toISOString() };
}

export function newCsr(cluster: SimulatedCluster, node: string, now = new Date()): ClientCsr {
  const taken = cluster.csrs.map(({ name }) => Number(/^csr-(\d+)$/.exec(name)?.[1] ?? 0));
  const number = Math.max(cluster.csrs.length, ...taken) + 1;
  return kubeletCsr(node, { name: `csr-${number}`, uid: `uid-csr-${number}`, createdAt: now.toISOString() });
}

export function authenticate(cluster: SimulatedCluster, name: string, now: Date): void {
  const node = nodeIn(cluster, name);
  node.certificate = 'present';
  node.mirrorPodsSince = now.toISOString();
}

export function change(cluster: SimulatedCluster, effect: string, sentence: string) {
  cluster.effects.push(effect);
  return { changed: true, sentence };
}

export function unchanged(sentence: string) {
  return { changed: false, sentence };
}
