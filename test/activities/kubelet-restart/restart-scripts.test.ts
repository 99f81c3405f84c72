import assert from 'node:assert/strict';
import { utimesSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import type { ApplicationFailure } from '@temporalio/common';
import { fails } from '../support/failures.ts';
import {
  hung,
  PID,
  runDirectory,
  runtimeHung,
  stalledNode,
  type StalledNode,
  stopped,
  useEndpoint,
} from './stalled-node.ts';

const restart = (on: StalledNode, attempt = '1', others = 'well') =>
  on.run('restart-stalled-kubelet.sh', attempt, others);
const restartRuntime = (on: StalledNode, attempt = '1', others = 'well') =>
  on.run('restart-runtime.sh', attempt, others);

const restartKeepingEtcd = (on: StalledNode) => on.run('restart-runtime.sh', '1', 'well', '', 'keep-etcd');

/** Asserts that the script refuses, and that no attempt has changed anything. */
async function refuses(
  on: StalledNode,
  message: RegExp,
  action: (on: StalledNode) => Promise<unknown> = restart,
): Promise<void> {
  const error = await action(on).then(
    () => assert.fail('the script should have refused'),
    (reason: unknown) => reason as ApplicationFailure,
  );
  fails('PreconditionFailed', message)(error);
  assert.deepEqual(error.details, [{ unbegun: true }]);
  assert.deepEqual(on.systemctlCalls(), []);
}

const quit = 'systemctl kill --kill-who=main --signal=SIGQUIT kubelet';
const resume = 'systemctl kill --kill-who=main --signal=SIGCONT kubelet';

describe('restart-stalled-kubelet.sh', { concurrency: 4 }, () => {
  it('makes a hung kubelet dump its stacks and exit, then starts it', async (t) => {
    const on = await stalledNode(t, hung);
    const output = await restart(on);
    assert.equal(output['changed'], 'yes');
    assert.equal(output['stacks'], 'yes');
    assert.deepEqual(on.systemctlCalls(), [quit, resume, 'systemctl restart --no-block kubelet']);
  });

  it('lets systemd stop a kubelet that ignores the signal', async (t) => {
    const on = await stalledNode(t, (each) => {
      hung(each);
      each.write('fake/ignores-sigquit', '');
    });
    const output = await restart(on);
    assert.equal(output['stacks'], 'no');
    assert.equal(on.systemctlCalls().at(-1), 'systemctl restart --no-block kubelet');
  });

  it('starts a stopped kubelet instead of restarting it, in case someone else just started it', async (t) => {
    const on = await stalledNode(t, stopped);
    assert.equal((await restart(on))['changed'], 'yes');
    assert.deepEqual(on.systemctlCalls(), ['systemctl start --no-block kubelet']);
  });

  it('restarts once per attempt', async (t) => {
    const on = await stalledNode(t, hung);
    await restart(on);
    const before = on.systemctlCalls();
    assert.equal((await restart(on))['changed'], 'no');
    hung(on);
    assert.equal((await restart(on))['changed'], 'no');
    assert.deepEqual(on.systemctlCalls(), before);
    assert.equal((await restart(on, '2'))['changed'], 'yes');
  });

  it('finishes the restart on retry if killed between the signal and the start', async (t) => {
    const on = await stalledNode(t, hung);
    on.write(`${runDirectory}/restart-1`, 'invocation-0\n');
    on.set('kubelet', { ActiveState: 'activating', SubState: 'auto-restart', MainPID: '0' });
    on.remove('fake/http-6443');
    const output = await restart(on, '1', 'the etcd member on master-2 is not healthy');
    assert.equal(output['changed'], 'yes');
    assert.deepEqual(on.systemctlCalls(), ['systemctl start --no-block kubelet']);
  });

  it('skips a kubelet that responds again', async (t) => {
    const on = await stalledNode(t);
    assert.equal((await restart(on))['changed'], 'no');
    assert.deepEqual(on.systemctlCalls(), []);
  });

  for (const [what, message, change] of [
    [
      'the unit is masked',
      /is masked/,
      (on) => on.set('kubelet', { LoadState: 'masked', ActiveState: 'inactive' }),
    ],
    [
      'the unit is not installed',
      /kubelet.service does not exist/,
      (on) => on.set('kubelet', { LoadState: 'not-found' }),
    ],
    [
      'its port is closed',
      /neither stopped nor hung: refused/,
      (on) => [on.remove('fake/hangs-10248'), on.remove('fake/http-10248')],
    ],
    ['the API server is unreachable', /would not help/, (on) => on.remove('fake/http-6443')],
    [
      'the certificate is rejected',
      /does not accept this kubelet/,
      (on) => on.write('fake/accepted-certificates', ''),
    ],
    [
      'the kubelet is blocked in the kernel',
      /cannot be killed: nfs_wait/,
      (on) => {
        on.write(`proc/${PID}/task/${PID}/status`, 'State:\tD (disk sleep)\n');
        on.write(`proc/${PID}/task/${PID}/stack`, '[<0>] nfs_wait+0x1/0x2\n');
      },
    ],
  ] as [string, RegExp, (on: StalledNode) => void][])
    it(`refuses without changing anything if ${what}`, async (t) => {
      const on = await stalledNode(t, (each) => {
        hung(each);
        change(each);
      });
      await refuses(on, message);
    });

  it('refuses while another master is unhealthy, but finishes a restart in progress', async (t) => {
    const on = await stalledNode(t, hung);
    const others = 'the etcd member on master-2 is not healthy: connection refused';
    await refuses(on, /the etcd member on master-2/, (each) => restart(each, '1', others));
    await restart(on);
    assert.equal((await restart(on, '1', others))['changed'], 'no');
  });

  it('does nothing for a run that was aborted', async (t) => {
    const on = await stalledNode(t, hung);
    await on.run('keep-kubelet-traces.sh');
    await on.run('conclude-run.sh', 'put back');
    await assert.rejects(restart(on), fails('PreconditionFailed', /aborted on this node/));
    assert.deepEqual(on.systemctlCalls(), []);
  });

  it('fails if the kubelet does not start', async (t) => {
    const on = await stalledNode(t, stopped);
    on.write('fake/start-fails', '');
    await assert.rejects(restart(on), fails('NodeScriptFailed', /40 s .*inactive/));
  });
});

describe('restart-runtime.sh', { concurrency: 4 }, () => {
  it('restarts a hung runtime once per attempt', async (t) => {
    const on = await stalledNode(t, runtimeHung);
    const output = await restartRuntime(on);
    assert.deepEqual([output['changed'], output['unit']], ['yes', 'crio']);
    assert.equal((await restartRuntime(on))['changed'], 'no');
    assert.deepEqual(on.systemctlCalls(), ['systemctl restart --no-block crio']);
  });

  it('keeps a member that the quorum needs from being restarted for a changed manifest', async (t) => {
    const on = await stalledNode(t, runtimeHung);
    const [manifest, starts] = [
      'etc/kubernetes/manifests/etcd-pod.yaml',
      'var/lib/kubelet/pods/1/containers/etcd',
    ];
    const touch = (path: string, time: number) => utimesSync(join(on.root, path), time, time);
    on.write(manifest, '{}');
    touch(manifest, 2000);
    await refuses(on, /since etcd started/, restartKeepingEtcd);
    on.write(`${starts}/1`, '');
    touch(starts, 1000);
    await refuses(on, /since etcd started/, restartKeepingEtcd);
    touch(starts, 3000);
    assert.equal((await restartKeepingEtcd(on))['changed'], 'yes');
  });

  it('keeps waiting while systemd stops a runtime that has closed its socket', async (t) => {
    const on = await stalledNode(t, runtimeHung);
    await restartRuntime(on);
    on.set('crio', { ActiveState: 'deactivating', TimeoutStopUSec: '3min 20s' });
    on.write('fake/runtime', 'refused');
    await assert.rejects(restartRuntime(on), fails('OutcomeUnknown', /still stopping.* 3min 20s/));
    assert.equal(on.systemctlCalls().length, 1);
  });

  it('skips a runtime that responds after the default crictl timeout', async (t) => {
    const on = await stalledNode(t);
    on.write('fake/runtime', '3');
    assert.equal((await restartRuntime(on))['changed'], 'no');
    assert.deepEqual(on.systemctlCalls(), []);
  });

  it('refuses if the restart would kill containers', async (t) => {
    const nodeWithProcess = async (command: string): Promise<StalledNode> => {
      const on = await stalledNode(t, runtimeHung);
      on.set('crio', { KillMode: 'control-group' });
      on.write('sys/fs/cgroup/system.slice/crio.service/cgroup.procs', '70\n71\n');
      on.write('proc/70/comm', 'crio\n');
      on.write('proc/71/comm', `${command}\n`);
      return on;
    };
    await refuses(await nodeWithProcess('conmon'), /: restarting crio .*KillMode/, restartRuntime);
    assert.equal((await restartRuntime(await nodeWithProcess('crio-helper')))['changed'], 'yes');
    const unlisted = await nodeWithProcess('conmon');
    unlisted.write('sys/fs/cgroup/system.slice/crio.service/cgroup.procs', '');
    await refuses(unlisted, /could not determine whether restarting/, restartRuntime);
    const below = await nodeWithProcess('crio-helper');
    below.write('sys/fs/cgroup/system.slice/crio.service/below/cgroup.procs', '72\n');
    below.write('proc/72/comm', 'containerd-shim\n');
    await refuses(below, /: restarting crio .*KillMode/, restartRuntime);
  });

  for (const [what, message, change] of [
    ['is unknown', /could not determine the container runtime/, (on) => useEndpoint(on, 'other')],
    ['has no unit', /could not determine the container runtime/, (on) => useEndpoint(on, 'containerd')],
    ['refuses connections', /neither stopped nor hung/, (on) => on.write('fake/runtime', 'refused')],
  ] as [string, RegExp, (on: StalledNode) => void][])
    it(`refuses if the runtime ${what}`, async (t) => {
      const on = await stalledNode(t, runtimeHung);
      change(on);
      await refuses(on, message, restartRuntime);
    });

  it('refuses if the unit is masked or another master is unhealthy', async (t) => {
    const masked = await stalledNode(t, (on) =>
      on.set('crio', { LoadState: 'masked', ActiveState: 'inactive' }),
    );
    await refuses(masked, /crio.service is masked/, restartRuntime);
    const on = await stalledNode(t, runtimeHung);
    await refuses(on, /master-2 is down/, (each) => restartRuntime(each, '1', 'master-2 is down'));
  });
});

/** The environment may contain a proxy password. */
const withSecret = (on: StalledNode) => on.write(`proc/${PID}/environ`, 'HTTPS_PROXY=secret');

describe('keep-kubelet-traces.sh', { concurrency: 4 }, () => {
  it('saves the journal and process state, but not the environment, and never overwrites', async (t) => {
    const on = await stalledNode(t, withSecret);
    const output = await on.run('keep-kubelet-traces.sh');
    assert.deepEqual([output['changed'], output['directory']], ['yes', `/${runDirectory}/traces`]);
    assert.match(on.read(`${runDirectory}/traces/journal`), /SyncLoop/);
    assert.match(on.read(`${runDirectory}/traces/threads`), /77 S: futex_wait_queue/);
    assert.equal(on.has(`${runDirectory}/traces/environ`), false);
    on.write('fake/journal', 'after the restart\n');
    assert.equal((await on.run('keep-kubelet-traces.sh'))['changed'], 'no');
    assert.match(on.read(`${runDirectory}/traces/journal`), /SyncLoop/);
  });

  it('reports a full disk and leaves no partial files', async (t) => {
    const on = await stalledNode(t, withSecret);
    on.write('fake/full', '');
    await assert.rejects(on.run('keep-kubelet-traces.sh'), fails('NodeScriptFailed', /bytes are free/));
    assert.equal(on.has(`${runDirectory}/traces`), false);
  });
});
