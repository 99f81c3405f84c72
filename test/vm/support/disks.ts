import { mkdir, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { privateApt } from '../../../lab/base/apt.ts';
import { SUITE } from '../../../lab/base/recipe.ts';
import { mmdebstrap } from '../../../lab/base/root.ts';
import { cacheDirectory } from '../../../lib/files.ts';
import { buildOnce, keyOf } from '../../../lib/install/cache.ts';
import { mustRun } from '../../../lib/process.ts';
import { during, type Step, type TaskOptions } from '../../../lib/progress.ts';

/** Where the machine mounts its second disk. */
export const DATA = '/srv/cpr';

/** A Debian server without Go and micromamba. */
const PACKAGES = [
  ['linux-image-amd64', 'initramfs-tools', 'systemd', 'systemd-sysv', 'udev', 'dbus', 'libpam-systemd'],
  ['apparmor', 'iptables', 'kmod', 'openssh-server', 'iproute2', 'procps', 'perl', 'mount', 'e2fsprogs'],
  // Node.js needs this library.
  ['libatomic1'],
].flat();

const FILES = {
  'etc/hostname': 'debian\n',
  'etc/fstab': `/dev/vda / ext4 defaults 0 0\n/dev/vdb ${DATA} ext4 nobarrier 0 0\n/dev/vdc none swap x-systemd.makefs 0 0\n`,
  // The address that QEMU's user network expects.
  'etc/systemd/network/qemu.network': '[Match]\nName=en*\n[Network]\nAddress=10.0.2.15/24\n',
  'etc/ssh/sshd_config.d/test.conf': `HostKey ${DATA}/ssh/host\nAuthorizedKeysFile ${DATA}/ssh/id.pub\n`,
  // What Docker does to a host: bridged packets pass through the FORWARD chain, which drops them.
  'etc/modules-load.d/bridges.conf': 'br_netfilter\n',
  'etc/systemd/system/forwarding.service':
    '[Unit]\nBefore=ssh.service\n[Service]\nType=oneshot\nExecStart=iptables --policy FORWARD DROP\n',
};

const ENABLED = {
  'forwarding.service': '/etc/systemd/system',
  'systemd-networkd.service': '/usr/lib/systemd/system',
};

/** A directory with `vmlinuz`, `initrd.img` and `root.img`. The machine does not write to them. */
export function ensureSystem({ progress, signal }: TaskOptions): Promise<string> {
  const key = keyOf(JSON.stringify([PACKAGES, FILES, ENABLED]));
  const what = `the Debian ${SUITE} system of the virtual machine`;
  const build = (out: string) =>
    during(progress, `Building ${what}`, (step) => buildSystem(out, step, signal), { usually: '2 min' });
  const options = { what, progress, signal, needs: 2e9 };
  return buildOnce(join(cacheDirectory(), 'vm', `${SUITE}-${key}`), build, options);
}

async function buildSystem(out: string, step: Step, signal?: AbortSignal): Promise<void> {
  const work = join(out, 'work');
  const root = join(work, 'root');
  const apt = await privateApt(join(work, 'apt'), SUITE, signal);
  await apt.extract(join(work, 'tools'), ['mmdebstrap']);
  await mmdebstrap(root, work, apt.sources, step, signal, { variant: 'minbase', packages: PACKAGES });
  for (const [path, content] of Object.entries(FILES)) {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await writeFile(join(root, path), content);
  }
  for (const [unit, folder] of Object.entries(ENABLED))
    await symlink(join(folder, unit), join(root, 'etc/systemd/system/multi-user.target.wants', unit));
  const boot = await readdir(join(root, 'boot'));
  for (const name of ['vmlinuz', 'initrd.img'])
    await mustRun([
      'cp',
      join(
        root,
        'boot',
        boot.find((file) => file.startsWith(name))!,
      ),
      join(out, name),
    ]);
  await mustRun(['mkfs.ext4', '-q', '-d', root, join(out, 'root.img'), '3G'], { signal });
  await rm(work, { recursive: true });
}

/** Writes a disk that has each directory or file of `contents` at its relative path. Nothing is copied twice. */
export async function makeDataDisk(image: string, contents: Record<string, string>): Promise<void> {
  const tree = `${image}.tree`;
  await mkdir(tree);
  const script = `tree=$1 image=$2; shift 2
    while [ $# -gt 0 ]; do
      mkdir -p "$(dirname "$tree/$1")"
      if [ -d "$2" ]; then mkdir "$tree/$1"; mount --bind -o ro "$2" "$tree/$1"; else cp "$2" "$tree/$1"; fi
      shift 2
    done
    mkfs.ext4 -q -O ^has_journal -d "$tree" "$image" 30G`;
  // The mounts disappear with the namespace.
  await mustRun([
    'unshare',
    '--mount',
    'sh',
    '-ec',
    script,
    'sh',
    tree,
    image,
    ...Object.entries(contents).flat(),
  ]);
}
