import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import type { Finding } from '../../../domain/diagnosis/finding.ts';
import type { CheckSummary } from '../../../domain/incidents/check-summary.ts';
import { observedAt, secondsAfter } from '../../support/observations.ts';
import { cutOff, dead, finding, incident, lost, open, otherDead } from './support.ts';

describe('an incident', () => {
  it('reports each fault once, and each again when it clears', () => {
    const lab = incident();
    for (const findings of [[dead], [dead], [dead, otherDead], [otherDead], [], []]) lab.check(findings);
    assert.deepEqual(lab.events(), [
      'finding master-1',
      'finding master-2',
      'cleared master-1',
      'cleared master-2',
    ]);
    assert.match(lab.sent[2]?.details[1] ?? '', /^Still critical: master-2 is down/);
    lab.wait(31);
    assert.equal(lab.isOpen(), false);
  });

  it('reports the cause instead of its effects, even if only the effects are critical', () => {
    const lab = incident();
    const effect = finding('ApiUnreachable', undefined, { cause: { code: 'ClusterUnreachable' } });
    lab.check([{ ...cutOff, severity: 'warning' }, effect, { ...dead, severity: 'warning' }]);
    assert.deepEqual(lab.events(), ['finding ClusterUnreachable']);
  });

  const blind: [string, Finding[], Partial<CheckSummary>][] = [
    ['the cluster is unreachable', [cutOff], {}],
    ['the API is unreachable', [finding('ApiUnreachable')], {}],
    ['its node cannot be inspected', [{ ...dead, severity: 'warning' }], {}],
    ['the check is inconclusive', [], { missing: 'evidence' }],
    ['it has become an effect', [otherDead, { ...lost, cause: { code: dead.code, node: 'master-2' } }], {}],
    [
      'its runbook has another finding on the node',
      [{ ...lost, code: 'KubeletAuthenticationFault', headline: 'other' }],
      {},
    ],
    ['another finding has its headline', [finding('KubeletAuthenticationFault', 'master-1')], {}],
    ['an older check arrives late', [], { at: observedAt }],
  ];
  for (const [why, findings, more] of blind) {
    it(`does not clear a fault because ${why}`, () => {
      const lab = incident();
      lab.check([lost]);
      lab.check(findings, more);
      lab.check([lost]);
      const events = lab.sent.filter((one) => one.finding?.code === lost.code).map(({ event }) => event);
      assert.deepEqual(events, ['finding']);
    });
  }

  it('clears a fault together with the finding that replaced it, whatever other nodes have', () => {
    const lab = incident();
    lab.check([lost]);
    lab.check([{ ...lost, code: 'KubeletAuthenticationFault' }]);
    assert.deepEqual(lab.events(), ['finding master-1', 'finding master-1']);
    lab.check([{ ...lost, node: 'master-2' }]);
    assert.deepEqual(lab.events().slice(2), ['cleared master-1', 'cleared master-1', 'finding master-2']);
  });

  it('reports a flapping fault twice, and clears it after it has been absent for 30 minutes', () => {
    const lab = incident();
    for (let round = 0; round < 40; round++) {
      lab.check(round % 2 === 0 ? [dead] : []);
      lab.wait(5);
    }
    assert.deepEqual(lab.events(), ['finding master-1', 'cleared master-1', 'finding master-1']);
    lab.wait(25);
    assert.equal(lab.events()[3], 'cleared master-1');
  });

  it('alternates between found and cleared, at a bounded rate, whatever the checks find', async () => {
    const checks = fc.array(fc.tuple(fc.subarray([dead, otherDead, cutOff]), fc.nat(40)), { maxLength: 40 });
    const property = fc.property(checks, (sequence) => {
      const lab = incident();
      for (const [findings, minutes] of [...sequence, [[], 31] as [Finding[], number]]) {
        lab.check(findings);
        lab.wait(minutes);
      }
      for (const messages of Map.groupBy(lab.sent, ({ finding: about }) => about?.node).values()) {
        assert.equal(messages.length % 2, 0);
        for (const [index, { at, event }] of messages.entries()) {
          assert.equal(event, index % 2 === 1 ? 'cleared' : 'finding');
          const later = messages[index + 3];
          assert.ok(!later || later.at >= secondsAfter(at, 30 * 60));
        }
      }
    });
    await fc.assert(property, { seed: 29, numRuns: 60 });
  });

  it('reports a failed health check only if a second one fails too', () => {
    const failed = [finding('ApiUnreachable')];
    const [restarted, broken] = [incident(), incident()];
    for (const lab of [restarted, broken]) {
      lab.check(failed, { missing: 'worker' });
      lab.wait(1);
      assert.deepEqual([lab.rechecks, lab.events()], [1, []]);
    }
    restarted.check([], { source: 'recheck' });
    broken.check(failed, { source: 'recheck', missing: 'worker' });
    assert.deepEqual([restarted.events(), broken.events()], [[], ['finding ApiUnreachable']]);
  });

  it('reports to a target that is added later, but not from a check made while no worker responded', () => {
    const lab = incident();
    lab.targets = [];
    lab.check([dead]);
    lab.targets = undefined;
    lab.check([dead]);
    lab.targets = ['ops'];
    lab.step();
    assert.deepEqual(lab.events(), []);
    lab.check([dead]);
    assert.deepEqual(lab.events(), ['finding master-1']);
  });

  it('rechecks every five minutes without a schedule, hourly with one, and gives up after a week', () => {
    const [alerted, scheduled] = [incident(), incident()];
    alerted.check([dead], { source: 'trigger' });
    scheduled.check([dead]);
    for (const lab of [alerted, scheduled]) lab.wait(60);
    assert.deepEqual([alerted.rechecks, scheduled.rechecks], [12, 1]);
    alerted.wait(7 * 24 * 60);
    assert.equal(alerted.isOpen(), false);
  });
});

describe('an incident with a recovery', () => {
  it('leaves the fault to the run, whether its notification or the check comes first', () => {
    for (const isNoticeFirst of [true, false]) {
      const lab = incident();
      if (isNoticeFirst) lab.notice();
      lab.check([lost], open);
      if (!isNoticeFirst) lab.notice();
      lab.wait(10);
      lab.notice('healed');
      lab.check([]);
      lab.wait(31);
      assert.deepEqual([lab.events(), lab.isOpen()], [[], false]);
    }
  });

  it('reports the fault if the run has not requested approval after two minutes', () => {
    const lab = incident();
    lab.check([lost], open);
    lab.wait(2);
    assert.deepEqual(lab.events(), ['finding master-1']);
  });

  it('reports faults that the run does not repair, including the same fault on another node', () => {
    const lab = incident();
    lab.notice();
    lab.check([lost, { ...lost, node: 'master-0' }, otherDead], open);
    lab.wait(2);
    assert.deepEqual(lab.events(), ['finding master-2', 'finding master-0']);
  });

  it('holds back what appears during the steps, and reports what remains after them', () => {
    const lab = incident();
    lab.notice();
    lab.check([dead, otherDead], { run: { ...open.run, changing: true } });
    lab.rechecks = 0;
    lab.notice('healed');
    assert.deepEqual([lab.events(), lab.rechecks], [[], 1]);
    lab.check([otherDead], { source: 'recheck' });
    assert.deepEqual(lab.events(), ['finding master-2']);
  });

  it('does not repeat a fault whose plan was rejected, but says when it clears', () => {
    const lab = incident();
    lab.notice();
    lab.check([lost], open);
    lab.notice('rejected');
    lab.check([lost]);
    lab.check([]);
    assert.deepEqual(lab.events(), ['cleared master-1']);
  });

  it('reports a fault that appears after a refusal, although the same runbook repairs it', () => {
    const lab = incident();
    lab.notice('refused', 'r1', true);
    lab.check([otherDead]);
    lab.check([otherDead, lost]);
    assert.deepEqual(lab.events(), ['finding master-2', 'finding master-1']);
  });
});
