import assert from 'node:assert/strict';
import { appendFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { exitCodes } from '../../client/exit-codes.ts';
import { run } from '../../lib/process.ts';
import { terminalProgress } from '../../lib/progress.ts';
import { poll } from '../../lib/wait.ts';
import { root } from '../installed/support/install.ts';
import { DATA } from './support/disks.ts';
import { isEmulated, startMachine } from './support/machine.ts';

// The lab runs in the virtual machine. `cpr rescue` runs outside, and uses that machine as its jump host.
const vm = await startMachine(terminalProgress());
after(() => vm[Symbol.asyncDispose]());

const LAB = `${DATA}/cache/control-plane-recovery/lab/lab`;
const shown = { onLine: (line: string) => console.log(line) };
const onMaster = (script: string) =>
  vm.sh(`ssh -F ${LAB}/ssh/config master-0 sudo -i bash -es`, { input: script });
const kubectl = (args: string) => onMaster(`kubectl --kubeconfig /etc/kubernetes/admin.conf ${args}`);
const eventually = async (script: string) => {
  const attempt = () => onMaster(script).then(() => '', String);
  assert.equal(await poll(attempt, { until: (error) => error === '', everyMs: 10_000, maxTries: 120 }), '');
};
const hostState = () =>
  vm.sh(
    `ls /sys/fs/cgroup/ /sys/class/net; ip netns list; ip rule; iptables -S; cat /proc/sys/fs/inotify/*; swapon --show=NAME`,
  );

/** Plans the next repair, approves its digest, and expects a healthy cluster. */
async function rescue(runbook: string, ...flags: string[]): Promise<void> {
  const slow = isEmulated ? ['--timeout', '30m'] : [];
  const argv = [join(root, 'bin/cpr'), 'rescue', '-F', vm.sshConfig, 'master-0', '-o', 'json', ...slow];
  const cpr = async (...more: string[]) => {
    const { code, stdout, stderr } = await run([...argv, ...flags, ...more], {
      env: { XDG_STATE_HOME: vm.directory },
    });
    assert.equal(code, exitCodes.done, stdout + stderr);
    return JSON.parse(stdout);
  };
  const { digest } = await cpr('--dry-run');
  const { healthy, runs } = await cpr('--digest', digest);
  const { plan, outcome } = runs[0].state;
  assert.deepEqual([plan.runbook, outcome.status, healthy], [runbook, 'healed', true]);
}

it('the machine is a stock Debian host that also has the obstacles of Docker and swap', async (t) => {
  t.diagnostic(await vm.sh('uname -r; systemctl --version | head -1'));
  const facts = await vm.sh(`stat -fc %T /sys/fs/cgroup; cat /sys/module/apparmor/parameters/enabled
    cat /proc/sys/net/bridge/bridge-nf-call-iptables; iptables -S FORWARD; swapon --noheadings --show=NAME
    ls /proc/config.gz 2>/dev/null || command -v go || command -v micromamba || echo bare`);
  assert.deepEqual(facts.split('\n'), ['cgroup2fs', 'Y', '1', '-P FORWARD DROP', '/dev/vdc', 'bare']);
});

const before = await hostState();

describe('on one kubeadm master', () => {
  it('the lab starts, with the systemd cgroup driver and without the swap of its host', async () => {
    await vm.sh('cpr lab up --platform kubeadm --masters 1', shown);
    assert.match(await onMaster('cat /proc/$(pidof etcd)/cgroup'), /^0::\/kubepods\.slice\/.*\.scope$/);
    assert.equal(await onMaster('swapon --show'), '');

    const [key, hosts] = [join(vm.directory, 'ssh/lab'), join(vm.directory, 'ssh/lab-hosts')];
    await writeFile(key, `${await vm.sh(`cat ${LAB}/ssh/id`)}\n`, { mode: 0o600 });
    await writeFile(hosts, await vm.sh(`cat ${LAB}/ssh/known_hosts`));
    const options = `HostName 10.78.0.11\nHostKeyAlias master-0\nUser core\nProxyJump vm\nIdentityFile "${key}"`;
    await appendFile(vm.sshConfig, `Host master-0 10.78.0.11\n${options}\nUserKnownHostsFile "${hosts}"\n`);
  });

  it("the node keeps its controllers when the host's systemd rebuilds the cgroup tree", async () => {
    await vm.sh('systemctl daemon-reload; systemctl daemon-reexec; systemd-run --wait -p CPUWeight=50 true');
    assert.match(
      await onMaster('cat /sys/fs/cgroup/kubepods.slice/cgroup.controllers'),
      /cpuset cpu .*memory .*pids/,
    );
  });

  it('KubeletAuthRecovery replaces a lost client certificate', async () => {
    await vm.sh('cpr lab break kubelet-certificate-missing', shown);
    await rescue('KubeletAuthRecovery');
    const user = "auth whoami -o 'jsonpath={.status.userInfo.username}'";
    assert.equal(
      await onMaster(`kubectl --kubeconfig /etc/kubernetes/kubelet.conf ${user}`),
      'system:node:master-0',
    );
  });

  it('EtcdQuorumRestore restores a snapshot after the database is destroyed', async () => {
    await kubectl('create configmap before-the-snapshot');
    await onMaster(`mkdir -p /var/backups/etcd; cd /etc/kubernetes/pki/etcd
      /opt/lab/images/bin/etcdctl --cacert ca.crt --cert peer.crt --key peer.key --dial-timeout 60s snapshot save /var/backups/etcd/a.db`);
    await kubectl('create configmap after-the-snapshot');
    await vm.sh('cpr lab break etcd-all-corrupt', shown);
    await rescue('EtcdQuorumRestore', '--confirmation-wait', '10s');
    assert.deepEqual((await kubectl('get configmaps -o name')).match(/\w+-the-snapshot/g), [
      'before-the-snapshot',
    ]);
  });

  it('the node runs its pods again after a reboot', async () => {
    const boot = await onMaster(
      'cat /proc/sys/kernel/random/boot_id; systemd-run --on-active=1 systemctl reboot -ff',
    );
    await eventually(`[ "$(cat /proc/sys/kernel/random/boot_id)" != ${boot} ]; pidof etcd`);
  });

  it('cpr lab down leaves the host as it was', async () => {
    await vm.sh('cpr lab down', shown);
    assert.equal(await hostState(), before);
  });
});

it('a kubelet of the OpenShift-like lab runs its static pods', async () => {
  await vm.sh('cpr lab down');
  // Three whole control planes are too much for an emulated machine, so the installation is not awaited.
  await vm.sh('setsid cpr lab up </dev/null >/dev/console 2>&1 &');
  await eventually("grep '^0::/kubepods.slice/' /proc/$(pidof -s etcd)/cgroup");
  await eventually("crictl --timeout 2m pods | grep -E ' Ready +etcd-master-0 +openshift-etcd'");
});
