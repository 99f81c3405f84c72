import assert from 'node:assert/strict';
import { it } from 'node:test';
import { renderDifferences } from '../../../../client/commands/diagnose/render-differences.ts';
import { plain } from '../../../../client/render/text.ts';
import { unnamedSetting } from '../../../../domain/cluster/host/differences.ts';
import { difference } from '../../../support/faults/differences.ts';

it('unrelated lines without a key are listed once, by their file', () => {
  const lines = ['a', 'b', 'c'].map((id) => difference(id, { setting: unnamedSetting, path: '/etc/file' }));
  const differences = { blamed: [], others: [...lines, difference('v')], isCertain: false };
  const text = renderDifferences(
    { differences },
    {
      now: 0,
      wide: false,
      style: plain,
    },
  );
  assert.match(text, /4 other differences.*: \/etc\/file, --v\.$/);
});
