import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../../client/exit-codes.ts';
import { waitUntil } from '../../../../lab/host/wait.ts';
import { rolledBackOutages } from '../../faults/outages.ts';
import { openOutageLab } from '../../support/rescue/outage-lab.ts';
import { labs } from '../../support/use-lab.ts';

const { sh, host, person, breakAll, untilHealthy } = await openOutageLab(labs['kubeadm-1']);
const port = 7397;
const cpr = `cpr --address 127.0.0.1:${port}`;

test('setup offers the record, a scheduled check writes it, and a later check proposes the rollback', async (t) => {
  assert.equal((await person.sh(`cpr rescue ${host()} --save-kubeconfig admin.conf`)).code, 0);
  const setup = `${cpr} setup prod --kubeconfig admin.conf --every 15s`;
  const terminal = person.start(setup);
  await terminal.answer(/etcd backup .*\[y\/N\]/, 'n');
  await terminal.answer(/last known good .*\[y\/N\]/, 'y');
  await terminal.answer(/\[y\/N\]/, 'y');
  assert.match(
    await terminal.exits(exitCodes.findings),
    /recordConfiguration: true.*Temporal is not responding/,
  );

  await person.sh("echo '    approvals: open' >>.config/control-plane-recovery/clusters.yaml");
  const site = person.start(`cpr dev --port ${port} --page-port ${port + 1}`);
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
    const { text } = await person.sh(`${cpr} status prod`);
    return /ConfigurationRollback.* approve /.test(text) || text;
  };
  await waitUntil('the rollback is proposed', isProposed, { withinMs: 120_000, everyMs: 3000 });
  const approval = person.start(`${cpr} approve prod --wait`);
  await approval.answer(/\[y\/N\]/, 'y');
  await approval.exits(0);
  t.diagnostic(approval.screen());
  await untilHealthy();
});
