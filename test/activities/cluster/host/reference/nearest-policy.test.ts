import assert from 'node:assert/strict';
import { it } from 'node:test';
import { parse } from 'yaml';
import { nearestValidPolicy } from '../../../../../activities/cluster/host/reference/nearest-policy.ts';
import { drawMistake } from '../../../../../lab/faults/random/mistakes.ts';
import { compareWith, healthyFiles } from './recorded-master.ts';

const path = '/etc/kubernetes/audit-policy.yaml';
const policy = healthyFiles.get(path)!;

for (const [from, to] of [
  ['RequestReceived', 'eRquestReceived'],
  ['level: None', 'level: none'],
  ['level: None', 'levl: None'],
  ['kind: Policy', 'kind:Policy'],
  ['audit.k8s.io/v1', 'audit.k8s.io/v1beta1'],
  ['kind: Policy\n', ''],
  ['- update', '-update'],
  ['    verbs:', '\tverbs:'],
  ['rules:', '# rules:'],
  ['rules:', '$&\n  - mountPath: /etc'],
] as const)
  it(`${JSON.stringify(to)} in place of ${JSON.stringify(from)} is a defect that is reverted`, async () => {
    const { items, reverted } = await compareWith({ [path]: policy.replace(from, to) });
    const blamed = items.filter(({ defect }) => defect);
    assert.deepEqual(parse(reverted(...blamed)), parse(policy));
  });

it('a policy that the API server accepts has no difference', async () => {
  const { items } = await compareWith({ [path]: policy.replace('userGroups', 'usserGroups') });
  assert.deepEqual(
    items.filter((one) => one.path === path),
    [],
  );
});

it('a level is never guessed, and a setting of a rule is never removed', () => {
  for (const [from, to] of [
    ['level: None', 'level: All'],
    ['level: None', 'level:'],
    // This could also be a group of the rule above.
    ['level: None', 'level:None'],
    ['    verbs:\n', ''],
  ] as const)
    assert.equal(nearestValidPolicy(policy.replace(from, to)), undefined, to);
});

it('a random mistake is either undone exactly, or left to a person', () => {
  const files = [
    { path, text: policy },
    { path: '/other.yaml', text: healthyFiles.get('/var/lib/kubelet/config.yaml')! },
  ];
  const repairs = Array.from({ length: 300 }, (_, seed) => drawMistake(files, seed)).flatMap((mistake) => {
    const text = mistake.path === path && mistake.input !== undefined && nearestValidPolicy(mistake.input);
    return text ? { text, description: mistake.description } : [];
  });
  assert.ok(repairs.length > 20);
  for (const { text, description } of repairs) assert.deepEqual(parse(text), parse(policy), description);
});
