import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderHealth } from '../../../client/commands/diagnose/render.ts';
import { styleFor } from '../../../client/render/text.ts';
import { duringRun } from '../../../domain/diagnosis/during-run.ts';
import { practiceCheck } from '../../client/support/practice-check.ts';

test('a check during a restore advises no other restore', async () => {
  const check = await practiceCheck('etcd-quorum-lost');
  const view = { now: Date.parse(check.at), wide: false, style: styleFor(false) };
  assert.match(renderHealth(check, view), /cpr recover/);
  const during = { ...check, duringRun: 'EtcdQuorumRestore', findings: duringRun(check.findings, 'lab') };
  const screen = renderHealth(during, view).replaceAll(/\s+/g, ' ');
  assert.match(screen, /while EtcdQuorumRestore was changing.*Do not start another/);
  assert.doesNotMatch(screen, /cpr recover|cpr rescue/);
});
