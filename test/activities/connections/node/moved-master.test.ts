import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { createControlSockets } from '../../../../activities/connections/node/control-sockets.ts';
import {
  type FindAddresses,
  findAddressesInCluster,
} from '../../../../activities/connections/node/moved-master.ts';
import { createSshTransport } from '../../../../activities/connections/node/ssh-transport.ts';
import type { NodeScriptCall, NodeTransport } from '../../../../activities/connections/node/transport.ts';
import { fails } from '../../support/failures.ts';
import { fakeApi, refused } from '../../support/fakes/api.ts';
import { clusterWith } from '../../support/fakes/node.ts';

const OLD = '10.0.0.12';
const NEW = '10.0.0.22';
const call: NodeScriptCall = {
  node: 'master-1',
  script: 'restart-kubelet.sh',
  runId: 'run-1',
  args: ['master-1'],
  timeoutMs: 10_000,
};

interface Network {
  transport: NodeTransport;
  /** Every address that was dialed, in order. */
  dialed: () => string[];
  /** Sets the shell code that simulates the host at this address. */
  at: (address: string, shell: string) => void;
  lookups: () => number;
}

/** Simulates hosts by address; all other addresses are unreachable. */
function network(t: TestContext, findAddresses: FindAddresses = () => Promise.resolve([OLD, NEW])): Network {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-moved-'));
  const file = (name: string) => join(directory, name);
  const ssh = `#!/bin/bash
for argument in "$@"; do case $argument in HostName=*) address=\${argument#*=} ;; esac; done
echo "$address" >> '${file('dialed')}'
nonce=$(sed -n "s/^CPR_NONCE='\\(.*\\)'$/\\1/p" <<<"$(cat)")
begin() { echo "@@cpr-begin run-1 restart-kubelet $nonce"; }
[ -e "${directory}/$address" ] && . "${directory}/$address"
echo "ssh: connect to host $address port 22: No route to host" >&2
exit 255
`;
  writeFileSync(file('ssh'), ssh, { mode: 0o755 });
  writeFileSync(file('dialed'), '');
  const sockets = createControlSockets();
  t.after(() => {
    sockets.remove();
    rmSync(directory, { recursive: true });
  });
  let lookups = 0;
  const transport = createSshTransport(clusterWith('master-1'), {
    ssh: file('ssh'),
    sockets,
    moved: new Map(),
    findAddresses: (...of) => {
      lookups += 1;
      return findAddresses(...of);
    },
  });
  return {
    transport,
    dialed: () => readFileSync(file('dialed'), 'utf8').trim().split('\n'),
    at: (address, shell) => writeFileSync(file(address), `${shell}\n`),
    lookups: () => lookups,
  };
}

const works = 'begin; echo "@@cpr-result run-1 restart-kubelet $nonce ok "; exit 0';

const wrongName = Buffer.from("error=the machine at this address calls itself 'master-2', not 'master-1'\0");
const otherHost = `begin; echo "@@cpr-result run-1 restart-kubelet $nonce precondition ${wrongName.toString('base64')}"; exit 0`;

describe('a master whose address changed', { concurrency: 4 }, () => {
  it('is reached at the address from the cluster when the inventory address is unreachable', async (t) => {
    const { transport, at, dialed } = network(t);
    at(NEW, works);
    await transport.run(call);
    assert.deepEqual(dialed(), [OLD, NEW]);
  });

  it('is reported as unreachable when the script times out, even if the API hangs', async (t) => {
    let search: AbortSignal | undefined;
    const { transport } = network(t, (_, signal) => {
      search = signal;
      return setTimeout(20_000, [], { signal });
    });
    await assert.rejects(transport.run({ ...call, timeoutMs: 200 }), /master-1 is unreachable via ssh/);
    assert.equal(search?.aborted, true);
  });

  it('is found even if another host now has its old address', async (t) => {
    const { transport, at, dialed } = network(t);
    at(OLD, 'echo "Host key verification failed." >&2; exit 255');
    at(NEW, works);
    await transport.run(call);
    assert.deepEqual(dialed(), [OLD, NEW]);
  });

  it('is dialed at the new address next time, and found again after it moves back', async (t) => {
    const { transport, at, dialed, lookups } = network(t);
    at(NEW, works);
    await transport.run(call);
    await transport.run(call);
    assert.deepEqual(dialed(), [OLD, NEW, NEW]);
    assert.equal(lookups(), 1, 'the address is looked up only when necessary');
    at(NEW, 'exit 255');
    at(OLD, works);
    await transport.run(call);
    await transport.run(call);
    assert.deepEqual(dialed(), [OLD, NEW, NEW, NEW, OLD, OLD]);
    assert.equal(lookups(), 1);
  });

  it('is not confused with another host at its address', async (t) => {
    const { transport, at, dialed } = network(t);
    at(OLD, otherHost);
    at(NEW, works);
    await transport.run(call);
    at(NEW, otherHost);
    await assert.rejects(transport.run(call), fails('PreconditionFailed', /calls itself 'master-2'/));
    at(NEW, works);
    await transport.run(call);
    assert.deepEqual(dialed(), [OLD, NEW, NEW, OLD, OLD, NEW]);
  });

  it('is not tried at another address once a script has started', async (t) => {
    const { transport, at, dialed } = network(t);
    at(OLD, 'begin; exit 255');
    at(NEW, works);
    await assert.rejects(transport.run(call), /connection lost/);
    assert.deepEqual(dialed(), [OLD]);
  });

  it('is not tried at another address when the correct host refuses', async (t) => {
    const { transport, at, dialed } = network(t);
    at(OLD, 'echo "sudo: a password is required" >&2; exit 1');
    at(NEW, works);
    await assert.rejects(transport.run(call), /password is required/);
    assert.deepEqual(dialed(), [OLD]);
  });

  it('is reported as unreachable with the error for each address', async (t) => {
    const { transport, at, dialed } = network(t);
    at(NEW, 'echo "Host key verification failed." >&2; exit 255');
    await assert.rejects(
      transport.run(call),
      fails('NodeUnreachable', /10\.0\.0\.12 port 22: No route to host; at 10\.0\.0\.22: Host key/),
    );
    assert.deepEqual(dialed(), [OLD, NEW]);
  });

  it('is unreachable when the cluster has no other address', async (t) => {
    const { transport, dialed } = network(t, () => Promise.resolve([]));
    await assert.rejects(transport.run(call), fails('NodeUnreachable'));
    assert.deepEqual(dialed(), [OLD]);
  });
});

describe('the addresses of a master in the cluster', () => {
  it('come from its Node, then from its Machine', async (t) => {
    const addresses = await addressesFromApi(t, ({ path }) =>
      path.startsWith('/api/v1/nodes/master-1')
        ? node({ type: 'Hostname', address: 'master-1' }, internal(OLD))
        : { body: { items: [machine('master-0', '10.0.0.11'), machine('master-1', NEW)] } },
    );
    assert.deepEqual(addresses, [OLD, NEW]);
  });

  it('come only from its Node if there is no Machine API', async (t) => {
    const addresses = await addressesFromApi(t, ({ path }) =>
      path.startsWith('/api/v1/nodes/master-1') ? node(internal(NEW)) : refused(404, 'not found'),
    );
    assert.deepEqual(addresses, [NEW]);
  });

  it('contain only valid IP addresses, since ssh may pass them to a shell', async (t) => {
    const addresses = await addressesFromApi(t, ({ path }) =>
      path.startsWith('/api/v1/nodes/master-1')
        ? node(internal("10.0.0.22'; touch /tmp/x; '"), internal('host.example'), internal(NEW))
        : refused(404, 'not found'),
    );
    assert.deepEqual(addresses, [NEW]);
  });

  it('are empty while the API is unavailable', async (t) => {
    assert.deepEqual(await addressesFromApi(t, () => refused(500, 'etcd leader changed')), []);
  });
});

const internal = (address: string) => ({ type: 'InternalIP', address });
const node = (...addresses: object[]) => ({
  body: { metadata: { name: 'master-1' }, status: { addresses } },
});
const machine = (name: string, address: string) => ({
  metadata: { name: `lab-${name}` },
  status: { nodeRef: { name }, addresses: [internal(address)] },
});

async function addressesFromApi(t: TestContext, answer: Parameters<typeof fakeApi>[1]): Promise<string[]> {
  const { kubeconfig } = await fakeApi(t, answer);
  return findAddressesInCluster(clusterWith('master-1', kubeconfig), {})('master-1');
}
