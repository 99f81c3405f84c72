import { spawn } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import type { StoredBackup } from '../../../../domain/backups/backup.ts';
import { waitUntil } from '../../../../lab/host/wait.ts';
import type { Lab } from '../../../../lab/lab.ts';
import { inventoryPath } from '../../../../lab/settings.ts';
import { mustRun, run } from '../../../../lib/process.ts';
import { root } from '../../../installed/support/install.ts';
import { checkOutRelease } from '../../../support/released.ts';
import { documented, ensureAge, identityOf } from '../backups/backup-lab.ts';
import type { Person } from '../rescue/person.ts';

const PORT = 7402;

/** Takes a backup with a worker that is gone afterwards, like its inventory. */
export async function takeBackup(
  lab: Lab,
  { release, s3 }: { release?: '0.3.0'; s3?: object } = {},
): Promise<StoredBackup> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'cpr-drill-'));
  const source = release ? await checkOutRelease(release, join(directory.path, release)) : root;
  const inventory = parse(readFileSync(inventoryPath(lab.settings), 'utf8'));
  if (s3) inventory.clusters[lab.name].backups = { s3 };
  const env = {
    ...process.env,
    CPR_CONFIG: join(directory.path, 'clusters.yaml'),
    TEMPORAL_ADDRESS: `127.0.0.1:${PORT}`,
    XDG_STATE_HOME: directory.path,
  };
  writeFileSync(env.CPR_CONFIG, stringify(inventory));
  const main = join(source, 'client/main.ts');
  using worker = spawn(process.execPath, [main, 'dev', '--port', `${PORT}`, '--page-port', `${PORT + 1}`], {
    env,
  });
  let output = '';
  for (const stream of [worker.stdout, worker.stderr]) stream.on('data', (text) => (output += text));
  await waitUntil('the worker runs', async () => output.includes('Ctrl-C') || output, { withinMs: 90_000 });
  const { stdout, stderr } = await run(
    [process.execPath, main, 'snapshots', 'create', lab.name, '-o', 'json'],
    { env },
  );
  if (!stdout.includes('"record"')) throw new Error(stdout + stderr);
  return JSON.parse(stdout);
}

export function giveFile(person: Person, file: string, name: string): void {
  copyFileSync(file, join(person.home, name));
  chmodSync(join(person.home, name), 0o644);
}

/** The commands of "Restore without cpr", on master-0. */
export async function restoreWithoutCpr(lab: Lab, file: string): Promise<void> {
  await ensureAge();
  using directory = mkdtempDisposableSync(join(tmpdir(), 'cpr-drill-'));
  const cwd = directory.path;
  copyFileSync(file, join(cwd, 'backup_1.tar.age'));
  copyFileSync(identityOf(lab), join(cwd, 'identity.txt'));
  await mustRun(['bash', '-eo', 'pipefail', '-c', documented('Restore without cpr')], { cwd });
  for (const name of readdirSync(join(cwd, 'backup')))
    await lab.ssh('master-0', [`sudo sh -c 'mkdir -p ~/backup && cat >~/backup/${name}'`], {
      input: readFileSync(join(cwd, 'backup', name)),
    });
  const { code, stderr } = await lab.sh('master-0', ['bash', '-ec', documented('kubeadm')], {
    timeoutMs: 400_000,
  });
  if (code !== 0) throw new Error(stderr);
}
