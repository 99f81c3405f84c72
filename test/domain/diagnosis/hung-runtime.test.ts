import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Program } from '../../../domain/cluster/host/programs.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { chooseRunbook } from '../../../domain/runbooks/choose-runbook.ts';
import { missingFile } from '../../support/faults/differences.ts';
import { type BreakableMaster, diagnoseOutage } from '../../support/faults/outage.ts';
import { kubeletOf } from '../../support/observations.ts';

const healthy = () => undefined;

/** The first runbook for a master with a hung runtime, on which a file of `program` is missing. */
function firstRunbook(program: Program, path: string): string | undefined {
  const broken = (on: BreakableMaster) => {
    kubeletOf(on.observation, on.master.name).runtime = 'silent';
    if (program === 'etcd' || program === 'kube-apiserver') on.exit(program, 'stopped');
    on.master.differences = known({ items: [missingFile(program, path)] }, 'read-settings.sh');
  };
  return chooseRunbook(diagnoseOutage(healthy, healthy, broken))?.runbook.name;
}

for (const component of ['etcd', 'kube-apiserver'] as const)
  test(`a hung runtime is restarted before the manifest of ${component} is restored`, () => {
    assert.equal(firstRunbook(component, `/etc/kubernetes/manifests/${component}.yaml`), 'KubeletRestart');
  });

test("a defect in the runtime's own configuration explains its hang", () => {
  assert.equal(firstRunbook('runtime', '/etc/containerd/config.toml'), 'ConfigurationRollback');
});
