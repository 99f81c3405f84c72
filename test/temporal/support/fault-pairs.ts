import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { hasQuorum } from '../../../activities/simulator/etcd/operator.ts';
import { newCsr } from '../../../activities/simulator/kubelet/actions.ts';
import { breakKubelet, healthyNode, nodeIn } from '../../../activities/simulator/state.ts';
import { chooseRecovery } from '../../../client/runs/choose-recovery.ts';
import { guardWorkflowId } from '../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import {
  breakMemberCertificate,
  changeMemberAddress,
  damageMemberData,
  etcdMasterIn,
  fillEtcd,
  healthyEtcd,
  type TestEtcd,
} from '../../activities/simulator/etcd/state.ts';
import { sendResponse, unsignedResponse } from './approvals/commands.ts';
import { checkHealth, codesOf } from './approvals/health-checks.ts';
import { type Runbook, untilFinished, untilState } from './recoveries.ts';
import { type Recoveries, serveClusters } from './served-clusters.ts';

/** The broken component. The first three are per master, and a master can have only one fault per component. */
type Part = 'credential' | 'process' | 'member' | 'certificates' | 'worker' | 'space' | 'quorum';
const onOneMaster = new Set<Part>(['credential', 'process', 'member']);

const faults: Record<string, [Part, (cluster: TestEtcd, node: string) => unknown]> = {
  'certificates-expired': ['certificates', expireCertificates],
  'kubelet-anonymous': [
    'credential',
    (cluster, node) => {
      breakKubelet(cluster, node);
      cluster.csrs = cluster.csrs.filter(({ commonName }) => !commonName.endsWith(node));
    },
  ],
  'kubelet-hung': ['process', (cluster, node) => (nodeIn(cluster, node).hangs = 'kubelet')],
  'kubelet-stopped': ['process', (cluster, node) => (nodeIn(cluster, node).kubeletActive = false)],
  'runtime-hung': ['process', (cluster, node) => (nodeIn(cluster, node).hangs = 'runtime')],
  'worker-stopped': ['worker', (cluster) => (nodeIn(cluster, 'worker-0').kubeletActive = false)],
  'etcd-full': ['space', (cluster) => fillEtcd(cluster)],
  'etcd-data-lost': ['member', (cluster, node) => damageMemberData(cluster, 'lost', node)],
  'etcd-data-corrupt': ['member', (cluster, node) => damageMemberData(cluster, 'corrupt', node)],
  'etcd-address-change': [
    'member',
    (cluster, node) => changeMemberAddress(cluster, node, `10.78.0.2${node.at(-1)}`),
  ],
  'etcd-bad-certificate': ['member', breakMemberCertificate],
  'etcd-bad-manifest': ['member', (cluster, node) => (etcdMasterIn(cluster, node).manifest = 'differs')],
  'etcd-quorum-lost': [
    'quorum',
    (cluster, survivor) => {
      for (const node of Object.keys(cluster.nodes))
        if (node !== survivor) damageMemberData(cluster, 'lost', node);
    },
  ],
};

export function expireCertificates(cluster: TestEtcd): void {
  for (const [name, node] of Object.entries(cluster.nodes)) {
    Object.assign(node, { certificate: 'missing', startedAt: new Date(Date.now() - 180_000).toISOString() });
    delete node.mirrorPodsSince;
    cluster.csrs.push(newCsr(cluster, name, new Date(Date.now() - 179_000)));
  }
}

/** The first fault is on master-1, the second on `node`. */
type Pair = [first: string, second: string, node: string];

function pairsOf(names: string[]): Pair[] {
  return names.flatMap((first, index) =>
    names.slice(index).flatMap((second) => {
      const [one, other] = [faults[first]![0], faults[second]![0]];
      const hasPlaces = onOneMaster.has(one) && (onOneMaster.has(other) || other === 'quorum');
      const nodes = [...(one === other ? [] : ['master-1']), ...(hasPlaces ? ['master-2'] : [])];
      return nodes.map((node): Pair => [first, second, node]);
    }),
  );
}

/** Pairs that no runbook may repair: a title pattern, the refusal or finding, and its advice. The first match applies. */
const refusals: [title: RegExp, reason: string, advice: RegExp][] = [
  [/^etcd-data-\S+ and etcd-quorum-lost$/, 'NothingToRestore', /--snapshot/],
  // The member returns with its old file.
  [/^etcd-full and etcd-bad-/, 'EtcdDatabaseLarge', /defragment/i],
  [/^etcd-address-change and etcd-address-change/, 'MastersMoved', /cpr explain MastersMoved/],
  // Two members are down, and fixing either cause restores quorum without a restore.
  [/^(?=etcd).*bad-certificate.*(elsewhere|quorum-lost)$/, 'MasterUnfit', /etcd certificates are missing/],
  [/^(?=etcd).*bad-manifest.*(elsewhere|quorum-lost)$/, 'MasterUnfit', /copy in \/etc\/kubernetes/],
  [/^(?=etcd).*address-change.*(elsewhere|quorum-lost)$/, 'MasterUnfit', /restore the old address/],
];

/** Runs `cpr recover` until the cluster is healthy, or a runbook refuses. No step may block. */
async function recoverAll(recoveries: Recoveries, cluster: TestEtcd) {
  let named: string | undefined;
  const guards: string[] = [];
  for (let runs = 0; runs < 6; runs++) {
    if (
      Object.values(cluster.nodes).every(({ certificate }) => certificate === 'present') &&
      guards.length > 0
    ) {
      await recoveries.temporal.client.workflow.result(guards.pop()!);
      named = undefined;
    }
    const diagnosis = await checkHealth(recoveries, cluster.name, false);
    if (diagnosis.healthy) return assert.equal(named, undefined);
    const { runbook, unrepairable } = await chooseRecovery(Promise.resolve(diagnosis));
    if (unrepairable)
      return {
        runbook: 'no runbook',
        reason: codesOf(diagnosis)[0],
        sentence: unrepairable.cause,
        handOver: unrepairable.next,
      };
    if (runs > 0)
      assert.equal(named, runbook, `the last run names the next one for ${codesOf(diagnosis).join()}`);
    const recovery = await recoveries.start(cluster, {}, runbook as Runbook);
    const { gate } = await untilState(
      recovery,
      ({ phase }) => phase === 'waiting-for-approval' || phase === 'closed',
    );
    for (const by of ['grace', 'radia'].slice(0, gate?.votesNeeded ?? 0))
      await sendResponse(recovery, unsignedResponse(gate!, by));
    const { outcome, state } = await untilFinished(recovery);
    if (outcome.status === 'refused') return { ...outcome, runbook };
    assert.equal(diagnosis.notProposed, undefined, 'the health check would have proposed it');
    if (state.steps.some(({ id }) => id === 'guard'))
      guards.push(guardWorkflowId(cluster.name, state.plan!.pins.runId));
    named = outcome.nextRunbook;
  }
  return assert.fail('six runs did not repair it');
}

export function testFaultPairs(names = Object.keys(faults)): void {
  const pairs = pairsOf(names);
  // Each cluster has its own pollers, and the server limits their number.
  for (let from = 0; from < pairs.length; from += 25) {
    const some = pairs.slice(from, from + 25);
    describe('two faults at once', { concurrency: 3 }, () => {
      const recoveries = serveClusters(some.map((_, index) => `pair-${index}`));
      for (const [index, [first, second, node]] of some.entries()) {
        const title = `${first} and ${second}${node === 'master-1' ? '' : ' elsewhere'}`;
        const [, reason, advice] = refusals.find(([pattern]) => pattern.test(title)) ?? [];
        it(`${title}: ${reason ?? 'repaired'}`, async () => {
          const cluster = healthyEtcd(`pair-${index}`, { policy: { reobserveEveryMs: 1000 } });
          Object.assign(cluster, { scripts: scriptHashes(), workers: { 'worker-0': healthyNode() } });
          faults[first]![1](cluster, 'master-1');
          faults[second]![1](cluster, node);
          if (!hasQuorum(cluster)) Object.assign(cluster, { apiReachable: false, signerAlive: false });
          recoveries.host(cluster);
          const refusal = await recoverAll(recoveries, cluster);
          const text = `${refusal?.runbook} ${refusal?.reason}: ${refusal?.sentence} ${refusal?.handOver}`;
          assert.equal(refusal?.reason, reason, text);
          if (advice) assert.match(text, advice);
        });
      }
    });
  }
}
