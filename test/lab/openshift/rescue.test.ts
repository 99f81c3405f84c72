import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { poll } from '../../../lib/wait.ts';
import { approve, hostKeyPrompt, openRescueLab } from '../support/rescue/rescue-lab.ts';
import { labs } from '../support/use-lab.ts';

const { lab, host, stranger, admin, apply, expectRescued } = await openRescueLab(labs.openshift);
const isOverridden = async () =>
  (await lab.kubectl(['get', 'etcd', 'cluster', '-o', 'jsonpath={.spec}'])).includes('UnstableEtcd');

test('an anonymous kubelet is repaired', async (t) => {
  await apply('kubelet-anonymous', 'master-1');
  const ada = await stranger();
  const terminal = ada.start(`cpr rescue ${host()}`);
  for (const _ of lab.masters) await terminal.answer(hostKeyPrompt, 'yes');
  await approve(terminal, 'KubeletAuthRecovery');
  assert.match(await expectRescued(t, ada, terminal), /KubeletFollowUp will not run/);
});

test('Ctrl-C reverts a temporary override', async (t) => {
  await apply('etcd-address-change', 'master-1');
  const ada = await admin();
  const terminal = ada.start(`cpr rescue ${host()} --confirmation-wait 10s`);
  await approve(terminal, 'EtcdRecovery');
  await terminal.expect(/▸ +\d+ +(Remove the old member|Temporarily)/);
  assert.ok(await poll(isOverridden, { everyMs: 100, timeoutMs: 180_000 }));
  terminal.type('\u0003');
  assert.match(await terminal.exits(exitCodes.usage), /The repair is unfinished/);
  t.diagnostic(terminal.screen());
  assert.equal(await isOverridden(), false);
  await expectRescued(t, ada, ada.start(`cpr rescue ${host()} --resolve retry`));
});
