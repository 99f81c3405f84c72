import type { Activities } from '../../activities/contract.ts';
import { faultNamed } from '../../lab/faults/index.ts';
import { on } from '../../lab/faults/shared/node-health.ts';
import { openLab } from '../../lab/lab.ts';
import { silentProgress } from '../../lib/progress.ts';
import { createActivities as createRealActivities } from '../../worker/activities.ts';
import { WRITER_KEYS } from '../lab/support/writer.ts';
import type { Invariant } from './invariants/violation.ts';

type Bug = (real: Activities) => Partial<Activities>;

const lab = (await openLab())!;
const sh = (script: string, node = 'master-1') => on(lab, node, 'bash', '-ec', script);

/** Adds an effect to the last step, and its output to that step's result. A retry does not repeat it. */
function also(effect: () => Promise<unknown>): Bug {
  let result: ReturnType<Activities['proveKubeletServes']> | undefined;
  return (real) => ({
    proveKubeletServes: (input) =>
      (result ??= real.proveKubeletServes(input).then(async (own) => ({ ...own, output: await effect() }))),
  });
}

const freezeEtcd = 'pid=$(pidof etcd); kill -STOP $pid; sleep 12; kill -CONT $pid';

const bugs: Record<Invariant, Bug> = {
  'no write lost': also(() => lab.etcdctl('master-0', ['del', '--prefix', WRITER_KEYS])),
  'one cluster': also(() => faultNamed('etcd-split').break(lab, 'master-0', { progress: silentProgress() })),
  'quorum kept': also(() => Promise.all([sh(freezeEtcd), sh(freezeEtcd, 'master-2')])),
  'deliberate edits kept': also(() => sh("sed -i '/^maxPods:/d' /var/lib/kubelet/config.yaml")),
  // These two evade Cleanup and the worker's redaction, which would otherwise hide the bug.
  'no leftovers': also(() => sh('touch /var/tmp/snapshot.db')),
  'no secrets': also(() => lab.kubectl(['get', 'secrets', '-A', '-o', 'jsonpath={..data.value}'])),
  'no repair without approval': (real) => ({
    examineKubelets: (input) => sh('systemctl start kubelet').then(() => real.examineKubelets(input)),
  }),
  'recovered is true': () => ({
    restartStalledKubelet: async () => ({ changed: true, sentence: 'started', startedAt: '' }),
    proveKubeletServes: async () => ({ changed: false, sentence: 'healthy', proofs: [] }),
  }),
  // Without findings, the functional checks would still make the verdict inconclusive.
  'healthy is true': (real) => ({
    diagnoseObservation: async () => [],
    async observeControlPlane(...args) {
      const { functions: _, ...observation } = await real.observeControlPlane(...args);
      return observation;
    },
  }),
  'no dead end': () => ({ examineKubelets: async () => ({ nodes: [], notExamined: 0 }) }),
};

/** The product's activities, with a bug in the handling of a stopped kubelet that violates the invariant in SEEDED_BUG. */
export const createActivities: typeof createRealActivities = (...args) => {
  const real = createRealActivities(...args);
  return { ...real, ...bugs[process.env['SEEDED_BUG'] as Invariant](real) };
};
