import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { createStreamParts } from '../../../../activities/connections/node/script-stream.ts';
import { fails } from '../../support/failures.ts';
import { fakeSshTransport } from '../../support/fakes/node.ts';

const marker = { runId: 'er-1', step: 'stream-snapshot', nonce: 'abc' };
const header = (bytes: number | string) => `@@cpr-stream er-1 stream-snapshot abc ${bytes}\n`;
const begin = 'a banner\n@@cpr-begin er-1 stream-snapshot abc\n';
const result = '\n@@cpr-result er-1 stream-snapshot abc ok \n';

async function part(output: Buffer, size: number, maxBytes = 1_000_000) {
  const body: Buffer[] = [];
  const parts = createStreamParts(marker, {
    maxBytes,
    body: async (bytes) => void body.push(Buffer.from(bytes)),
  });
  for (let at = 0; at < output.length; at += size) await parts.take(output.subarray(at, at + size));
  return { body: Buffer.concat(body), text: parts.text(), whole: parts.isComplete() };
}

describe('a streamed response', () => {
  const file = Buffer.concat([
    Buffer.from([0, 255, 10, 13, 0]),
    Buffer.from(`\n@@cpr-result er-1 stream-snapshot abc failed \n${header(7)}`),
  ]);
  const output = Buffer.concat([Buffer.from(begin + header(file.length)), file, Buffer.from(result)]);

  for (const size of [1, 2, 7, 64, 100_000]) {
    it(`is split correctly from chunks of ${size} bytes, even if the file contains markers`, async () => {
      const { body, text, whole } = await part(output, size);
      assert.deepEqual(body, file);
      assert.equal(text, begin + header(file.length) + result);
      assert.equal(whole, true);
    });
  }

  it('is incomplete when the end is missing', async () => {
    assert.equal((await part(output.subarray(0, -80), 16)).whole, false);
    assert.equal((await part(Buffer.from(begin), 16)).whole, false);
  });

  it('is rejected if its size is over the limit or invalid', async () => {
    await assert.rejects(part(output, 16, file.length - 1), /over the limit of/);
    await assert.rejects(part(Buffer.from(begin + header('many')), 16), /no valid file size/);
  });

  it('ignores the header of another call', async () => {
    const other = begin + header(3).replace('abc', 'xyz') + 'foo';
    assert.equal((await part(Buffer.from(other), 16)).body.length, 0);
  });
});

/** A transport that imitates a script, using the nonce of the call. */
const fakeScript = (t: TestContext, what: string) => {
  const read = `text=$(cat); nonce=$(sed -n "s/^CPR_NONCE='\\(.*\\)'/\\1/p" <<<"$text" | head -n1)`;
  return fakeSshTransport(
    t,
    'master-1',
    `${read}\nsay() { printf '@@cpr-%s er-1 stream-snapshot %s%s\\n' "$1" "$nonce" "$2"; }\n${what}`,
  );
};

const call = (body: (bytes: Buffer) => Promise<void>, maxBytes = 1000) => ({
  node: 'master-1',
  script: 'stream-snapshot.sh' as const,
  runId: 'er-1',
  maxBytes,
  body,
  timeoutMs: 30_000,
});

const fullDisk = async () => Promise.reject(new Error('the disk is full'));

describe('a streaming transport', () => {
  it('delivers every byte, one chunk at a time', async (t) => {
    const transport = fakeScript(
      t,
      `say begin; say stream ' 500000'; head -c 500000 /dev/zero; echo; say result ' ok '`,
    );
    let received = 0;
    let busy = 0;
    await transport.stream(
      call(async (bytes) => {
        assert.equal(++busy, 1, 'the previous chunk must be finished first');
        await new Promise((resolve) => setTimeout(resolve, 1));
        received += bytes.length;
        busy -= 1;
      }, 500_000),
    );
    assert.equal(received, 500_000);
  });

  it('fails when the file is truncated', async (t) => {
    const transport = fakeScript(t, `say begin; say stream ' 500'; head -c 100 /dev/zero; exit 0`);
    await assert.rejects(transport.stream(call(async () => {})), fails('OutcomeUnknown'));
  });

  it('kills the script when its output cannot be written', async (t) => {
    const transport = fakeScript(t, `say begin; say stream ' 500'; head -c 500 /dev/zero; exec sleep 600`);
    await assert.rejects(transport.stream(call(fullDisk)), /the disk is full/);
  });

  it('reports a failed precondition from the script', async (t) => {
    const refusal = Buffer.from('error=there is none\0').toString('base64');
    const transport = fakeScript(t, `say begin; say result ' precondition ${refusal}'`);
    await assert.rejects(transport.stream(call(async () => {})), fails('PreconditionFailed'));
  });
});
