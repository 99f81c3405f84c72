import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Lab } from '../../../lab/lab.ts';
import { poll } from '../../../lib/wait.ts';
import { leftoversOn } from '../../lab/support/checks/end-state.ts';
import type { Fault } from '../faults.ts';
import { requireNone } from './violation.ts';

const TEMPORARY = `shopt -s nullglob
find /tmp /var/tmp /dev/shm /{run,var/lib}/control-plane-recovery/cluster-lock -type f
ls /etc/kubernetes/manifests | grep -vxE '(etcd|kube-(apiserver|controller-manager|scheduler)).yaml'`;

/** Backups and quarantines stay on purpose, and only root may read them. */
const EXPOSED = `shopt -s nullglob
setpriv --reuid=65534 --regid=65534 --clear-groups grep -rlsF -e 'PRIVATE KEY' -e client-key-data -e "$0" \\
  /etc/kubernetes /var/lib/{*-recovery,etcd*,quarantine*,cpr*} /run/control-plane-recovery /tmp /var/tmp
journalctl -b | grep -qF -e 'PRIVATE KEY' -e "$0" && echo the journal`;

/** Stores a Secret, and returns its value. */
export async function plantSecret(lab: Lab): Promise<string> {
  const value = randomBytes(16).toString('hex');
  const secret = { metadata: { generateName: 'canary-' }, stringData: { value } };
  await lab.api.send('POST', '/api/v1/namespaces/kube-system/secrets', secret);
  return value;
}

async function linesFrom(lab: Lab, ...script: string[]): Promise<string[]> {
  const found = lab.masters.map(async (node) => {
    const { stdout } = await lab.sh(node, ['bash', '-c', ...script]);
    return stdout
      .split('\n')
      .filter(Boolean)
      .map((line) => `${node}: ${line}`);
  });
  return (await Promise.all(found)).flat();
}

export async function checkNoLeftovers(lab: Lab, faults: readonly Fault[]): Promise<void> {
  // A file that the mistake has renamed is not cpr's to remove.
  const renamed = faults.flatMap(({ node, mistake }) =>
    mistake ? `${node}: ${basename(mistake.path)}.bak` : [],
  );
  const list = async () =>
    (await Promise.all([linesFrom(lab, TEMPORARY), ...lab.masters.map((node) => leftoversOn(lab, node))]))
      .flat()
      .filter((line) => !renamed.includes(line));
  // The worker releases the lock on the masters at its next renewal.
  requireNone(
    'no leftovers',
    await poll(list, { until: ({ length }) => length === 0, everyMs: 1000, timeoutMs: 20_000 }),
  );
}

/** `directory` has the round's histories, worker log and screens. */
export async function checkNoSecrets(lab: Lab, directory: string, canary: string): Promise<void> {
  const [, token] = /token: (\S+)/.exec(readFileSync(join(lab.dir, 'cpr.kubeconfig'), 'utf8'))!;
  const secrets = ['PRIVATE KEY-----', 'AGE-SECRET-KEY-', canary, token!];
  const leaks = readdirSync(directory).filter((file) =>
    containsAny(readFileSync(join(directory, file), 'latin1'), secrets),
  );
  requireNone('no secrets', [...leaks, ...(await linesFrom(lab, EXPOSED, canary))]);
}

/** Also looks into base64, at any depth: a history encodes its payloads, and a kubeconfig its key. */
export function containsAny(text: string, secrets: string[]): boolean {
  return (
    secrets.some((secret) => text.includes(secret)) ||
    [...text.matchAll(/[A-Za-z0-9+/]{40,}/g)].some(([encoded]) =>
      containsAny(Buffer.from(encoded, 'base64').toString('latin1'), secrets),
    )
  );
}
