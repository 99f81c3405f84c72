import assert from 'node:assert/strict';
import { test } from 'node:test';
import { waitUntil } from '../../../lab/host/wait.ts';
import { openOutageLab } from './support/outage-lab.ts';
import { rolledBackOutages } from './support/outages.ts';

const { sh, host, person, breakAll, untilHealthy } = await openOutageLab(1);

test('setup offers the record, a scheduled check writes it, and a later check proposes the rollback', async (t) => {
  assert.equal((await person.sh(`cpr rescue ${host()} --save-kubeconfig admin.conf`)).code, 0);
  const setup = 'cpr setup prod --kubeconfig admin.conf --every 15s';
  const terminal = person.start(setup);
  await terminal.answer(/etcd backup .*\[y\/N\]/, 'n');
  await terminal.answer(/last known good .*\[y\/N\]/, 'y');
  await terminal.answer(/\[y\/N\]/, 'y');
  await terminal.exits(0);
  t.diagnostic(terminal.screen());

  const site = person.start('cpr dev');
  t.after(() => site.type('\u0003'));
  await site.expect(/Ctrl-C/);
  t.diagnostic((await person.sh(`${setup} --yes`)).stdout);
  const generations = '/var/lib/control-plane-recovery/configuration/generation-*';
  await sh(
    'master-0',
    `timeout 50 sh -c 'until grep -qs "^started kubelet" ${generations}; do sleep 1; done'`,
  );

  await breakAll(rolledBackOutages["containerd's packaged configuration"]);
  const isProposed = async () => {
    const { text } = await person.sh('cpr status prod');
    return /ConfigurationRollback.*cpr approve/.test(text) || text;
  };
  await waitUntil('the rollback is proposed', isProposed, { withinMs: 120_000, everyMs: 3000 });
  const approval = person.start('cpr approve prod --wait');
  await approval.answer(/\[y\/N\]/, 'y');
  await approval.exits(0);
  t.diagnostic(approval.screen());
  await untilHealthy();
});
