import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { approvedOnly } from '../../../../activities/connections/node/transport.ts';
import { codeOf, scriptHashes, scriptText } from '../../../../activities/node-scripts/scripts.ts';
import type { ActivityErrorType } from '../../../../domain/run/error-types.ts';
import { fails } from '../../support/failures.ts';
import { laneBy } from '../../support/fakes/node.ts';
import { begin, call, result } from '../../support/script-output.ts';

/** Shell text: what the script would have said, with the nonce that it was sent. */
const nonce = `nonce=$(sed -n "s/^CPR_NONCE='\\(.*\\)'$/\\1/p" <<<"$(cat)")`;
/** `key=value`, as the prelude sends it. */
const values = (...pairs: string[]) =>
  Buffer.from(pairs.map((pair) => `${pair}\0`).join('')).toString('base64');

describe('the ssh lane', { concurrency: 4 }, () => {
  it('returns what the script has sent, and ignores all other output', async (t) => {
    const transport = laneBy(
      t,
      'master-1',
      [nonce, 'echo Welcome to RHCOS', begin, result(`ok ${values('a=x\ny')}`), 'echo bye'].join('\n'),
    );
    assert.deepEqual({ ...(await transport.run(call)) }, { a: 'x\ny' });
  });

  const failures: { name: string; ssh: string[]; type: ActivityErrorType; says: RegExp }[] = [
    {
      name: 'exit 255 is unreachable',
      ssh: ['echo "ssh: connect to host 10.0.0.12 port 22: Connection refused" >&2', 'exit 255'],
      type: 'NodeUnreachable',
      says: /Connection refused/,
    },
    {
      name: 'exit 255 in mid-script is unreachable, never failed',
      ssh: [nonce, begin, 'exit 255'],
      type: 'NodeUnreachable',
      says: /connection lost/,
    },
    {
      name: 'an end without a result is an unknown outcome',
      ssh: [nonce, begin, 'exit 0'],
      type: 'OutcomeUnknown',
      says: /without its result/,
    },
    {
      name: 'a refused sudo is an unknown outcome, with its words',
      ssh: ['echo "sudo: a password is required" >&2', 'exit 1'],
      type: 'OutcomeUnknown',
      says: /password is required/,
    },
    {
      name: 'a killed script is an unknown outcome',
      ssh: [nonce, begin, 'kill -9 $$'],
      type: 'OutcomeUnknown',
      says: /killed by a signal/,
    },
    {
      name: 'the result of another call does not count',
      ssh: [nonce, begin, 'nonce=0000', result('ok')],
      type: 'OutcomeUnknown',
      says: /without its result/,
    },
    {
      name: 'two results are none',
      ssh: [nonce, begin, result('ok'), result('ok')],
      type: 'OutcomeUnknown',
      says: /without its result/,
    },
    {
      name: 'a result in another form is none',
      ssh: [nonce, begin, result('fine')],
      type: 'OutcomeUnknown',
      says: /without its result/,
    },
    {
      name: 'a script that says it failed has failed, in its words',
      ssh: [nonce, begin, result(`failed ${values('error=No space left on device')}`)],
      type: 'NodeScriptFailed',
      says: /master-1: back-up-kubelet: No space left/,
    },
    {
      name: 'a precondition that does not hold',
      ssh: [nonce, begin, result(`precondition ${values('error=it changed')}`)],
      type: 'PreconditionFailed',
      says: /it changed/,
    },
    {
      name: 'a held lock is an unknown outcome',
      ssh: [nonce, begin, result(`busy ${values('error=lock')}`)],
      type: 'OutcomeUnknown',
      says: /lock/,
    },
  ];
  for (const { name, ssh, type, says } of failures) {
    it(name, async (t) => {
      const transport = laneBy(t, 'master-1', ssh.join('\n'));
      await assert.rejects(transport.run(call), fails(type, says));
    });
  }

  it('ends a call that hangs before the script begins: unreachable', async (t) => {
    const transport = laneBy(t, 'master-1', 'exec sleep 60');
    await assert.rejects(transport.run({ ...call, timeoutMs: 200 }), fails('NodeUnreachable'));
  });

  it('ends a script that hangs, with ssh’s child processes: unknown', async (t) => {
    const transport = laneBy(t, 'master-1', [nonce, begin, 'sleep 60 & wait'].join('\n'));
    await assert.rejects(transport.run({ ...call, timeoutMs: 700 }), fails('OutcomeUnknown'));
  });

  it('ends a script that never stops printing', async (t) => {
    const transport = laneBy(t, 'master-1', [nonce, begin, 'exec yes'].join('\n'));
    await assert.rejects(transport.run(call), /more than \d+ bytes/);
  });

  it('ends at once when it is aborted', async (t) => {
    const transport = laneBy(t, 'master-1', 'exec sleep 60');
    const abort = new AbortController();
    const running = transport.run({ ...call, signal: abort.signal });
    setImmediate(() => abort.abort(new Error('cancelled')));
    await assert.rejects(running, /cancelled/);
  });

  it('dials the address of the inventory under the name of the node, with host keys checked', async (t) => {
    const transport = laneBy(
      t,
      'master-1',
      [
        nonce,
        begin,
        `${result('ok')}" "$( (printf args=; printf '%s\\n' "$@"; printf '\\0') | base64 -w0)`,
      ].join('\n'),
    );
    const said = ((await transport.run(call))['args'] ?? '').trim().split('\n');
    for (const option of [
      'BatchMode=yes',
      'StrictHostKeyChecking=yes',
      'HostName=10.0.0.12',
      'ForwardAgent=no',
    ]) {
      assert.ok(said.includes(option), option);
    }
    assert.deepEqual(said.slice(0, 2), ['-F', '/etc/cpr/ssh_config']);
    assert.deepEqual(said.slice(-5), ['-l', 'core', '--', 'master-1', 'sudo -n -- /bin/bash -s']);
  });

  it('sends a secret on standard input only', async (t) => {
    const transport = laneBy(
      t,
      'master-1',
      [
        nonce,
        begin,
        `${result('ok')}" "$( (printf args=; printf '%s\\n' "$@"; tr '\\0' '\\n' </proc/self/environ; printf '\\0') | base64 -w0)`,
      ].join('\n'),
    );
    const { args = '' } = await transport.run({ ...call, input: 'the-secret' });
    assert.doesNotMatch(args, /the-secret|dGhlLXNlY3JldA/);
  });

  for (const runId of ['../up', 'a/b', '', '-rf', 'x y', 'a\nb']) {
    it(`refuses a run id that is not a plain name: ${JSON.stringify(runId)}`, async (t) => {
      await assert.rejects(
        laneBy(t, 'master-1', 'exit 0').run({ ...call, runId }),
        fails('PreconditionFailed'),
      );
    });
  }

  it('sends only scripts with the approved hash', async (t) => {
    const talk = [nonce, begin, result(`ok ${values('a=x')}`)].join('\n');
    const transport = laneBy(t, 'master-1', talk);
    await approvedOnly(transport, scriptHashes()).run(call);
    for (const approved of [{}, { ...scriptHashes(), 'back-up-kubelet.sh': 'f'.repeat(64) }]) {
      await assert.rejects(
        approvedOnly(transport, approved).run(call),
        fails('PreconditionFailed', /does not have the back-up-kubelet.sh that was approved/),
      );
    }
    await approvedOnly(transport, undefined).run(call);
  });

  it('knows only the masters of the inventory', async (t) => {
    for (const node of ['master-2', '', 'master', '__proto__', 'constructor']) {
      await assert.rejects(laneBy(t, 'master-1', 'exit 0').run({ ...call, node }), fails('UnknownNode'));
    }
  });
});

describe('the text of a node script', () => {
  const sent = { runId: 'run-1', step: 's', nonce: 'n', args: [`it's`, '$(reboot)', '`x`'], input: 'secret' };

  it('does nothing unless it arrived completely', async (t) => {
    const text = scriptText(codeOf('back-up-kubelet.sh'), sent);
    const half = laneBy(
      t,
      'master-1',
      `head -c ${Math.floor(text.length / 2)} | CPR_ROOT=/nonexistent bash -s`,
    );
    await assert.rejects(half.run(call), fails('OutcomeUnknown', /syntax error|unexpected (end|EOF)/));
  });

  it('passes arguments unchanged', () => {
    const line = scriptText(codeOf('back-up-kubelet.sh'), sent)
      .split('\n')
      .find((one) => one.startsWith('set -- '));
    assert.equal(line, `set -- 'it'\\''s' '$(reboot)' '\`x\`'`);
  });

  it('has the hash that a vote covers', () => {
    for (const [name, hash] of Object.entries(scriptHashes())) assert.match(hash, /^[0-9a-f]{64}$/, name);
  });
});
