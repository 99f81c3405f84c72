import assert from 'node:assert/strict';
import { notReady } from '../../../lab/cluster/api/health.ts';
import { isApiServerReady, leaseOf, on } from '../../../lab/faults/shared/node-health.ts';
import type { Lab } from '../../../lab/lab.ts';
import { poll } from '../../../lib/wait.ts';
import { untilWorking } from '../../lab/faults/random-edits.ts';
import { type Invariant, requireNone } from './violation.ts';

/** Throws unless it holds. */
type Probe = (lab: Lab, node: string) => Promise<unknown>;

const shell =
  (script: string): Probe =>
  (lab, node) =>
    on(lab, node, 'timeout', '10', 'bash', '-ec', script);

const kubeletResponds = shell("curl -fsS --noproxy '*' http://127.0.0.1:10248/healthz");
const runtimeResponds = shell('crictl --timeout=9s ps');
const kubeletHasCertificate = shell(
  'openssl x509 -checkend 86400 -in /var/lib/kubelet/pki/kubelet-client-current.pem',
);
const certificatesAreRenewed = shell(
  'for file in /etc/kubernetes/pki/{,etcd/}*.crt; do openssl x509 -checkend 2592000 -in $file; done',
);
const memberCommits: Probe = (lab, node) =>
  lab.etcdctl(node, ['put', '/control-plane-recovery-test/probe', node]);
const nodeIsReady: Probe = async (lab, node) => assert.equal(await notReady(lab.api, [node]), true);

const allMastersVote: Probe = async (lab, node) => {
  const members = (await lab.etcdctl(node, ['member', 'list'])).trim().split('\n');
  const voters = members.map((line) => /, started, (\S+), .*, false$/.exec(line)?.[1] ?? line);
  assert.deepEqual(voters.toSorted(), lab.masters);
};

const leasesAreRenewed: Probe = async (lab, node) => {
  const leases = {
    [node]: 'kube-node-lease',
    'kube-controller-manager': 'kube-system',
    'kube-scheduler': 'kube-system',
  };
  for (const [name, namespace] of Object.entries(leases)) {
    const { renewTime = '' } = await leaseOf(lab, namespace, name);
    assert.ok(
      Date.now() - Date.parse(renewTime) < 20_000,
      `the Lease ${name} was last renewed at ${renewTime}`,
    );
  }
};

const anyMemberCommits: Probe = (lab) => Promise.any(lab.masters.map((node) => memberCommits(lab, node)));
const etcdIsWhole = [memberCommits, allMastersVote, isApiServerReady];

/** What "recovered" promises about a plan's target. The cluster may still have another fault. */
const promises: Record<string, Probe[]> = {
  KubeletRestart: [kubeletResponds, runtimeResponds],
  KubeletAuthRecovery: [kubeletResponds, kubeletHasCertificate],
  ConfigurationRepair: [kubeletResponds, runtimeResponds],
  ConfigurationRollback: [
    kubeletResponds,
    runtimeResponds,
    kubeletHasCertificate,
    memberCommits,
    isApiServerReady,
    nodeIsReady,
    leasesAreRenewed,
  ],
  ControlPlaneCertificates: [certificatesAreRenewed, isApiServerReady],
  EtcdSpace: [anyMemberCommits],
  EtcdRecovery: etcdIsWhole,
  EtcdQuorumRestore: etcdIsWhole,
  Cleanup: [],
};

const everything = [...new Set(Object.values(promises).flat())];

export function checkRecovered(
  lab: Lab,
  { runbook, target }: { runbook: string; target: string },
  approvedScreen: string,
  withinMs: number,
): Promise<void> {
  // A kubelet without a certificate needs a second run.
  const isRuntimeOnly = approvedScreen.includes('Recovered when the container runtime');
  const named = lab.masters.filter((node) => target.includes(node));
  return check(
    'recovered is true',
    lab,
    named.length > 0 ? named : lab.masters,
    isRuntimeOnly ? [runtimeResponds] : (promises[runbook] ?? everything),
    withinMs,
  );
}

/** Allows for one renewal of a kubelet's Lease. */
export function checkHealthy(lab: Lab): Promise<void> {
  return check('healthy is true', lab, lab.masters, everything, 15_000);
}

/** Repeats the probes by which a random edit counted as a fault. A pod's status lags behind its container. */
export async function checkWorksAgain(lab: Lab, node: string): Promise<void> {
  const why = await untilWorking(lab, node, 45_000);
  requireNone('healthy is true', why === undefined ? [] : [why]);
}

async function check(
  invariant: Invariant,
  lab: Lab,
  nodes: readonly string[],
  probes: Probe[],
  timeoutMs: number,
) {
  const failures = async () => {
    const results = await Promise.allSettled(
      nodes.flatMap((node) => probes.map((probe) => probe(lab, node))),
    );
    return results.flatMap((result) => (result.status === 'rejected' ? String(result.reason) : []));
  };
  requireNone(
    invariant,
    await poll(failures, { until: ({ length }) => length === 0, everyMs: 2000, timeoutMs }),
  );
}
