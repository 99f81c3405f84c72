import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { approvedOnly } from '../../../../activities/connections/node/transport.ts';
import { codeOf, scriptHashes, scriptInput } from '../../../../activities/shell/scripts.ts';
import type { ActivityErrorType } from '../../../../domain/run/error-types.ts';
import { fails } from '../../support/failures.ts';
import { fakeSshTransport } from '../../support/fakes/node.ts';
import { begin, call, result } from '../../support/script-output.ts';

/** Shell code that extracts the nonce from the script on stdin. */
const nonce = `nonce=$(sed -n "s/^CPR_NONCE='\\(.*\\)'$/\\1/p" <<<"$(cat)")`;
/** `key=value`, as the prelude sends it. */
const values = (...pairs: string[]) =>
  Buffer.from(pairs.map((pair) => `${pair}\0`).join('')).toString('base64');

describe('the SSH transport', { concurrency: 4 }, () => {
  it('returns the script result and ignores all other output', async (t) => {
    const transport = fakeSshTransport(
      t,
      'master-1',
      [nonce, 'echo Welcome to RHCOS', begin, result(`ok ${values('a=x\ny')}`), 'echo bye'].join('\n'),
    );
    assert.deepEqual({ ...(await transport.run(call)) }, { a: 'x\ny' });
  });

  const failures: { name: string; ssh: string[]; type: ActivityErrorType; expected: RegExp }[] = [
    {
      name: 'reports exit code 255 as unreachable',
      ssh: ['echo "ssh: connect to host 10.0.0.12 port 22: Connection refused" >&2', 'exit 255'],
      type: 'NodeUnreachable',
      expected: /Connection refused/,
    },
    {
      name: 'reports exit code 255 during a script as unreachable, not as failed',
      ssh: [nonce, begin, 'exit 255'],
      type: 'NodeUnreachable',
      expected: /connection lost/,
    },
    {
      name: 'reports an exit without a result as an unknown outcome',
      ssh: [nonce, begin, 'exit 0'],
      type: 'OutcomeUnknown',
      expected: /result line/,
    },
    {
      name: 'reports a sudo failure as an unknown outcome, with its message',
      ssh: ['echo "sudo: a password is required" >&2', 'exit 1'],
      type: 'OutcomeUnknown',
      expected: /password is required/,
    },
    {
      name: 'reports a killed script as an unknown outcome',
      ssh: [nonce, begin, 'kill -9 $$'],
      type: 'OutcomeUnknown',
      expected: /killed by a signal/,
    },
    {
      name: 'ignores the result of another call',
      ssh: [nonce, begin, 'nonce=0000', result('ok')],
      type: 'OutcomeUnknown',
      expected: /result line/,
    },
    {
      name: 'rejects two results',
      ssh: [nonce, begin, result('ok'), result('ok')],
      type: 'OutcomeUnknown',
      expected: /result line/,
    },
    {
      name: 'rejects a malformed result',
      ssh: [nonce, begin, result('fine')],
      type: 'OutcomeUnknown',
      expected: /result line/,
    },
    {
      name: 'reports a failed script with its error message',
      ssh: [nonce, begin, result(`failed ${values('error=No space left on device')}`)],
      type: 'NodeScriptFailed',
      expected: /master-1: back-up-kubelet: No space left/,
    },
    {
      name: 'reports a failed precondition',
      ssh: [nonce, begin, result(`precondition ${values('error=it changed')}`)],
      type: 'PreconditionFailed',
      expected: /it changed/,
    },
    {
      name: 'reports a held lock as an unknown outcome',
      ssh: [nonce, begin, result(`busy ${values('error=lock')}`)],
      type: 'OutcomeUnknown',
      expected: /lock/,
    },
  ];
  for (const { name, ssh, type, expected } of failures) {
    it(name, async (t) => {
      const transport = fakeSshTransport(t, 'master-1', ssh.join('\n'));
      await assert.rejects(transport.run(call), fails(type, expected));
    });
  }

  it('reports a hang before the script starts as unreachable', async (t) => {
    const transport = fakeSshTransport(t, 'master-1', 'exec sleep 60');
    await assert.rejects(transport.run({ ...call, timeoutMs: 200 }), fails('NodeUnreachable'));
  });

  it('kills a script that never stops printing', async (t) => {
    const transport = fakeSshTransport(t, 'master-1', [nonce, begin, 'exec yes'].join('\n'));
    await assert.rejects(transport.run(call), /more than \d+ bytes/);
  });

  it('stops immediately when aborted', async (t) => {
    const transport = fakeSshTransport(t, 'master-1', 'exec sleep 60');
    const abort = new AbortController();
    const running = transport.run({ ...call, signal: abort.signal });
    await setImmediate();
    abort.abort(new Error('cancelled'));
    await assert.rejects(running, /cancelled/);
  });

  it('dials the inventory address under the node name, with strict host key checking', async (t) => {
    const transport = fakeSshTransport(
      t,
      'master-1',
      [
        nonce,
        begin,
        `${result('ok')}" "$( (printf args=; printf '%s\\n' "$@"; printf '\\0') | base64 -w0)`,
      ].join('\n'),
    );
    const args = ((await transport.run(call))['args'] ?? '').trim().split('\n');
    for (const option of [
      'BatchMode=yes',
      'StrictHostKeyChecking=yes',
      'HostName=10.0.0.12',
      'ForwardAgent=no',
    ]) {
      assert.ok(args.includes(option), option);
    }
    assert.deepEqual(args.slice(0, 2), ['-F', '/etc/cpr/ssh_config']);
    assert.deepEqual(args.slice(-5), ['-l', 'core', '--', 'master-1', 'sudo -n -- /bin/bash -s']);
  });

  it('sends a secret only on stdin', async (t) => {
    const transport = fakeSshTransport(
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
    it(`refuses a run ID that is not a plain name: ${JSON.stringify(runId)}`, async (t) => {
      await assert.rejects(
        fakeSshTransport(t, 'master-1', 'exit 0').run({ ...call, runId }),
        fails('PreconditionFailed'),
      );
    });
  }

  it('sends only scripts with the approved hash', async (t) => {
    const shell = [nonce, begin, result(`ok ${values('a=x')}`)].join('\n');
    const transport = fakeSshTransport(t, 'master-1', shell);
    await approvedOnly(transport, scriptHashes()).run(call);
    for (const approved of [{}, { ...scriptHashes(), 'back-up-kubelet.sh': 'f'.repeat(64) }]) {
      await assert.rejects(
        approvedOnly(transport, approved).run(call),
        fails('PreconditionFailed', /approved version of back-up-kubelet.sh/),
      );
    }
    await approvedOnly(transport, undefined).run(call);
  });

  it('accepts only masters in the inventory', async (t) => {
    for (const node of ['master-2', '', 'master', '__proto__', 'constructor']) {
      await assert.rejects(
        fakeSshTransport(t, 'master-1', 'exit 0').run({ ...call, node }),
        fails('UnknownNode'),
      );
    }
  });
});

describe('the text of a node script', () => {
  const sent = {
    runId: 'run-1',
    step: 's',
    nonce: 'n',
    platform: 'openshift' as const,
    args: [`it's`, '$(reboot)', '`x`'],
    input: 'secret',
  };

  it('does nothing unless it arrived completely', async (t) => {
    const text = scriptInput(codeOf('back-up-kubelet.sh'), sent).join('');
    const half = fakeSshTransport(
      t,
      'master-1',
      `head -c ${Math.floor(text.length / 2)} | CPR_ROOT=/nonexistent bash -s`,
    );
    await assert.rejects(half.run(call), fails('OutcomeUnknown', /syntax error|unexpected (end|EOF)/));
  });

  it('passes arguments unchanged', () => {
    const line = scriptInput(codeOf('back-up-kubelet.sh'), sent)
      .join('')
      .split('\n')
      .find((one) => one.startsWith('set -- '));
    assert.equal(line, `set -- 'it'\\''s' '$(reboot)' '\`x\`'`);
  });

  it('has a SHA-256 hash for approvals to bind to', () => {
    for (const [name, hash] of Object.entries(scriptHashes())) assert.match(hash, /^[0-9a-f]{64}$/, name);
  });
});

// Outside the suite, because its concurrent tests would share the mocked timers.
it('kills a hung script with its child processes, and reports an unknown outcome', async (t) => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'cpr-hung-'));
  const begun = join(directory.path, 'begun');
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const transport = fakeSshTransport(t, 'master-1', `${nonce}\n${begin}\nsleep 600 & : >${begun}; wait`);
  const running = transport.run({ ...call, timeoutMs: 1000 });
  while (!existsSync(begun)) await setImmediate();
  t.mock.timers.tick(1000);
  await assert.rejects(running, fails('OutcomeUnknown'));
});
