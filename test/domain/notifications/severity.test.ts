import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Finding } from '../../../domain/diagnosis/finding.ts';
import type { NotificationEvent } from '../../../domain/notifications/notification.ts';
import { notificationFor } from '../../../domain/notifications/text.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { chooseCustomRunbooks } from '../../../domain/run/scripted/proposals.ts';
import type { RunSeverity } from '../../../domain/run/verdict.ts';
import { blockedRun, waitingRun } from '../../support/run-state.ts';
import { incident } from '../incidents/support.ts';

/** PagerDuty's alerts and the severity in chat, ten minutes after the notification of a run on a healthy cluster. */
function after(
  event: NotificationEvent,
  state: RunState,
  severity: RunSeverity | undefined,
  hasFailed = false,
) {
  const lab = incident();
  const verdict = {
    kind: 'wait' as const,
    reason: '',
    because: '',
    evidence: [],
    ...(severity && { severity }),
  };
  const details = { event, reminder: false, at: lab.now(), runId: 'r1', hasFailed };
  const notice = notificationFor({ ...state, verdict, firstRun: 'r1' }, details);
  lab.step({ notice });
  lab.check([], { run: { id: 'r1', runbook: state.runbook, changing: false } });
  lab.wait(10);
  return [lab.alerts(), lab.alerts({ escalations: true }), notice.severity];
}

describe("a custom runbook's severity", () => {
  it('decides whether its plan pages', () => {
    assert.deepEqual(after('approval-needed', waitingRun(), 'info'), [[], [], 'warning']);
    assert.deepEqual(after('approval-needed', waitingRun(), 'warning'), [['warning open'], [], 'warning']);
    for (const severity of ['critical', undefined] as const)
      assert.deepEqual(after('approval-needed', waitingRun(), severity), [['critical open'], [], 'critical']);
  });

  it('defaults to that of the findings for which it is proposed', () => {
    const runbook = { name: 'Tune', hasPhases: false, findings: ['DiskFull'] } as const;
    const isWarning = (severity: Finding['severity']) =>
      chooseCustomRunbooks([runbook], [{ code: 'DiskFull', severity } as Finding], [])[0]?.isWarning;
    assert.deepEqual([isWarning('warning'), isWarning('critical')], [true, false]);
  });

  it('does not apply once the run stops between two changes', () => {
    const paged = [['critical open'], ['critical open'], 'critical'];
    assert.deepEqual(after('decision-needed', blockedRun(), 'info', true), paged);
    const begun = waitingRun();
    Object.assign(begun.steps[0]!, { state: 'done', startedAt: begun.startedAt });
    assert.deepEqual(after('paused', begun, 'info'), paged);
    assert.deepEqual(after('paused', waitingRun(), 'info'), [[], [], 'warning']);
  });
});
