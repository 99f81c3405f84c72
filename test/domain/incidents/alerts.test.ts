import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { observedAt } from '../../support/observations.ts';
import { dead, incident, lost, open, otherDead, runbook } from './support.ts';

const changing = { run: { ...open.run, changing: true } };
const warning = { ...lost, severity: 'warning' as const, sentence: 'It expires on 2026-12-12.' };

function waiting(finding = lost) {
  const lab = incident();
  lab.check([finding], open);
  lab.tell('approval-needed', { severity: finding.severity });
  lab.check([finding], open);
  return lab;
}

describe('the alert of a fault', () => {
  it('opens without waiting for a plan, which then updates it', () => {
    const lab = incident();
    lab.check([lost], open);
    assert.deepEqual(lab.alerts(), ['critical open']);
    lab.tell('approval-needed', { command: 'cpr approve lab' });
    const commands = lab.pagerDuty().map(({ triggers }) => triggers.map((one) => one.custom_details.command));
    assert.deepEqual(commands, [['cpr diagnose lab', 'cpr approve lab']]);
  });

  for (const status of [
    'rejected',
    'aborted',
    'expired',
    'refused',
    'superseded',
    'terminated',
    'healed',
  ] as const)
    it(`stays open after a run has ended as ${status}, until a check finds the fault gone`, () => {
      const lab = waiting();
      lab.notice(status);
      lab.check([lost]);
      lab.wait(600);
      assert.deepEqual(lab.alerts(), ['critical open']);
      lab.check([]);
      assert.deepEqual(lab.alerts(), ['critical resolved']);
    });

  it('stays open during the repair, and covers a failed step', () => {
    const lab = waiting();
    lab.tell('alerts-resolved');
    lab.check([dead], changing);
    lab.wait(60);
    lab.tell('decision-needed');
    lab.check([{ ...lost, code: 'KubeletAuthenticationFault' }], open);
    assert.deepEqual(lab.alerts(), ['critical open']);
  });

  it('opens for another node after ten minutes, although a run is still changing the cluster', () => {
    const lab = waiting();
    lab.check([lost, otherDead], changing);
    lab.wait(9);
    assert.equal(lab.alerts().length, 1);
    lab.wait(1);
    assert.equal(lab.alerts().length, 2);
  });

  it('is shared by the nodes on which a check first finds it', () => {
    const lab = incident();
    lab.check([lost, { ...lost, node: 'master-2' }]);
    lab.check([{ ...lost, node: 'master-2' }]);
    assert.deepEqual(lab.alerts(), ['critical open']);
  });

  it('pages twice for a flapping fault that gets a plan each time', () => {
    const lab = incident();
    for (const id of ['r1', 'r2', 'r3', 'r4']) {
      lab.check([lost], { run: { ...open.run, id } });
      lab.notice(undefined, id);
      lab.check([], { run: { ...open.run, id } });
      lab.notice('resolved', id);
      lab.check([]);
    }
    assert.deepEqual(lab.alerts(), ['critical resolved', 'critical open']);
    lab.wait(31);
    assert.deepEqual(lab.alerts(), ['critical resolved', 'critical resolved']);
  });

  it('is sent again every hour, in case it was resolved by hand', () => {
    const lab = incident();
    lab.check([dead], { source: 'trigger' });
    lab.wait(125);
    assert.deepEqual(
      lab.pagerDuty().map(({ triggers }) => triggers.length),
      [3],
    );
  });
});

describe('the alert of a warning', () => {
  it('has its severity and its date, and outlasts any number of expired plans', () => {
    const lab = waiting(warning);
    for (const firstRun of ['r1', 'r2', 'r3']) {
      lab.tell('ended', { severity: 'warning', needsSomebody: true }, { firstRun, status: 'expired' });
      lab.check([warning]);
      lab.wait(480);
    }
    assert.match(lab.pagerDuty()[0]!.triggers[0]!.custom_details.details, /2026-12-12/);
    lab.check([]);
    assert.deepEqual(
      [lab.alerts(), lab.alerts({ minSeverity: 'critical' }), lab.events()],
      [['warning resolved'], [], []],
    );
  });

  it('is replaced by a critical one when the fault becomes critical, which chat hears too', () => {
    const lab = waiting(warning);
    lab.check([lost], open);
    lab.wait(2);
    assert.deepEqual(
      [lab.alerts(), lab.events()],
      [['warning resolved', 'critical open'], ['finding master-1']],
    );
  });

  it('does not make failing checks repeat every 30 seconds', () => {
    const lab = incident();
    lab.notice();
    lab.check([warning], open);
    lab.rechecks = 0;
    for (let round = 0; round < 2; round++) lab.check([otherDead], { missing: 'worker' });
    lab.wait(4);
    assert.equal(lab.rechecks, 0);
  });

  it('does not cover a failed step', () => {
    const lab = waiting(warning);
    lab.tell('decision-needed');
    assert.deepEqual(lab.alerts({ minSeverity: 'critical' }), ['critical open']);
  });
});

describe('a run', () => {
  it('has its own alert if no check finds a fault, until it is over', () => {
    const lab = incident();
    lab.notice();
    lab.check([], open);
    lab.tell('alerts-resolved');
    assert.deepEqual(lab.alerts(), ['critical open']);
    lab.check([], { source: 'recheck' });
    assert.deepEqual(lab.alerts(), ['critical resolved']);
  });

  it('pages if no check completes, and hands that alert to the fault that is found later', () => {
    const lab = incident();
    lab.notice();
    lab.wait(2);
    assert.deepEqual(lab.alerts(), ['critical open']);
    lab.notice('rejected');
    lab.check([lost]);
    assert.deepEqual(lab.alerts(), ['critical open']);
  });

  it('escalates a second approval and a failed step, each with a new alert, to the targets for that', () => {
    const lab = waiting();
    lab.tell('approval-needed', {}, { attended: true });
    lab.tell('approval-needed', { reminder: true }, { attended: true });
    lab.tell('alerts-resolved');
    lab.tell('decision-needed', {}, { attended: true });
    assert.deepEqual(lab.alerts({ escalations: true }), ['critical resolved', 'critical open']);
    assert.deepEqual(lab.alerts(), ['critical open']);
  });
});

const keysOf = (lab: ReturnType<typeof incident>) => lab.pagerDuty().map(({ key, isOpen }) => [key, isOpen]);

describe('after an upgrade', () => {
  it('an incident of 0.3.0 keeps its alerts, and resolves them with their faults', () => {
    const since = observedAt;
    const lab = incident({
      cluster: 'lab',
      faults: [
        { code: lost.code, node: 'master-1', headline: '', runbook, since, reported: 'by-run' },
        { code: dead.code, node: 'master-2', headline: '', since, reported: 'directly' },
      ],
      runs: [{ id: 'r1', runbook, node: 'master-1', alerts: ['cpr/lab/r1/2'] }],
      toResolve: ['cpr/lab/r0'],
      resolved: [],
      asOf: since,
      heardAt: since,
    });
    lab.notice('rejected');
    lab.check([lost, otherDead]);
    assert.deepEqual(
      lab.notices.flatMap(({ alerts }) => alerts?.resolve ?? []),
      ['cpr/lab/r0'],
    );
    lab.check([]);
    assert.deepEqual(keysOf(lab), [
      ['cpr/lab/r1/2', false],
      [`cpr/lab/NodeUnreachable/master-2/${since}`, false],
    ]);
  });

  it('the alert of a run from before incidents existed passes to its fault', () => {
    const lab = incident();
    lab.tell('ended', {}, { status: 'rejected', ownAlert: true });
    lab.check([lost]);
    assert.deepEqual(keysOf(lab), [['cpr/lab/r1', true]]);
  });
});
