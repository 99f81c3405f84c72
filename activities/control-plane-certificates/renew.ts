import type { ActivityResult } from '../../domain/run/activities.ts';
import {
  type MasterRenewal,
  renewalDirectory,
  type RenewalPlanInput,
} from '../../domain/runbooks/control-plane-certificates/parameters.ts';
import { listOf } from '../../domain/text.ts';
import { poll } from '../../lib/wait.ts';
import { runScript } from '../cluster/kubelet/run-script.ts';
import { failure, messageOf } from '../common/failure.ts';
import { reportWaiting } from '../common/heartbeat.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { readFaults } from './inspect.ts';

const RENEWAL_MS = 200_000;

/** Copies the files that the run replaces to its directory on each master. Never overwrites. */
export async function backUpCertificates(
  access: ClusterAccess,
  { pins: params }: RenewalPlanInput,
): Promise<ActivityResult> {
  const { runId, masters } = params;
  const { changed, names } = await onEach(masters, ({ node, certificates }) =>
    runScript(access, { node, runId }, 'back-up-certificates.sh', certificates),
  );
  const sentence = `the certificates on ${names} are backed up in ${renewalDirectory(runId)}/backup`;
  return { changed, sentence };
}

/** Renews the planned certificates on all masters, once per run. Restarts nothing. */
export async function renewWithKubeadm(
  access: ClusterAccess,
  { pins: params }: RenewalPlanInput,
): Promise<ActivityResult> {
  const { runId, masters } = params;
  reportWaiting(['for kubeadm to generate keys and certificates']);
  const { changed } = await onEach(masters, ({ node, certificates }) =>
    runScript(access, { node, runId }, 'renew-certificates.sh', certificates, { timeoutMs: RENEWAL_MS }),
  );
  const renewed = masters.filter(({ certificates }) => certificates.length > 0).map(({ node }) => node);
  if (renewed.length === 0) return { changed, sentence: 'only kubelet certificates need renewal' };
  return { changed, sentence: `the certificates on ${listOf(renewed)} are renewed` };
}

/** Issues the planned kubelet certificates and restarts those kubelets, once per run; unless urgent, one at a time. */
export async function renewKubeletCertificates(
  access: ClusterAccess,
  { pins: { runId, masters, mode } }: RenewalPlanInput,
): Promise<ActivityResult> {
  const planned = masters.filter(({ kubelet }) => kubelet);
  const renew = ({ node }: MasterRenewal) => runScript(access, { node, runId }, 'renew-kubelet.sh');
  let changed = false;
  // In an outage, one master that fails must not keep the others down.
  if (mode === 'urgent') ({ changed } = await onEach(planned, renew));
  else
    for (const master of planned) {
      await awaitOtherMasters(access, master.node);
      if ((await renew(master)).changed) changed = true;
    }
  const names = listOf(planned.map(({ node }) => node));
  return { changed, sentence: `the kubelet on ${names} was restarted with a new certificate` };
}

/** Runs on all masters at once. A failure is thrown only after all have finished, so that no script is left running. */
async function onEach(
  masters: MasterRenewal[],
  work: (master: MasterRenewal) => Promise<{ changed: boolean }>,
) {
  const calls = masters.map(work);
  await Promise.allSettled(calls);
  const results = await Promise.all(calls);
  return { changed: results.some(({ changed }) => changed), names: listOf(masters.map(({ node }) => node)) };
}

/** Returns `well`, or why this master must keep running. */
export async function checkOtherMasters(access: ClusterAccess, node: string): Promise<string> {
  const others = Object.keys(access.cluster.masters).filter((name) => name !== node);
  const faults = await Promise.all(
    others.map(async (name) => {
      try {
        return (await readFaults(access, name)).map((fault) => `waiting for ${name}, where ${fault}`);
      } catch (error) {
        access.signal.throwIfAborted();
        return [`waiting for ${name}, which could not be checked: ${messageOf(error)}`];
      }
    }),
  );
  return faults.flat()[0] ?? 'well';
}

/** Throws `NotYetHealthy` after a minute. */
async function awaitOtherMasters(access: ClusterAccess, node: string): Promise<void> {
  const others = await poll(() => checkOtherMasters(access, node), {
    until: (result) => result === 'well',
    onWait: (reason) => reportWaiting([`for the other masters to be healthy (now: ${reason})`]),
    everyMs: 1000,
    timeoutMs: 60_000,
    signal: access.signal,
  });
  if (others !== 'well') throw failure('NotYetHealthy', `${node} was not changed: ${others}`);
}
