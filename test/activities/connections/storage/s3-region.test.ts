import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { regionOf } from '../../../../activities/connections/storage/s3.ts';

test('the region comes from the settings, the environment or the profile, in that order', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-region-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'config');
  writeFileSync(file, '[profile empty]\n[profile ops]\r\nregion=e\r\n[default]\n# region = x\nregion = d\n');
  for (const [settings, env, expected] of [
    [{ region: 'a' }, { AWS_REGION: 'b' }, 'a'],
    [{}, { AWS_REGION: 'b', AWS_DEFAULT_REGION: 'c' }, 'b'],
    [{}, { AWS_REGION: '', AWS_DEFAULT_REGION: 'c' }, 'c'],
    [{}, {}, 'd'],
    [{}, { AWS_PROFILE: 'ops' }, 'e'],
    [{}, { AWS_PROFILE: 'empty' }, 'us-east-1'],
    [{}, { AWS_CONFIG_FILE: `${file}.absent` }, 'us-east-1'],
    [{ credentials: 'own' }, {}, 'us-east-1'],
  ] as const)
    assert.equal(regionOf(settings, { AWS_CONFIG_FILE: file, ...env }), expected);
});
