import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { parseExamined } from '../../../activities/kubelet-restart/examine-kubelets.ts';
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

/** Makes `curl` fail with this error for API server requests. */
function apiFails(on: StalledNode, code: number, message: string): void {
  const real = on.read('bin/curl').replace('#!/bin/bash\n', '');
  const first = `#!/bin/bash\ncase $* in *:6443/*) echo 'curl: (${code}) ${message}' >&2; exit ${code} ;; esac\n`;
  on.write('bin/curl', first + real);
  chmodSync(join(on.root, 'bin/curl'), 0o755);
}

const crioIs = (LoadState: string) => (on: StalledNode) =>
  on.set('crio', { LoadState, ActiveState: 'inactive' });

describe('examine-kubelet.sh', { concurrency: 4 }, () => {
  it('reports a healthy node as responsive, and changes nothing', async (t) => {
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
    assert.deepEqual(on.systemctlCalls(), []);
  });

  for (const [what, change, expected] of [
    ['reports a kubelet that times out twice as unresponsive', hung, 'silent'],
    [
      'reports a kubelet that responds on the second try as responsive',
      (on) => {
        hung(on);
        on.betweenProbes('rm "$CPR_ROOT/fake/hangs-10248"');
      },
      'answers',
    ],
    ['reports a refused connection for a stopped kubelet', stopped, 'refused'],
  ] as [string, (on: StalledNode) => void, string][])
    it(what, async (t) => {
      assert.equal((await examined(t, change)).healthz, expected);
    });

  it('gives no result for a kubelet that started between the two probes', async (t) => {
    const examining = examined(t, (on) => {
      hung(on);
      on.betweenProbes('sed -i s/MainPID=77/MainPID=78/ "$CPR_ROOT/fake/units/kubelet"');
    });
    await assert.rejects(examining, /10248: .*just started/);
  });

  it('distinguishes a stopped runtime from a masked one', async (t) => {
    assert.equal((await examined(t, crioIs('loaded'))).runtime.state, 'stopped');
    await assert.rejects(examined(t, crioIs('masked')), /the container runtime: crio.service is masked/);
  });

  it('reports where threads are blocked in the kernel, if they still are ten seconds later', async (t) => {
    const stuck = await examined(t, (on) => {
      hung(on);
      inKernel(on);
    });
    assert.deepEqual(stuck.process?.stuckIn, ['rpc_wait_bit_killable < nfs4_run_open_task']);
    const gone = await examined(t, (on) => {
      hung(on);
      inKernel(on);
      on.betweenProbes(`echo 'State: S (sleeping)' >"$CPR_ROOT/${task}/status"`);
    });
    assert.deepEqual(gone.process?.stuckIn, []);
  });

  it('distinguishes a hung container runtime from a stopped one', async (t) => {
    assert.equal((await examined(t, runtimeHung)).runtime.state, 'silent');
    const off = await examined(t, (on) => {
      on.set('crio', { ActiveState: 'inactive' });
      on.write('fake/runtime', 'refused');
    });
    assert.deepEqual(off.runtime, { unit: 'crio', state: 'stopped' });
  });

  it('does not take cri-dockerd for the containerd that Docker installs', async (t) => {
    const { runtime } = await examined(t, (on) => {
      for (const unit of ['containerd', 'cri-docker'])
        on.set(unit, { LoadState: 'loaded', ActiveState: 'active' });
      on.write('var/lib/kubelet/config.yaml', 'containerRuntimeEndpoint: unix:///run/cri-dockerd.sock');
    });
    assert.equal(runtime.unit, 'cri-docker');
  });

  for (const [code, message, fault] of [
    [6, 'Could not resolve host: api-int.lab.test', 'dns'],
    [28, 'Resolving timed out after 4000 milliseconds', 'dns'],
    [7, 'Failed to connect to api-int port 6443: Connection refused', 'refused'],
    [7, 'Failed to connect to api-int port 6443: No route to host', 'unroutable'],
    [28, 'Connection timed out after 4000 milliseconds', 'timedOut'],
    [60, 'SSL certificate problem: self-signed certificate', 'certificate'],
  ] as const)
    it(`classifies an API connection error: ${message}`, async (t) => {
      const { api } = await examined(t, (on) => apiFails(on, code, message));
      assert.deepEqual(api, { accepted: 'unknown', fault, detail: `curl: (${code}) ${message}` });
    });

  it('reports a rejected or missing client certificate', async (t) => {
    const { api } = await examined(t, (on) => on.write('fake/accepted-certificates', ''));
    assert.deepEqual(api, { accepted: 'rejected' });
    const none = await examined(t, (on) => on.remove('var/lib/kubelet/pki/kubelet-client-current.pem'));
    assert.equal(none.certificateFault, 'it is missing');
    assert.deepEqual(none.api, { accepted: 'unknown', detail: 'the kubelet has no client certificate' });
  });

  it('never authenticates as cluster-admin', async (t) => {
    const { pem, key } = await certificate('O=system:masters, CN=system:admin');
    const on = await stalledNode(t, (each) =>
      each.write('var/lib/kubelet/pki/kubelet-client-1.pem', pem + key),
    );
    const { api } = parseExamined(await on.run('examine-kubelet.sh'), node);
    assert.match(api.accepted === 'unknown' ? api.detail : '', /never used/);
    assert.doesNotMatch(on.read('fake/arguments'), /6443/);
  });

  it('reports an unwritable disk in preference to the fullest one', async (t) => {
    const { disk } = await examined(t, (on) => {
      const lines = ['var/lib/kubelet 9 4096 5 9', 'var/log 100 4096 0 9', 'run 1 4096 5 9'];
      const text = lines.map((line) => `echo "$CPR_ROOT/${line}"`).join('\n');
      on.write('bin/stat', `#!/bin/bash\n${text}\n`);
      chmodSync(join(on.root, 'bin/stat'), 0o755);
    });
    assert.deepEqual(disk, { path: '/var/log', freeBytes: 409_600, writable: false });
  });

  it('refuses a host with a different node name', async (t) => {
    const on = await stalledNode(t, (each) =>
      each.set('kubelet', { Environment: 'KUBELET_NODE_NAME=master-2' }),
    );
    await assert.rejects(on.run('examine-kubelet.sh'), fails('PreconditionFailed', /is named 'master-2'/));
  });
});
