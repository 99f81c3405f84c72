import assert from 'node:assert/strict';
import { it } from 'node:test';
import { on } from '../../../lab/faults/shared/node-health.ts';
import { poll } from '../../../lib/wait.ts';
import { apiManifest, reboot } from '../faults/outages.ts';
import { checkAndRecord, recordConfiguration } from '../support/rescue/record.ts';
import { exclusive, labs, useLab } from '../support/use-lab.ts';

const lab = await useLab(exclusive(labs['kubeadm-1']));
const sh = (script: string) => on(lab, 'master-0', 'bash', '-ec', script);
const generations = () => sh('cat /var/lib/control-plane-recovery/configuration/generation-*');
const config = '/var/lib/kubelet/config.yaml';

it('records every program, and shows edits that waited for a reboot', async () => {
  await recordConfiguration(lab);
  const recorded = await generations();
  assert.equal(recorded.match(/^started (kube|etcd|runtime)/gm)?.length, 6, recorded);
  assert.doesNotMatch(recorded, / unknown \/(?!etc\/default)/);

  await sh(`cp -p ${config} /var/tmp/new; echo 'maxPods: -1' >>/var/tmp/new; touch -r ${config} /var/tmp/new; mv /var/tmp/new ${config}
    rm /run/control-plane-recovery/recorded-processes`);
  await checkAndRecord(lab);
  assert.equal(await generations(), recorded);

  await sh(`sed -i '/image:/s/$/-typo/' ${apiManifest}`);
  await reboot(lab);
  const { changes } = await poll(() => checkAndRecord(lab), {
    until: ({ units }) => units.runtime.subState === 'running',
    maxTries: 30,
    everyMs: 1000,
  });
  assert.deepEqual(
    changes?.files.map(({ path, baseline, rollbackBlocker }) => [path, baseline?.origin, rollbackBlocker]),
    [
      [apiManifest, 'record', undefined],
      [config, 'record', undefined],
    ],
  );
  assert.deepEqual(changes.files[1]?.diff, ['+maxPods: -1']);
});
