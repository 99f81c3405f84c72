import type { Finding, FindingCode } from '../../../domain/diagnosis/finding.ts';
import { advanceIncident, type IncidentStep } from '../../../domain/incidents/advance.ts';
import { summarizeCheck } from '../../../domain/incidents/check-summary.ts';
import { type IncidentUpdate, newIncident } from '../../../domain/incidents/incident.ts';
import type { Audience, RunNotification } from '../../../domain/notifications/notification.ts';
import { payloadBuilders, receives } from '../../../domain/notifications/payloads/payloads.ts';
import type { OutcomeStatus } from '../../../domain/run/run.ts';
import { observedAt, secondsAfter } from '../../support/observations.ts';
import { alertsAfter } from '../../support/pagerduty.ts';

export function finding(code: FindingCode, node?: string, more: Partial<Finding> = {}): Finding {
  const common = { severity: 'critical', sentence: `${code}.`, evidence: [], remedy: { page: '' } };
  return { code, ...(node && { node }), ...common, ...more } as Finding;
}

export const dead = finding('NodeUnreachable', 'master-1');
export const otherDead = finding('NodeUnreachable', 'master-2');
export const cutOff = finding('ClusterUnreachable');
export const runbook = 'KubeletAuthRecovery';
export const lost = finding('KubeletClientCredentialLost', 'master-1', {
  remedy: { runbook, target: 'master-1' },
});
export const open = { run: { id: 'r1', runbook, changing: false } };

/** Drives an incident as its workflow does, on a clock that the test advances. */
export function incident(stored?: object) {
  let seconds = 0;
  const now = () => secondsAfter(observedAt, seconds);
  const sent: RunNotification[] = [];
  const notices: RunNotification[] = [];
  let last: IncidentStep | undefined;
  const self = {
    targets: ['ops'] as string[] | undefined,
    rechecks: 0,
    now,
    /** What chat and webhooks have received. */
    sent,
    pagerDuty: (settings: Partial<Audience> = {}) =>
      alertsAfter(
        notices
          .filter((notice) => receives({ kind: 'pagerduty', ...settings }, notice))
          .flatMap((notice) => payloadBuilders.pagerduty(notice, '')),
      ),
    alerts: (settings?: Partial<Audience>) => self.pagerDuty(settings).map(({ state }) => state),
    notices,
    events: () =>
      sent.map(({ event, finding: about }) => `${event} ${about?.node ?? about?.code ?? ''}`.trim()),
    isOpen: () => last?.wakeAt !== undefined,
    step(...updates: IncidentUpdate[]) {
      const kept = last ? last.wakeAt && last.state : stored;
      const state = JSON.parse(JSON.stringify(kept || newIncident('lab', now())));
      last = advanceIncident({ state, updates, now: now(), ...(self.targets && { targets: self.targets }) });
      notices.push(...last.notices);
      sent.push(...last.notices.filter((notice) => receives({ kind: 'json' }, notice)));
      self.rechecks += Number(last.recheck);
    },
    wait(minutes: number) {
      const end = seconds + minutes * 60;
      for (
        let wakeAt = last?.wakeAt;
        wakeAt && wakeAt <= secondsAfter(observedAt, end);
        wakeAt = last?.wakeAt
      ) {
        seconds = (Date.parse(wakeAt) - Date.parse(observedAt)) / 1000;
        self.step();
      }
      seconds = end;
    },
    check(findings: Finding[], more = {}) {
      seconds += 1;
      const result = { findings, cost: { milliseconds: 5 } };
      self.step({ check: { ...summarizeCheck(result, now(), 'schedule'), ...more } });
    },
    notice(status?: OutcomeStatus, firstRun = 'r1', needsSomebody = !status || status === 'expired') {
      self.tell(status ? 'ended' : 'approval-needed', { needsSomebody }, { firstRun, status });
    },
    tell(event: RunNotification['event'], more = {}, run = {}) {
      self.step({ notice: self.noticeOf(event, more, run) });
    },
    noticeOf(event: RunNotification['event'], more = {}, run = {}): RunNotification {
      seconds += 1;
      const needsSomebody = event !== 'ended' && event !== 'alerts-resolved';
      const sender = { runbook, node: 'master-1', workflowId: '', runId: '', firstRun: 'r1', ...run };
      const text = { cluster: 'lab', sentence: event, details: [], needsSomebody };
      return { ...text, id: now(), event, at: now(), run: sender, alerts: {}, ...more };
    },
  };
  return self;
}
