import { faultNamed } from '../../../lab/faults/index.ts';
import { peerUrlOf } from '../../../lab/faults/shared/etcd-members.ts';
import { on } from '../../../lab/faults/shared/node-health.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import type { Lab } from '../../../lab/lab.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { untilSettled } from '../../../test/lab/support/etcd/operator.ts';
import {
  assertRecovered,
  openEtcdFixture,
  untilEtcdApprovalRequest,
} from '../../../test/lab/support/etcd/recoveries.ts';
import { waitForResult } from '../../../test/lab/support/lab-fixture.ts';
import { approve } from '../../../test/temporal/support/approvals/commands.ts';
import { startRecovery } from '../../../test/temporal/support/recoveries.ts';
import { timesOf } from './runbook.ts';

const SURVIVOR = 'master-1';
const MANIFEST = '/etc/kubernetes/manifests/etcd-pod.yaml';
const SNAPSHOT = '/var/lib/survivor.db';

/** Milliseconds; `bare` is absent where the script has no such step. */
export type QuorumTimes = { step: string; run: number; bare?: number | undefined }[];

/** Breaks quorum twice, and restores it from the survivor once with bare commands and once with the runbook. */
export async function measureQuorum(lab: Lab, say: (text: string) => void): Promise<QuorumTimes> {
  const lose = async (by: string) => {
    say(`etcd-quorum-lost, recovered by ${by}`);
    await faultNamed('etcd-quorum-lost').break(lab, SURVIVOR, { progress: silentProgress() });
  };
  await untilSettled(lab, 2, 15);
  await lose('a bare script');
  const bare = await timesOf(bareSteps(lab));

  await using stage = await openEtcdFixture({ quorumAwayFor: '0s', seenFor: '0s' });
  await stage.startWorker();
  await lose('EtcdQuorumRestore');
  const recovery = await startRecovery(stage.temporal, { cluster: lab.name }, 'EtcdQuorumRestore');
  const { gate } = await untilEtcdApprovalRequest(recovery);
  for (const by of ['ada', 'grace']) await approve(recovery, gate?.id, by);
  const result = await waitForResult(recovery, 30 * 60_000);
  assertRecovered(result);
  return result.state.steps.map(({ id, startedAt = '', endedAt = '' }) => ({
    step: id,
    run: Date.parse(endedAt) - Date.parse(startedAt),
    bare: bare.get(id),
  }));
}

function bareSteps(lab: Lab): Record<string, () => Promise<unknown>> {
  const sh = (node: string, script: string) => on(lab, node, 'sh', '-ec', script);
  const url = peerUrlOf(lab.address(SURVIVOR));
  const restoreManifest = `mv /var/lib/etcd-pod.yaml ${MANIFEST}`;
  const stop = `mv ${MANIFEST} /var/lib; while pidof etcd; do sleep 0.2; done; cd /var/lib/etcd; rm -rf member revision.json`;
  return {
    prepare: async () => {
      await lab.etcdctl(SURVIVOR, ['snapshot', 'save', SNAPSHOT]);
      const member = `--name ${SURVIVOR} --initial-cluster ${SURVIVOR}=${url} --initial-advertise-peer-urls ${url}`;
      const newClusterFlags = `--initial-cluster-token ${Date.now()} --bump-revision 1000000000 --mark-compacted`;
      await sh(
        SURVIVOR,
        `etcdutl snapshot restore ${SNAPSHOT} --data-dir /var/lib/etcd/new ${member} ${newClusterFlags}`,
      );
    },
    fence: () => Promise.all(lab.masters.map((node) => sh(node, stop))),
    restore: () =>
      sh(SURVIVOR, `cd /var/lib/etcd; mv new/member .; rm -r new ${SNAPSHOT}; ${restoreManifest}`),
    api: () => until('the API responds', () => lab.api.get(`/api/v1/nodes/${SURVIVOR}`)),
    join: async () => {
      for (const node of lab.masters.filter((master) => master !== SURVIVOR)) {
        await sh(node, restoreManifest);
        await until(`${node} is a voter`, () => lab.etcdctl(node, ['endpoint', 'health']));
      }
    },
  };
}

function until(what: string, succeeds: () => Promise<unknown>): Promise<unknown> {
  return waitUntil(what, () => succeeds().then(() => true), { withinMs: 10 * 60_000, everyMs: 500 });
}
