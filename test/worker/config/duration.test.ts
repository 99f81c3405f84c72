import assert from 'node:assert/strict';
import { it } from 'node:test';
import { didYouMean } from '../../../domain/did-you-mean.ts';
import { parseDuration } from '../../../worker/config/schema/duration.ts';

it('durations are parsed', () => {
  const table: [string, number][] = [
    ['30s', 30_000],
    ['1h30m', 5_400_000],
    ['250ms', 250],
    ['2d', 172_800_000],
    ['0s', 0],
    ['5min', 300_000],
    ['1.5h', 5_400_000],
    ['1h 30m', 5_400_000],
    ['1w', 604_800_000],
    ['4 hours', 14_400_000],
    ['3 min 05 s', 185_000],
    ['1.1s', 1100],
  ];
  for (const [text, ms] of table) assert.equal(parseDuration(text), ms);
});

it('ambiguous durations are rejected', () => {
  for (const text of [
    '',
    '30',
    '-1s',
    's',
    '1h30',
    '1h 30',
    '1 30m',
    '1,5h',
    '1.h',
    '1.5',
    '1M',
    '1mo',
    '1y',
    '1h ',
  ]) {
    assert.equal(parseDuration(text), undefined, text);
  }
});

it('a suggestion is made only when one candidate is nearest', () => {
  assert.equal(didYouMean('adress', ['address']), 'address');
  assert.equal(didYouMean('Soak', ['soak', 'votes']), 'soak');
  assert.equal(didYouMean('master-3', ['master-1', 'master-2']), undefined);
  assert.equal(didYouMean('password', ['user', 'config']), undefined);
});
