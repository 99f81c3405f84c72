import { known } from '../../../domain/cluster/reading.ts';
import { apiUnreachable, unreachableBySsh } from '../observations.ts';
import type { Fault } from './faults.ts';

const evidence = [{ fact: 'seen', source: 'the test' }];

/** Clusters on which some or all runbooks do not apply. */
export const installationFaults: Fault[] = [
  [
    'the cluster runs Talos, which has no SSH',
    ['UnsupportedPlatform'],
    (observation) => {
      for (const { name } of observation.masters) unreachableBySsh(observation, name);
      observation.installation = { mismatch: { runs: 'Talos', evidence } };
    },
    /Talos/,
  ],
  [
    'an entry without a platform names a kubeadm cluster whose API is down',
    ['WrongPlatform'],
    (observation) =>
      (apiUnreachable(observation).installation = { mismatch: { platformName: 'kubeadm', evidence } }),
    /runs kubeadm/,
  ],
  [
    'etcd is external and no master has a member',
    ['ExternalEtcd'],
    (observation) => {
      for (const master of observation.masters)
        master.etcd = known({ healthy: false, detail: 'connection refused' }, '');
      observation.installation = { externalEtcd: evidence };
    },
    /external etcd/,
  ],
  [
    'a master has no jq',
    ['ProgramMissing'],
    (observation) => {
      const missingPrograms = [{ node: 'master-1', programs: ['jq'], packageManager: 'dnf', source: 'ssh' }];
      observation.installation = { missingPrograms };
    },
    /master-1.*`sudo dnf install -y jq`/,
  ],
  [
    'the masters run different versions',
    ['UpgradeUnfinished'],
    (observation) => (observation.installation = { upgrade: evidence }),
  ],
];
