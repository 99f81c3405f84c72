import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { parseExamined } from '../../../activities/kubelet-restart/parse-examined.ts';
import { certificate } from '../support/certificates.ts';
import { fails } from '../support/failures.ts';
import { hung, node, PID, runtimeHung, stalledNode, type StalledNode, stopped } from './stalled-node.ts';

async function examined(t: TestContext, change?: (on: StalledNode) => void) {
  const on = await stalledNode(t, change);
  return parseExamined(await on.run('examine-kubelet.sh'), node);
}

const task = `proc/${PID}/task/${PID}`;
const inKernel = (on: StalledNode) => {
  on.write(`${task}/status`, 'State:\tD (disk sleep)\n');
  on.write(
    `${task}/stack`,
    '[<0>] rpc_wait_bit_killable+0x1e/0xa0 [sunrpc]\n[<0>] nfs4_run_open_task+0x9/0x30\n',
  );
};

/** `curl` fails so when the API server is asked. */
function apiFails(on: StalledNode, code: number, message: string): void {
  const real = on.read('bin/curl').replace('#!/bin/bash\n', '');
  const first = `#!/bin/bash\ncase $* in *:6443/*) echo 'curl: (${code}) ${message}' >&2; exit ${code} ;; esac\n`;
  on.write('bin/curl', first + real);
  chmodSync(join(on.root, 'bin/curl'), 0o755);
}

const crioIs = (LoadState: string) => (on: StalledNode) =>
  on.set('crio', { LoadState, ActiveState: 'inactive' });

/** Both runtimes are there, and the kubelet starts after these units. */
const twoRuntimes = (after: string) => (on: StalledNode) => {
  on.set('containerd', { LoadState: 'loaded', ActiveState: 'active' });
  on.set('kubelet', { After: after });
};

describe('examine-kubelet.sh', { concurrency: 4 }, () => {
  it('says of a healthy node that all of it answers, and changes nothing', async (t) => {
    const on = await stalledNode(t);
    const seen = parseExamined(await on.run('examine-kubelet.sh'), node);
    assert.equal(seen.healthz, 'answers');
    assert.deepEqual(seen.runtime, { unit: 'crio', state: 'answers' });
    assert.deepEqual(seen.process, { state: 'S', threads: 2, stuckIn: [] });
    assert.deepEqual(seen.api, { accepted: 'yes' });
    assert.equal(seen.certificateFault, undefined);
    assert.equal(seen.unit.loadState, 'loaded');
    assert.ok(seen.disk.writable);
    assert.match(seen.traces.join('\n'), /1 in futex_wait_queue[^]*SyncLoop/);
    assert.deepEqual(on.told(), []);
  });

  for (const [what, change, expected] of [
    ['one that does not answer twice is silent', hung, 'silent'],
    [
      'one that answers the second time was only busy',
      (on) => {
        hung(on);
        on.meanwhile('rm "$CPR_ROOT/fake/hangs-10248"');
      },
      'answers',
    ],
    ['one that is stopped refuses', stopped, 'refused'],
  ] as [string, (on: StalledNode) => void, string][])
    it(what, async (t) => {
      assert.equal((await examined(t, change)).healthz, expected);
    });

  it('says nothing of a kubelet that was started between the two looks', async (t) => {
    const look = examined(t, (on) => {
      hung(on);
      on.meanwhile('sed -i s/MainPID=77/MainPID=78/ "$CPR_ROOT/fake/units/kubelet"');
    });
    await assert.rejects(look, /port 10248: it was started only just now/);
  });

  it('tells a runtime that is stopped from one that somebody has masked', async (t) => {
    assert.equal((await examined(t, crioIs('loaded'))).runtime.state, 'stopped');
    await assert.rejects(examined(t, crioIs('masked')), /the container runtime: crio.service is masked/);
  });

  it('names where threads hang in the kernel, if they still do ten seconds later', async (t) => {
    const stuck = await examined(t, (on) => {
      hung(on);
      inKernel(on);
    });
    assert.deepEqual(stuck.process?.stuckIn, ['rpc_wait_bit_killable < nfs4_run_open_task']);
    const gone = await examined(t, (on) => {
      hung(on);
      inKernel(on);
      on.meanwhile(`echo 'State: S (sleeping)' >"$CPR_ROOT/${task}/status"`);
    });
    assert.deepEqual(gone.process?.stuckIn, []);
  });

  it('tells a container runtime that hangs from one that is stopped', async (t) => {
    assert.equal((await examined(t, runtimeHung)).runtime.state, 'silent');
    const off = await examined(t, (on) => {
      on.set('crio', { ActiveState: 'inactive' });
      on.write('fake/runtime', 'refused');
    });
    assert.deepEqual(off.runtime, { unit: 'crio', state: 'stopped' });
  });

  it('takes the container runtime after which the kubelet starts, if there are two', async (t) => {
    const one = await examined(t, twoRuntimes('basic.target containerd.service system.slice'));
    assert.equal(one.runtime.unit, 'containerd');
    const both = await examined(t, twoRuntimes('containerd.service crio.service'));
    assert.equal(both.runtime.unit, '');
  });

  for (const [code, message, fault] of [
    [6, 'Could not resolve host: api-int.lab.test', 'dns'],
    [28, 'Resolving timed out after 4000 milliseconds', 'dns'],
    [7, 'Failed to connect to api-int port 6443: Connection refused', 'refused'],
    [7, 'Failed to connect to api-int port 6443: No route to host', 'unroutable'],
    [28, 'Connection timed out after 4000 milliseconds', 'timedOut'],
    [60, 'SSL certificate problem: self-signed certificate', 'certificate'],
  ] as const)
    it(`names what is between it and the API server: ${message}`, async (t) => {
      const { api } = await examined(t, (on) => apiFails(on, code, message));
      assert.deepEqual(api, { accepted: 'unknown', fault, detail: `curl: (${code}) ${message}` });
    });

  it('says that the API server rejects its certificate, and what is wrong with it', async (t) => {
    const { api } = await examined(t, (on) => on.write('fake/accepted-certificates', ''));
    assert.deepEqual(api, { accepted: 'rejected' });
    const none = await examined(t, (on) => on.remove('var/lib/kubelet/pki/kubelet-client-current.pem'));
    assert.equal(none.certificateFault, 'it is missing');
    assert.deepEqual(none.api, { accepted: 'unknown', detail: 'it has no client certificate' });
  });

  it('never speaks as cluster-admin', async (t) => {
    const { pem, key } = await certificate('O=system:masters, CN=system:admin');
    const on = await stalledNode(t, (each) =>
      each.write('var/lib/kubelet/pki/kubelet-client-1.pem', pem + key),
    );
    const { api } = parseExamined(await on.run('examine-kubelet.sh'), node);
    assert.match(api.accepted === 'unknown' ? api.detail : '', /no look asks with that/);
    assert.doesNotMatch(on.read('fake/arguments'), /6443/);
  });

  it('names the disk that takes nothing, before the one with the least room', async (t) => {
    const { disk } = await examined(t, (on) => {
      const lines = ['var/lib/kubelet 9 4096 5 9', 'var/log 100 4096 0 9', 'run 1 4096 5 9'];
      const text = lines.map((line) => `echo "$CPR_ROOT/${line}"`).join('\n');
      on.write('bin/stat', `#!/bin/bash\n${text}\n`);
      chmodSync(join(on.root, 'bin/stat'), 0o755);
    });
    assert.deepEqual(disk, { path: '/var/log', freeBytes: 409_600, writable: false });
  });

  it('does not look at a machine with another name', async (t) => {
    const on = await stalledNode(t, (each) =>
      each.set('kubelet', { Environment: 'KUBELET_NODE_NAME=master-2' }),
    );
    await assert.rejects(
      on.run('examine-kubelet.sh'),
      fails('PreconditionFailed', /calls itself 'master-2'/),
    );
  });
});
