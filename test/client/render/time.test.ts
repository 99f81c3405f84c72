import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { formatTime, timeOfDay } from '../../../client/render/time.ts';

const before = process.env['TZ'];
after(() => {
  if (before === undefined) delete process.env['TZ'];
  else process.env['TZ'] = before;
});

const at = '2026-12-18T02:04:31.000Z';

for (const [zone, expected] of [
  ['UTC', '02:04 UTC'],
  ['Europe/Berlin', '03:04 CET'],
  ['America/New_York', '2026-12-17 21:04 EST'],
  ['Asia/Tokyo', '11:04 GMT+9'],
  ['Asia/Kolkata', '07:34 IST'],
] as const) {
  test(`a time is shown in the local time zone: ${zone}`, () => {
    process.env['TZ'] = zone;
    const soon = zone === 'America/New_York' ? Date.parse(at) + 86_400_000 : Date.parse(at) + 60_000;
    assert.equal(formatTime(at, soon), expected);
  });
}

test('times in a column have seconds and no zone', () => {
  process.env['TZ'] = 'Europe/Berlin';
  assert.equal(timeOfDay(at, Date.parse(at)), '03:04:31');
});

test('an invalid time is shown unchanged', () => {
  assert.equal(formatTime('soon', 0), 'soon');
});
