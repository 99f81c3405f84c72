import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderHealth } from '../../../client/commands/diagnose/render.ts';
import { plain, styleFor } from '../../../client/render/text.ts';
import type { View } from '../../../client/render/view.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import type { Finding } from '../../../domain/diagnosis/finding.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import {
  apiUnreachable,
  healthyObservation,
  incidentOn,
  kubeletOf,
  leftRun,
  masterOf,
  masters,
  nodeOf,
  observedAt,
  secondsAfter,
  unreachableBySsh,
} from '../../support/observations.ts';
import { brake, healthCheck, incident, now } from '../support/states.ts';

const view: View = { now, wide: false, style: plain };

/** With the texts of the real diagnosis, not of a fixture. */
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
  kubeletOf(observation, 'master-0').traces.runs.push(leftRun());
  return observation;
}

function nothingAnswers(): Observation {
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
  'a cluster of which nothing answers': () => screen(nothingAnswers()),
  'a fault that no runbook mends, in a paused cluster': () => screen(etcdDown(), { paused: brake }),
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

test('with -o wide every fact of every finding is shown with its source', () => {
  const findings = diagnose(severalFaults(), unknown('no answer', 'Temporal'));
  const page = renderHealth(healthCheck(findings), { ...view, wide: true }).replaceAll(/\s+/g, ' ');
  for (const { fact, source } of findings.flatMap(({ evidence }) => evidence))
    assert.ok(page.includes(`${fact} [${source}]`), fact);
});

test('a diagnosis says why no recovery is proposed, and which one is open', () => {
  assert.match(
    screen(incidentOn('master-1'), { notProposed }),
    /Held back {2}The same recovery was rejected at/,
  );
  const recovery = { workflowId: 'recovery/lab', started: false, sentence: 'EtcdRecovery has been open.' };
  assert.match(screen(incidentOn('master-1'), { recovery }), /Open {7}EtcdRecovery has .*\n +cpr status lab/);
});

test('without a worker, nothing is said about the control plane', () => {
  const cost = { apiCalls: 0, bytes: 0, milliseconds: 0 };
  const page = screen(apiUnreachable(healthyObservation()), { cost });
  assert.equal(page.split('\n')[0], 'lab could not be looked at');
});

test('a brake that could not be read is not offered for release', () => {
  assert.match(screen(healthyObservation(), { paused: brake }), /cpr resume lab/);
  assert.doesNotMatch(
    screen(healthyObservation(), { paused: { ...brake, assumed: true } }),
    /resume|released/,
  );
});

test('a command names the node only if there are several to choose from', () => {
  const one = screen(incidentOn('master-1'));
  assert.match(one, /cpr recover lab\n/);
  const two = screen(incidentOn('master-2', incidentOn('master-1')));
  assert.match(two, /cpr recover lab --node master-1\n[^]*cpr recover lab --node master-2/);
});

test('if kubelet and etcd of one node are broken, the fix is the one that cpr recover starts with', () => {
  const etcd: Finding = {
    ...incident(),
    code: 'EtcdMemberDataLost',
    remedy: { runbook: 'EtcdRecovery', target: 'master-1' },
  };
  const page = renderHealth(healthCheck([etcd, incident()]), view);
  assert.match(page, /^lab: master-1's kubelet cannot authenticate/);
  assert.match(page, /Fix {8}KubeletAuthRecovery[^]*has lost its data. Next: EtcdRecovery/);
});

test('a cleanup is started by its own command', () => {
  const remedy = { runbook: 'Cleanup', target: 'lab' } as const;
  const { node: _, ...finding } = incident();
  assert.match(
    renderHealth(healthCheck([{ ...finding, remedy }]), view),
    /Fix {8}Cleanup [^]*cpr clean lab\n/,
  );
});

test('a note is not a finding: the cluster is healthy, and the note says how to read more', () => {
  const note: Finding = { ...incident(), code: 'EtcdDataKept', severity: 'info' };
  const page = renderHealth({ ...healthCheck([note]), healthy: true }, view);
  assert.match(page, /^lab: healthy .*\n\nNote [^]*cpr explain EtcdDataKept$/);
});

test('a finding that only a newer worker knows is shown in its own words', () => {
  const finding = { ...incident(), code: 'NotKnownHere' as Finding['code'], sentence: 'The moon is down.' };
  assert.match(renderHealth(healthCheck([finding]), view), /^lab: The moon is down\./);
});

test('there is colour only on request, and no yellow, which is invisible on a light terminal', () => {
  assert.ok(!screen(severalFaults()).includes('\u001b'));
  const coloured = screen(severalFaults(), {}, { ...view, style: styleFor(true) });
  assert.ok(coloured.includes('\u001b[31m') && !coloured.includes('\u001b[33m'));
});
