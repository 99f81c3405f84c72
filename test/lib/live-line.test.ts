import assert from 'node:assert/strict';
import { test } from 'node:test';
import { liveLine } from '../../lib/live-line.ts';
import { fakeConsole } from '../client/support/console.ts';

function terminal(size: { columns: number; rows: number }, live = true) {
  const { io, err } = fakeConsole();
  return { io: { ...io, ...size, live }, err };
}

test('removing the live text clears every line of it', () => {
  const { io, err } = terminal({ columns: 80, rows: 24 });
  const stop = liveLine(io, true).redraw(() => 'one\ntwo\nthree');
  const before = err().length;
  stop();
  assert.equal(err().slice(before), '\r\u001b[2A\u001b[J');
});

test('permanent text is printed above the live text, which is then redrawn', () => {
  const { io, err } = terminal({ columns: 80, rows: 24 });
  const line = liveLine(io, true);
  const stop = line.redraw(() => 'at work');
  line.printAbove('the plan');
  assert.ok(err().replaceAll('\r\u001b[J', '').endsWith('the plan\nat work'), JSON.stringify(err()));
  stop();
});

test('live text is truncated to the width and height of the terminal, and its end stays visible', () => {
  const { io, err } = terminal({ columns: 10, rows: 3 });
  const stop = liveLine(io, true).redraw(() => 'first\n\u001b[31mmuch too long\u001b[0m\nlast');
  assert.ok(err().endsWith('much too …\nlast'), JSON.stringify(err()));
  assert.ok(!err().includes('first'));
  stop();
});

test('in a pipe only permanent text is printed, as plain lines', () => {
  const { io, err } = terminal({ columns: 80, rows: 24 }, false);
  const line = liveLine(io, true);
  line.redraw(() => 'at work')();
  line.printAbove('an event');
  assert.equal(err(), 'an event\n');
});
