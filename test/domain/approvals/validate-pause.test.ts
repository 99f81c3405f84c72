import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PauseState } from '../../../domain/approvals/pause.ts';
import type { Subject } from '../../../domain/approvals/signed-fields.ts';
import {
  signedPauseRefusal,
  validatePause,
  validateResume,
} from '../../../domain/approvals/validate-pause.ts';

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

test('a resume is bound to an active pause, and to its own time', () => {
  const resume = { ...pause, kind: 'resume', firstRun: 'first' };
  for (const [change, phase, expected] of [
    [{}, 'on', undefined],
    [{}, 'verifying', 'BrakeNotOn'],
    [{}, 'released', 'BrakeReleased'],
    [{ signature: '' }, 'on', 'NoSignature'],
    [{ kind: 'pause' }, 'on', 'WrongKind'],
    [{ cluster: 'test' }, 'on', 'ForeignCluster'],
    [{ workflow: 'brake/test' }, 'on', 'ForeignRun'],
    [{ firstRun: 'earlier' }, 'on', 'ForeignRun'],
    [{ firstRun: '' }, 'on', 'ForeignRun'],
    [{ nonce: 'earlier' }, 'on', 'WrongNonce'],
    [{ issued: '2026-12-18T03:00:00Z' }, 'on', 'IssuedInFuture'],
    [{ expires: '2026-12-18T01:59:59Z' }, 'on', 'MalformedCommand'],
    [{ expires: 'never' }, 'on', 'MalformedCommand'],
    [{ issued: '2026-12-18T01:00:00Z', expires: '2026-12-18T01:05:00Z' }, 'on', 'CommandExpired'],
  ] as const) {
    const currentPause = { by: pause.by, reason: pause.reason, since: pause.issued };
    const state: PauseState = {
      ...resume,
      mode: 'signed',
      phase,
      brake: currentPause,
      refused: [],
      refusedCount: 0,
    };
    const result = validateResume({ ...resume, ...change }, state, pause.issued);
    assert.equal('refused' in result ? result.refused : undefined, expected, JSON.stringify(change));
  }
});
