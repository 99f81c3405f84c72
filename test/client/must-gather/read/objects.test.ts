import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { stringify as toYaml } from 'yaml';
import { maxObjectBytes } from '../../../../client/must-gather/read/limits.ts';
import { forEachObject, type KubernetesObject } from '../../../../client/must-gather/read/objects/objects.ts';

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

const jsonListOf = (...names: string[]) =>
  JSON.stringify({ items: names.map(node), kind: 'NodeList' }, null, 2);

/** The objects in a file that arrives in chunks of this size, and the error at the end. */
async function read(text: string, chunkSize = 64 * 1024) {
  const bytes = Buffer.from(text);
  async function* content() {
    for (let at = 0; at < bytes.length; at += chunkSize) yield bytes.subarray(at, at + chunkSize);
  }
  const objects: KubernetesObject[] = [];
  const error = await forEachObject({ path: 'x', changedMs: 0, content }, (one) => objects.push(one)).catch(
    ({ message }: Error) => message,
  );
  return { objects, error };
}

describe('the objects in a file', () => {
  it('are read from a list in YAML or JSON, or singly', async () => {
    const items = [node('a'), node('b')];
    const texts = [
      listOf('a', 'b'),
      listOf('a', 'b').replaceAll('\n', '\r\n'),
      toYaml({ kind: 'NodeList', items }),
      `kind: NodeList\nitems: ${JSON.stringify(items)}\n`,
      jsonListOf('a', 'b'),
      JSON.stringify(items),
    ];
    for (const text of texts) assert.deepEqual(await read(text), { objects: items, error: undefined }, text);
    for (const text of [stringify(node('a')), JSON.stringify(node('a'))])
      assert.deepEqual(await read(text), { objects: [node('a')], error: undefined });
  });

  it('are the same for any text in their fields and any chunk size', async () => {
    const pieces = fc.constantFrom('"', '\\', '{', ']', '\n', '- ', 'items:', 'ü', '#', ' ', 'a');
    const messages = fc.array(fc.array(pieces).map((all) => `a${all.join('')}a`));
    await fc.assert(
      fc.asyncProperty(messages, fc.integer({ min: 2, max: 40 }), async (all, chunkSize) => {
        const items = all.map((message) => ({ message, spec: { items: [{ message }] } }));
        for (const write of [stringify, JSON.stringify])
          assert.deepEqual(await read(write({ items, kind: 'List' }), chunkSize), {
            objects: items,
            error: undefined,
          });
      }),
      { seed: 4, numRuns: 60 },
    );
  });

  it('are passed on before the rest of the file is read', async () => {
    for (const text of [listOf('a', 'b', 'c'), jsonListOf('a', 'b', 'c')]) {
      let count = 0;
      async function* content() {
        yield Buffer.from(text.slice(0, text.length * 0.6));
        assert.equal(count, 1);
        yield Buffer.from(text.slice(text.length * 0.6));
      }
      await forEachObject({ path: 'x', changedMs: 0, content }, () => (count += 1));
      assert.equal(count, 3);
    }
  });

  it('are found even if the file ends with leftovers from a longer, overwritten version', async () => {
    for (const text of [`---\n${stringify(node('a'))}`, listOf('a')])
      for (const left of ['ype: Ready\n', '  - x: "\n', ': :\n  y\n', '\tz\n- a: b: c\n']) {
        const { objects, error } = await read(`${text}${left}`);
        assert.deepEqual([objects.map(({ metadata }) => metadata?.name), error], [['a'], undefined], left);
      }
  });

  it('omit managed field details and image lists, and nothing else', async () => {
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
    assert.deepEqual((await read(stringify(managed))).objects, [
      {
        ...node('a'),
        metadata: { managedFields: [{ apiVersion: 'v1', manager: 'kubelet', time: 'now' }], name: 'a' },
        status: { conditions: [{ type: 'Ready' }], nodeInfo: {} },
      },
    ]);
  });

  it('are either complete or reported as missing, wherever a list is truncated', async () => {
    const whole = ['a', 'b', 'c'].map(node);
    for (const text of [listOf('a', 'b', 'c'), jsonListOf('a', 'b', 'c')])
      for (let length = text.indexOf('Node'); length < text.length; length += 1) {
        const { objects, error } = await read(text.slice(0, length));
        assert.deepEqual(objects, whole.slice(0, objects.length));
        if (objects.length < whole.length) assert.equal(error, 'the file is truncated');
      }
  });

  it('do not include an oversized or malformed item, but all others', async () => {
    for (const text of [listOf('a', 'NAME', 'c'), jsonListOf('a', 'NAME', 'c')])
      for (const [name, why] of [
        ['x'.repeat(maxObjectBytes), /larger than the limit/],
        ['a: b: \t', /not valid/],
      ] as const) {
        const { objects, error } = await read(text.replace('NAME', name));
        assert.deepEqual(objects, [node('a'), node('c')]);
        assert.match(error ?? '', why);
      }
  });

  it('cause an error if the file contains something else', async () => {
    for (const text of ['nothing\n', '- a\n', '%\n', '\0\0\0\n']) assert.ok((await read(text)).error, text);
  });
});
