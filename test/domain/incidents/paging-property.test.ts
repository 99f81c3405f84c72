import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as fc from 'fast-check';
import type { Finding } from '../../../domain/diagnosis/finding.ts';
import type { RunNotification } from '../../../domain/notifications/notification.ts';
import { cutOff, finding, incident, lost, runbook } from './support.ts';

const full = finding('EtcdOutOfSpace', undefined, { remedy: { runbook: 'EtcdSpace', target: '' } });
const hung = finding('SchedulerDown', 'master-2');
const expiring = { ...lost, severity: 'warning' as const };
const endings = ['rejected', 'aborted', 'expired', 'refused', 'terminated', 'healed', 'superseded'] as const;

const action = fc.oneof(
  fc.record({ faults: fc.tuple(fc.constantFrom([], [lost], [expiring]), fc.subarray([full, hung])) }),
  fc.record({ check: fc.constantFrom('schedule', 'trigger', 'recheck', 'blind', 'failed') }),
  fc.record({
    run: fc.oneof(
      fc.constantFrom('approval-needed', 'alerts-resolved', 'decision-needed', 'paused'),
      fc.constantFrom(...endings),
    ),
    // What a crash can do to a notification.
    delivery: fc.constantFrom('once', 'twice', 'late', 'lost'),
  }),
  fc.record({ minutes: fc.nat(45), isWorkerDown: fc.boolean() }),
);

/** A cluster, its recoveries and its checks, which report to the real incident logic. */
function world() {
  const lab = incident();
  const late: RunNotification[] = [];
  /** The critical faults that a check has found, and that have been present ever since. */
  let seen = new Set<Finding>();
  let faults: Finding[] = [];
  let run: { id: string; runbook: string; changing: boolean } | undefined;
  let runs = 0;
  const openAlerts = () => lab.pagerDuty().filter(({ isOpen }) => isOpen);

  function check(kind: string) {
    if (kind === 'blind') return lab.check([cutOff], { run });
    if (kind === 'failed') return lab.check([finding('ApiUnreachable')], { run, missing: 'worker' });
    lab.check(faults, { run, source: kind });
    if (run?.changing) lab.wait(10);
    for (const fault of faults) if (fault.severity === 'critical') seen.add(fault);
  }

  function tell(what: string, delivery: string) {
    run ??= { id: `r${++runs}`, runbook, changing: false };
    const status = endings.find((one) => one === what);
    const more = status ? { needsSomebody: ['expired', 'refused', 'terminated'].includes(status) } : {};
    const notice = lab.noticeOf(status ? 'ended' : (what as RunNotification['event']), more, {
      firstRun: run.id,
      status,
      attended: !status,
    });
    run = status ? undefined : { ...run, changing: what === 'alerts-resolved' };
    if (delivery === 'once' || delivery === 'twice') lab.step({ notice });
    if (delivery === 'late' || delivery === 'twice') late.push(notice);
  }

  function wait(minutes: number, isWorkerDown: boolean) {
    if (isWorkerDown) lab.targets = undefined;
    lab.wait(minutes);
    for (const notice of late.splice(0).toReversed()) lab.step({ notice });
    lab.targets = ['ops'];
  }

  return {
    act(next: typeof action extends fc.Arbitrary<infer Action> ? Action : never) {
      if ('faults' in next) faults = next.faults.flat();
      else if ('check' in next) check(next.check);
      else if ('run' in next) tell(next.run, next.delivery);
      else wait(next.minutes, next.isWorkerDown);
      seen = seen.intersection(new Set(faults));
    },
    assertPaged() {
      for (const { sentence } of seen) {
        const own = openAlerts().filter(
          ({ state, triggers }) =>
            state === 'critical open' && triggers.at(-1)!.custom_details.details.includes(sentence),
        );
        assert.equal(own.length, 1, `${sentence} has ${own.length} open alerts`);
      }
    },
    /** Only the incident's own rechecks run from here on. */
    assertSettles() {
      [faults, run] = [[], undefined];
      for (let minutes = 0; minutes < 180; minutes += 5) {
        lab.rechecks = 0;
        wait(5, false);
        if (lab.rechecks > 0) check('recheck');
      }
      const escalations = lab.pagerDuty({ escalations: true }).filter(({ isOpen }) => isOpen);
      assert.deepEqual([openAlerts(), escalations, lab.isOpen()], [[], [], false]);
    },
  };
}

it('a critical fault always has one open alert, and a healthy cluster eventually has none', async () => {
  const property = fc.property(fc.array(action, { maxLength: 60, size: 'max' }), (actions) => {
    const cluster = world();
    for (const next of actions) {
      cluster.act(next);
      cluster.assertPaged();
    }
    cluster.assertSettles();
  });
  await fc.assert(property, { seed: 45, numRuns: 200 });
});
