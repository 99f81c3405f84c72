import assert from 'node:assert/strict';
import { cp, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { privateApt, privateOptions } from '../../../lab/base/apt.ts';
import { PAUSE_IMAGE, SUITE } from '../../../lab/base/recipe.ts';
import { ensureDebian } from '../../../lab/base/root.ts';
import { ensureTemporalServer } from '../../../lab/binaries/ensure.ts';
import { isAnythingLeft } from '../../../lab/down.ts';
import { aptProxies } from '../../../lab/host/proxies.ts';
import { ensureCommands, LAB_COMMANDS } from '../../../lab/host/requirements.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { saveAndRaiseLimits } from '../../../lab/node/host-state.ts';
import { networkUp } from '../../../lab/node/network.ts';
import { createNode, inNode, startNode } from '../../../lab/node/node.ts';
import { addressOf, INFRA, labSettings, LOGIN_USER } from '../../../lab/settings.ts';
import { mustRun, type RunOptions, type RunResult } from '../../../lib/process.ts';
import type { TaskOptions } from '../../../lib/progress.ts';
import { sharedArchive } from '../../installed/support/archive.ts';

/** One lab node with Debian and systemd, and without Kubernetes or a route to the internet. */
process.env['CPR_LAB_NAME'] ??= 'install';
process.env['CPR_LAB_SUBNET'] ??= '10.122.0';
const settings = labSettings();
// The test ends with `labDown`, which must not remove a developer's lab.
assert.ok(
  !isAnythingLeft(settings),
  `Take the lab ${settings.name} down first: this test needs a fresh node.`,
);
export const hostAddress = addressOf(settings, INFRA);

/** What an administrator would carry to such a host, here and on the node. */
const media = join(settings.dir, 'media');
const MEDIA = '/opt/lab/images';
export const TEMPORAL_BUILD = `${MEDIA}/temporal`;

/** Runs a script as an ordinary user who may use sudo. */
export function shell(script: string, options?: RunOptions): Promise<RunResult> {
  const user = [`--reuid=${LOGIN_USER}`, `--regid=${LOGIN_USER}`, '--init-groups', '--reset-env'];
  return inNode(settings, INFRA, ['setpriv', ...user, 'bash', '-ec', `cd; ${script}`], options);
}

export async function output(script: string, options?: RunOptions): Promise<string> {
  const { code, stdout, stderr } = await shell(script, options);
  assert.equal(code, 0, `${script}\n${stdout}${stderr}`);
  return stdout.trim();
}

export function untilSucceeds(script: string): Promise<void> {
  return waitUntil(script, () => output(script).then(() => true), { withinMs: 300_000, everyMs: 2000 });
}

/** `labDown` removes it. */
export async function startBareHost(options: TaskOptions): Promise<void> {
  await ensureCommands(LAB_COMMANDS, options.progress);
  const [baseRoot, { server, sql }] = [await ensureDebian(options), await ensureTemporalServer(options)];
  await cp(server, join(media, 'temporal/temporal-server'));
  await cp(sql, join(media, 'temporal/temporal-sql-tool'));
  await Promise.all([mirrorPackages(baseRoot), stageArchive()]);
  createNode(settings, INFRA, { baseRoot, imagesDir: media, pauseImage: PAUSE_IMAGE }, [
    { path: 'etc/hosts', content: `127.0.0.1 localhost ${INFRA}\n` },
    { path: 'etc/apt/sources.list', content: `deb [trusted=yes] file:${MEDIA}/debs ./\n` },
    ...['containerd', 'ssh'].map((name) => ({
      path: `etc/systemd/system/${name}.service`,
      link: '/dev/null',
    })),
  ]);
  saveAndRaiseLimits(settings);
  await networkUp(settings);
  await startNode(settings, INFRA);
  await untilSucceeds('systemctl is-active multi-user.target');
  await output('sudo rm -f /etc/apt/sources.list.d/*; sudo apt-get update');
}

/** Runs the commands of deploy/systemd/README.md. The umask must not keep the services from reading the files. */
export async function installArchive(): Promise<void> {
  const { name } = await sharedArchive();
  await output(`sudo apt-get install --yes libatomic1
    umask 077; sudo tar -xzf ${MEDIA}/${name}.tar.gz -C /usr/local/lib
    sudo ln -sf /usr/local/lib/${name}/bin/cpr /usr/local/bin/cpr`);
}

async function stageArchive(): Promise<void> {
  const { file, name } = await sharedArchive();
  await cp(file, join(media, `${name}.tar.gz`));
}

/** An apt repository with PostgreSQL, libatomic and the dependencies that the node lacks. */
async function mirrorPackages(baseRoot: string): Promise<void> {
  const [apt, debs] = [join(settings.dir, 'apt'), join(media, 'debs')];
  await privateApt(apt, SUITE);
  await cp(join(baseRoot, 'var/lib/dpkg/status'), join(apt, 'status'));
  await mkdir(join(debs, 'partial'), { recursive: true });
  const flags = ['-o', `Dir::Cache::archives=${debs}`, '--yes', '--download-only', '--no-install-recommends'];
  await mustRun(['apt-get', ...privateOptions(apt), ...flags, 'install', 'postgresql', 'libatomic1'], {
    env: aptProxies(),
  });
  const index = `for deb in *.deb; do
    dpkg-deb --field "$deb"
    printf 'Filename: ./%s\\nSize: %s\\nSHA256: %.64s\\n\\n' "$deb" "$(wc -c <"$deb")" "$(sha256sum "$deb")"
  done`;
  await writeFile(join(debs, 'Packages'), (await mustRun(['sh', '-ec', index], { cwd: debs })).stdout);
}
