import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderHealth } from '../../../../client/commands/diagnose/render.ts';
import { plain, styleFor } from '../../../../client/render/text.ts';
import type { View } from '../../../../client/render/view.ts';
import type { Observation } from '../../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { diagnose } from '../../../../domain/diagnosis/diagnose.ts';
import type { Finding } from '../../../../domain/diagnosis/finding.ts';
import type { HealthCheckResult } from '../../../../workflows/messages.ts';
import {
  apiUnreachable,
  healthyObservation,
  incidentOn,
  kubeletOf,
  leftoverRun,
  masterOf,
  masters,
  nodeOf,
  observedAt,
  secondsAfter,
  unreachableBySsh,
} from '../../../support/observations.ts';
import { activePause, healthCheck, incident, now } from '../../support/states.ts';

const view: View = { now, wide: false, style: plain };

/** Renders the findings of the real diagnosis, not a fixture. */
function screen(observation: Observation, more: Partial<HealthCheckResult> = {}, seen = view): string {
  const findings = diagnose(observation, known({ runs: [], leaseWatched: false }, 'Temporal'));
  return renderHealth({ ...healthCheck(findings), ...more }, seen);
}

function incidentOfTwelveMinutes(): Observation {
  const observation = incidentOn('master-1');
  nodeOf(observation, 'master-1').readySince = secondsAfter(observedAt, -720);
  return observation;
}

function severalFaults(): Observation {
  const observation = unreachableBySsh(incidentOn('master-1'), 'master-2');
  kubeletOf(observation, 'master-0').traces.runs.push(leftoverRun());
  return observation;
}

function unreachableCluster(): Observation {
  return masters.reduce((seen, node) => unreachableBySsh(seen, node), apiUnreachable(healthyObservation()));
}

function etcdDown(): Observation {
  const observation = healthyObservation();
  masterOf(observation, 'master-1').etcd = known({ healthy: false, detail: 'connection refused' }, '');
  return observation;
}

const notProposed = 'The same recovery was rejected at 2026-11-22T01:00:00.000Z.';

const screens: Record<string, () => string> = {
  'a healthy cluster': () => screen(healthyObservation()),
  'the incident': () => screen(incidentOfTwelveMinutes()),
  'the incident, wide': () => screen(incidentOfTwelveMinutes(), {}, { ...view, wide: true }),
  'several faults': () => screen(severalFaults()),
  'an unreachable cluster': () => screen(unreachableCluster()),
  'a fault without a runbook, in a paused cluster': () => screen(etcdDown(), { paused: activePause }),
};
for (const [name, text] of Object.entries(screens)) {
  test(name, (t) => {
    t.assert.snapshot(text(), { serializers: [String] });
  });
}

test('a diagnosis fits a terminal of 80 columns and 24 lines', () => {
  for (const [name, text] of Object.entries(screens)) {
    if (name.includes('wide')) continue;
    const lines = text().split('\n');
    assert.ok(lines.length <= 24, `${name}: ${lines.length} lines`);
    for (const line of lines) assert.ok(line.length <= 80, `${name}: ${line}`);
  }
});

test('-o wide shows all evidence with its source', () => {
  const findings = diagnose(severalFaults(), unknown('no response', 'Temporal'));
  const page = renderHealth(healthCheck(findings), { ...view, wide: true }).replaceAll(/\s+/g, ' ');
  for (const { fact, source } of findings.flatMap(({ evidence }) => evidence))
    assert.ok(page.includes(`${fact} [${source}]`), fact);
});

test('a diagnosis shows why no recovery is proposed, and which recovery is open', () => {
  assert.match(
    screen(incidentOn('master-1'), { notProposed }),
    /On hold {4}The same recovery was rejected at/,
  );
  const recovery = { workflowId: 'recovery/lab', started: false, sentence: 'EtcdRecovery has been open.' };
  assert.match(
    screen(incidentOn('master-1'), { recovery }),
    /Recovery {3}EtcdRecovery has .*\n +cpr status lab/,
  );
});

test('without a worker, the diagnosis makes no claim about the control plane', () => {
  const cost = { apiCalls: 0, bytes: 0, milliseconds: 0 };
  const page = screen(apiUnreachable(healthyObservation()), { cost });
  assert.equal(page.split('\n')[0], 'lab could not be inspected');
});

test('cpr resume is not suggested if the pause state could not be read', () => {
  assert.match(screen(healthyObservation(), { paused: activePause }), /cpr resume lab/);
  assert.doesNotMatch(screen(healthyObservation(), { paused: { ...activePause, assumed: true } }), /resume/);
});

test('the suggested command includes --node only if several nodes are affected', () => {
  const one = screen(incidentOn('master-1'));
  assert.match(one, /cpr recover lab\n/);
  const two = screen(incidentOn('master-2', incidentOn('master-1')));
  assert.match(two, /cpr recover lab --node master-1\n[^]*cpr recover lab --node master-2/);
});

test('if both kubelet and etcd are broken on a node, the fix is the runbook that cpr recover starts first', () => {
  const etcd: Finding = {
    ...incident(),
    code: 'EtcdMemberDataLost',
    remedy: { runbook: 'EtcdRecovery', target: 'master-1' },
  };
  const page = renderHealth(healthCheck([etcd, incident()]), view);
  assert.match(page, /^lab: master-1's kubelet cannot authenticate/);
  assert.match(page, /Fix {8}KubeletAuthRecovery[^]*has lost its data. Next: EtcdRecovery/);
});

test('the fix for leftovers is cpr clean', () => {
  const remedy = { runbook: 'Cleanup', target: 'lab' } as const;
  const { node: _, ...finding } = incident();
  assert.match(
    renderHealth(healthCheck([{ ...finding, remedy }]), view),
    /Fix {8}Cleanup [^]*cpr clean lab\n/,
  );
});

test('a cluster with only a note is healthy, and the note links to its explanation', () => {
  const note: Finding = { ...incident(), code: 'EtcdDataKept', severity: 'info' };
  const page = renderHealth({ ...healthCheck([note]), healthy: true }, view);
  assert.match(page, /^lab: healthy .*\n\nNote [^]*cpr explain EtcdDataKept$/);
});

test('an unknown finding from a newer worker is shown with its own message', () => {
  const finding = { ...incident(), code: 'NotKnownHere' as Finding['code'], sentence: 'The moon is down.' };
  assert.match(renderHealth(healthCheck([finding]), view), /^lab: The moon is down\./);
});

test('color is used only on request, and never yellow, which is invisible on a light terminal', () => {
  assert.ok(!screen(severalFaults()).includes('\u001b'));
  const colored = screen(severalFaults(), {}, { ...view, style: styleFor(true) });
  assert.ok(colored.includes('\u001b[31m') && !colored.includes('\u001b[33m'));
});
