import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from 'yaml';
import { findingCodes } from '../../domain/diagnosis/finding.ts';
import { createActivities } from '../../worker/activities.ts';

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const rules = (
  parse(read('deploy/monitoring/alerts.yaml')) as { groups: { rules: { alert: string; expr: string }[] }[] }
).groups.flatMap((group) => group.rules);

test('docs/operation.md documents exactly the alerts that exist', () => {
  const [, section = ''] = read('docs/operation.md').split('\n## Alerts\n');
  const [alerts = ''] = section.split('\n## ');
  const headings = [...alerts.matchAll(/^### (.*)$/gm)].map(([, name]) => name);
  assert.deepEqual(
    headings,
    rules.map(({ alert }) => alert),
  );
});

test('alerts refer only to existing finding codes', () => {
  const codes = valuesOf('code');
  for (const code of codes)
    assert.ok(
      findingCodes.some((known) => known === code),
      code,
    );
});

test('alerts refer only to existing activities', () => {
  const types = valuesOf('activity_type');
  const activities = createActivities({ file: '/nowhere/clusters.yaml', clusters: {} });
  for (const type of types) assert.ok(Object.hasOwn(activities, type), type);
});

function valuesOf(label: string): string[] {
  const pattern = new RegExp(`\\b${label}="(\\w+)"`, 'g');
  const values = rules.flatMap(({ expr }) => Array.from(expr.matchAll(pattern), ([, value = '']) => value));
  assert.ok(values.length > 0);
  return values;
}
