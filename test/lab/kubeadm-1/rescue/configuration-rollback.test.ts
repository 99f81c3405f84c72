import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../../client/exit-codes.ts';
import { edit, rolledBackOutages } from '../../faults/outages.ts';
import { openOutageLab } from '../../support/rescue/outage-lab.ts';
import { approve } from '../../support/rescue/rescue-lab.ts';
import { labs } from '../../support/use-lab.ts';

const { sh, record, breakAll, expectRepaired, startRescue, untilHealthy } = await openOutageLab(
  labs['kubeadm-1'],
);
await record();

for (const [name, outage] of Object.entries(rolledBackOutages))
  test(`${name} is rolled back`, async (t) => {
    await breakAll(outage);
    await expectRepaired(t, 'ConfigurationRollback');
  });

test('a flag that only the new binary rejects is removed, and no edit is rolled back', async (t) => {
  const kubelet = String.raw`#!/bin/bash
    [ "$1" != --version ] || { echo Kubernetes v1.99.0; exit; }
    [[ $* != *--pod-infra-container-image* ]] || { echo 'Error: unknown flag: --pod-infra-container-image' >&2; exit 1; }
    exec /var/tmp/kubelet "$@"`;
  t.after(() => sh('master-0', 'mv /var/tmp/kubelet /usr/bin/kubelet'));
  await breakAll({
    inject: `echo '# edited' >>/var/lib/kubelet/kubeadm-flags.env; mv /usr/bin/kubelet /var/tmp
      install /dev/stdin /usr/bin/kubelet <<'END'\n${kubelet}\nEND`,
    cause: /--pod-infra-container-image, which is set in/,
  });
  await expectRepaired(t, 'ConfigurationRepair');
});

test('a rollback that does not help is undone', async (t) => {
  const [config, state] = ['/var/lib/kubelet/config.yaml', '/var/lib/kubelet/cpu_manager_state'];
  await breakAll({
    inject: `${edit(config, '$a maxPods: many')}; rm ${state}; mkdir ${state}`,
    cause: /config\.yaml is invalid/,
  });
  const terminal = startRescue();
  await approve(terminal, 'ConfigurationRollback');
  assert.match(await terminal.exits(exitCodes.refused), /did not repair master-0/);
  t.diagnostic(terminal.screen());
  await sh('master-0', `grep -q many ${config}; cp /var/tmp/original ${config}; rmdir ${state}`);
  await untilHealthy();
});
