import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Subject } from '../../../domain/approvals/signed-fields.ts';
import { signedPauseRefusal, validatePause } from '../../../domain/approvals/validate-pause.ts';

const subject: Subject = {
  kind: 'pause',
  cluster: 'prod',
  workflow: 'brake/prod',
  firstRun: '',
  plan: '',
  nonce: 'n',
};

const pause = {
  ...subject,
  by: 'olga',
  reason: 'the switch is being replaced',
  issued: '2026-12-18T02:00:00Z',
  expires: '2026-12-18T02:05:00Z',
  signature: '-----BEGIN SSH SIGNATURE-----',
};

test('a pause does not expire while it waits for a worker', () => {
  assert.ok('counts' in validatePause(pause));
  assert.equal(signedPauseRefusal(pause, subject, '2026-12-18T02:00:01Z'), undefined);
});

test('a signed pause that is replayed later is refused', () => {
  assert.equal(signedPauseRefusal(pause, subject, '2026-12-18T02:08:00Z')?.[0], 'CommandExpired');
});

test('a signed pause that is valid for more than ten minutes is refused', () => {
  const long = { ...pause, expires: '2026-12-18T02:11:00Z' };
  assert.equal(signedPauseRefusal(long, subject, '2026-12-18T02:00:01Z')?.[0], 'ValidTooLong');
});
