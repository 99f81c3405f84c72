import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { release } from 'node:os';
import { cgroupProblem, hierarchies } from '../node/cgroups.ts';

/** The shell's exit code for a missing command. The lab installs its commands later, and then checks again. */
const NOT_INSTALLED = 127;

/** Each runs in namespaces of its own, which disappear with it. Trying is the only test that covers security policies. */
const PROBES = {
  'namespaces cannot be created': 'true',
  'device files cannot be created': 'mount -t tmpfs probe /tmp; mknod /tmp/null c 1 3',
  'overlayfs cannot be mounted':
    'mount -t tmpfs probe /tmp; cd /tmp; mkdir l u w m; mount -t overlay probe -o lowerdir=l,upperdir=u,workdir=w m',
  'veth devices cannot be created': 'ip link add name one type veth peer name two',
  'bridges cannot be created': 'ip link add name one type bridge',
};

/** The first thing that the nodes need and that this kernel, or the container around this process, does not allow. */
export function kernelProblem(probes: Record<string, string> = PROBES): string | undefined {
  const namespaces = ['--mount', '--pid', '--uts', '--ipc', '--cgroup', '--net', '--fork'];
  const env = { PATH: `${process.env['PATH']}:/usr/sbin:/sbin` };
  for (const [problem, script] of Object.entries(probes)) {
    const { status, stderr } = spawnSync('unshare', [...namespaces, 'sh', '-ec', script], {
      env,
      encoding: 'utf8',
    });
    if (status && status !== NOT_INSTALLED) return `${problem} (${stderr.trim().split('\n')[0]})`;
  }
  return cgroupProblem(hierarchies());
}

export function kernelConfigFile(): string | undefined {
  return ['/proc/config.gz', `/boot/config-${release()}`].find((file) => existsSync(file));
}
