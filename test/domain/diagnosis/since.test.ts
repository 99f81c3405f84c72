import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  type CheckedFindings,
  type Severity,
  severityOf,
  unhealthySince,
} from '../../../domain/diagnosis/since.ts';

function checked(at: string, severity: Severity | 'info', since?: string): CheckedFindings {
  const findings = severity === 'healthy' ? [] : [{ severity }];
  return { at, findings, ...(since === undefined ? {} : { since }) };
}

describe('the time since which a cluster has had its current severity', () => {
  it('is undefined for a healthy cluster, even with informational findings', () => {
    assert.equal(unhealthySince(checked('12:05', 'info'), checked('12:00', 'critical')), undefined);
    assert.equal(severityOf(checked('12:05', 'info')), 'healthy');
  });

  it('is the first check that was at least as severe', () => {
    assert.equal(unhealthySince(checked('12:05', 'warning'), undefined), '12:05');
    assert.equal(unhealthySince(checked('12:05', 'warning'), checked('12:00', 'warning')), '12:00');
    assert.equal(unhealthySince(checked('12:05', 'warning'), checked('12:00', 'critical', '11:00')), '11:00');
  });

  it('resets when the cluster gets worse or was healthy in between', () => {
    assert.equal(unhealthySince(checked('12:05', 'critical'), checked('12:00', 'warning', '01:00')), '12:05');
    assert.equal(unhealthySince(checked('12:05', 'critical'), checked('12:00', 'healthy')), '12:05');
  });
});
