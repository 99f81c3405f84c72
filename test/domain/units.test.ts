import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatDuration, sizeOf } from '../../domain/text.ts';

test('sizes use binary units, down to bytes', () => {
  const sizes = [0, 1023, 1024, 48_000, 1024 ** 2, 8 * 1024 ** 3];
  assert.deepEqual(sizes.map(sizeOf), ['0 B', '1023 B', '1 KiB', '47 KiB', '1 MiB', '8.0 GiB']);
});

test('durations show their two largest units', () => {
  const texts = [-5, 59.6, 185, 7800, 273_600].map((seconds) => formatDuration(seconds * 1000));
  assert.deepEqual(texts, ['0 s', '1 min', '3 min 05 s', '2 h 10 min', '3 d 04 h']);
  assert.equal(formatDuration(185_000, { pad: false }), '3 min 5 s');
});
