import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { stringify as toYaml } from 'yaml';
import { objectsIn } from '../../../must-gather/read/objects.ts';

/** Matches the output of `oc`, which does not indent list items. */
const stringify = (value: unknown) => toYaml(value, { indentSeq: false });
const node = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, resourceVersion: '7' },
  status: { conditions: [{ status: 'True', type: 'Ready' }] },
});
const listOf = (...names: string[]) =>
  stringify({ apiVersion: 'v1', items: names.map(node), kind: 'NodeList', metadata: {} });

describe('the objects in a file', () => {
  it('are read from a list, even if its items omit their kind', () => {
    const bare = listOf('a', 'b').replaceAll('  kind: Node\n', '');
    for (const text of [listOf('a', 'b'), bare])
      assert.deepEqual(
        objectsIn(text).map(({ kind, metadata }) => `${kind} ${metadata?.name}`),
        ['Node a', 'Node b'],
      );
  });

  it('are found even if the file ends with leftovers from a longer, overwritten version', () => {
    const text = `---\n${stringify(node('a'))}`;
    for (const left of ['ype: Ready\n', '  - x: "\n', ': :\n  y\n', '\tz\n- a: b: c\n'])
      assert.deepEqual(objectsIn(`${text}${left}`)[0]?.metadata?.name, 'a', JSON.stringify(left));
  });

  it('omit managed field details and image lists, and nothing else', () => {
    const managed = {
      ...node('a'),
      metadata: {
        managedFields: [
          { apiVersion: 'v1', fieldsV1: { 'f:status': { 'f:x': {} } }, manager: 'kubelet', time: 'now' },
        ],
        name: 'a',
      },
      status: { conditions: [{ type: 'Ready' }], images: [{ names: ['x'] }, { names: ['y'] }], nodeInfo: {} },
    };
    assert.deepEqual(objectsIn(stringify(managed)), [
      {
        ...node('a'),
        metadata: { managedFields: [{ apiVersion: 'v1', manager: 'kubelet', time: 'now' }], name: 'a' },
        status: { conditions: [{ type: 'Ready' }], nodeInfo: {} },
      },
    ]);
  });

  it('are either complete or omitted, wherever the file is truncated', async () => {
    const text = listOf('a', 'b', 'c');
    const whole = objectsIn(text);
    // Truncation at a line boundary is undetectable.
    const lengths = fc.nat(text.length - 1).filter((length) => text[length - 1] !== '\n');
    await fc.assert(
      fc.property(lengths, (length) => {
        const objects = objectsOrNone(text.slice(0, length));
        assert.deepEqual(objects, whole.slice(0, objects.length));
      }),
      { seed: 4, numRuns: 200 },
    );
  });

  it('cause an error if there are none', () => {
    for (const text of ['', '\n', 'nothing\n', '- a\n', '%\n', '\0\0\0\n'])
      assert.throws(() => objectsIn(text));
  });
});

function objectsOrNone(text: string) {
  try {
    return objectsIn(text);
  } catch {
    return [];
  }
}
