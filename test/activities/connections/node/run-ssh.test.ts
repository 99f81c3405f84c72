import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { readingOf } from '../../../../activities/cluster/control-plane/readings.ts';
import { createControlSockets } from '../../../../activities/connections/node/control-sockets.ts';
import { runSsh } from '../../../../activities/connections/node/run-ssh.ts';
import { createSshTransport, sshOptions } from '../../../../activities/connections/node/ssh-transport.ts';
import { inspectMaster } from '../../../../activities/etcd-quorum-restore/inspect.ts';
import type { SshFailure } from '../../../../domain/cluster/failure-reason.ts';
import { shellWord } from '../../../../domain/shell.ts';
import { decideQuorum, inspected } from '../../../support/etcd/quorum.ts';
import { clusterWith } from '../../support/fakes/node.ts';

const direct = (error: string) => `ssh: connect to host 10.0.0.12 port 22: ${error}`;
const bannerTimeout = 'Connection timed out during banner exchange';
const closed = 'kex_exchange_identification: Connection closed by remote host';
const viaJumpHost = [
  'debug1: Connecting to 10.0.0.1 [10.0.0.1] port 22.',
  'debug1: Connection established.',
  'debug1: load_hostkeys: fopen /etc/ssh/ssh_known_hosts: Permission denied',
  'debug1: channel_connect_stdio_fwd: 10.0.0.12:22',
].join('\r\n');

/** What OpenSSH 9.2 prints at cpr's log level, and with -vv. test/lab/kubeadm-3/rescue/declared-off.test.ts has a real jump host. */
const failures: Record<string, [SshFailure, stderr: string, debug?: string]> = {
  'a connect timeout': ['NoResponse', direct('Connection timed out')],
  'a connect timeout on macOS': ['NoResponse', direct('Operation timed out')],
  'no route': ['NoResponse', direct('No route to host')],
  'no route to its network': ['NoResponse', direct('Network is unreachable')],
  'no route after a shared connection ended': [
    'NoResponse',
    `mux_client_request_session: read from master failed: Connection reset by peer\r\n${direct('No route to host')}`,
  ],
  'a connect timeout behind a jump host': ['NoResponse', bannerTimeout, `${viaJumpHost}\r\n${bannerTimeout}`],
  'no route behind a jump host': [
    'NoResponse',
    closed,
    `${viaJumpHost}\r\nchannel 0: open failed: connect failed: No route to host\r\n${closed}`,
  ],
  'a refused connection': ['ConnectionFailed', direct('Connection refused')],
  'a refused connection behind a jump host': [
    'ConnectionFailed',
    closed,
    `${viaJumpHost}\r\nchannel 0: open failed: connect failed: Connection refused\r\n${closed}`,
  ],
  'a hung sshd behind a jump host': [
    'ConnectionFailed',
    bannerTimeout,
    `${viaJumpHost}\r\ndebug2: channel 0: open confirm rwindow 2097152 rmax 32768\r\n${bannerTimeout}`,
  ],
  'a reset': ['ConnectionFailed', 'kex_exchange_identification: read: Connection reset by peer'],
  'a rejected key': ['LoginDenied', 'core@10.0.0.12: Permission denied (publickey).'],
  'too many keys': [
    'LoginDenied',
    'Received disconnect from 10.0.0.12 port 22:2: Too many authentication failures',
  ],
  'an unknown host key': ['HostKeyUnknown', 'Host key verification failed.'],
  'a changed host key': [
    'HostKeyChanged',
    '@    WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED!     @\r\nHost key verification failed.',
  ],
  'a jump host that may not forward': [
    'ConnectionUnclear',
    closed,
    `${viaJumpHost}\r\nchannel 0: open failed: administratively prohibited: open failed\r\n${closed}`,
  ],
  'a timeout behind a ProxyCommand': ['ConnectionUnclear', bannerTimeout],
  'a name that does not resolve': ['ConnectionUnclear', 'ssh: Could not resolve hostname m: Try again'],
  'an error that is not understood': ['ConnectionUnclear', 'Timeout, server 10.0.0.12 not responding.'],
  'no error at all': ['ConnectionUnclear', ''],
};

/** Inspects master-1 through an ssh that runs this shell code and then fails. */
async function inspectThrough(shell: string, otherAddresses: string[] = []) {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'cpr-ssh-'));
  const ssh = join(directory.path, 'ssh');
  writeFileSync(ssh, `#!/bin/bash\ncat >/dev/null\n${shell} >&2\nexit 255\n`, { mode: 0o755 });
  const [cluster, sockets] = [clusterWith('master-1'), createControlSockets()];
  const findAddresses = async () => otherAddresses;
  const transport = createSshTransport(cluster, { ssh, sockets, findAddresses, moved: new Map() });
  const access = { cluster, transport, signal: new AbortController().signal };
  const inspection = inspectMaster(access, 'master-1', { scope: 'data', runId: 'run' });
  return await readingOf(inspection, 'ssh').finally(() => sockets.remove());
}

describe('a restore, while SSH to a master that is declared off fails with', { concurrency: 4 }, () => {
  for (const [name, [reason, stderr, debug = stderr]] of Object.entries(failures)) {
    it(`${name}: ${reason === 'NoResponse' ? 'planned' : 'refused'}`, async () => {
      const seen = await inspectThrough(
        `if [ "$1" = -vv ]; then echo ${shellWord(debug)}; else echo ${shellWord(stderr)}; fi`,
      );
      assert.partialDeepStrictEqual(seen, { known: false, cause: 'NodeUnreachable', reason });
      const inspection = inspected('runs', 'off', 'off');
      inspection.masters[1]!.seen = seen;
      assert.partialDeepStrictEqual(
        decideQuorum(inspection, { off: ['master-1', 'master-2'] }),
        reason === 'NoResponse' ? { kind: 'proceed' } : { kind: 'refuse', reason: 'MastersSilent' },
      );
    });
  }
});

it('a master is not silent if another of its addresses responds', async () => {
  const [refused, silent] = [direct('Connection refused'), direct('No route to host')];
  const shell = `case $* in *HostName=10.0.0.22*) echo '${refused}' ;; *) echo '${silent}' ;; esac`;
  assert.partialDeepStrictEqual(await inspectThrough(shell, ['10.0.0.21']), { reason: 'NoResponse' });
  assert.partialDeepStrictEqual(await inspectThrough(shell, ['10.0.0.22', '10.0.0.21']), {
    reason: 'ConnectionFailed',
  });
});

async function reasonAt(t: TestContext, accept: (socket: Socket) => void) {
  const server = createServer((socket) => {
    socket.on('error', () => {});
    t.after(() => socket.destroy());
    accept(socket);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => void server.close());
  const options = sshOptions({ Port: String((server.address() as AddressInfo).port), ConnectTimeout: '1' });
  const argv = ['ssh', '-F', '/dev/null', ...options, '--', '127.0.0.1', 'id'];
  return (await runSsh(argv, '', { timeoutMs: 60_000, stdoutBytes: 1000, needsReason: true })).reason;
}

describe('the real ssh shows that an address responds if its server', { concurrency: true }, () => {
  const servers: Record<string, (socket: Socket) => void> = {
    hangs: () => {},
    'closes the connection': (socket) => socket.resume().end(),
    'resets the connection': (socket) => socket.resetAndDestroy(),
    'hangs after its greeting': (socket) => socket.write('SSH-2.0-OpenSSH_9.2\r\n'),
  };
  for (const [behavior, accept] of Object.entries(servers))
    it(behavior, async (t) => assert.equal(await reasonAt(t, accept), 'ConnectionFailed'));
});
