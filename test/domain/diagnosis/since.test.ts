import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  type CheckedFindings,
  type Severity,
  severityOf,
  unhealthySince,
} from '../../../domain/diagnosis/since.ts';

function look(at: string, severity: Severity | 'info', since?: string): CheckedFindings {
  const findings = severity === 'healthy' ? [] : [{ severity }];
  return { at, findings, ...(since === undefined ? {} : { since }) };
}

describe('since when a cluster is as bad as it is', () => {
  it('is nothing for a healthy one, and a note is no fault', () => {
    assert.equal(unhealthySince(look('12:05', 'info'), look('12:00', 'critical')), undefined);
    assert.equal(severityOf(look('12:05', 'info')), 'healthy');
  });

  it('is the first look that found something as bad', () => {
    assert.equal(unhealthySince(look('12:05', 'warning'), undefined), '12:05');
    assert.equal(unhealthySince(look('12:05', 'warning'), look('12:00', 'warning')), '12:00');
    assert.equal(unhealthySince(look('12:05', 'warning'), look('12:00', 'critical', '11:00')), '11:00');
  });

  it('begins again when it gets worse, or was well in between', () => {
    assert.equal(unhealthySince(look('12:05', 'critical'), look('12:00', 'warning', '01:00')), '12:05');
    assert.equal(unhealthySince(look('12:05', 'critical'), look('12:00', 'healthy')), '12:05');
  });
});
