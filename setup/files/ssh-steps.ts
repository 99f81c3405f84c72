import { resolve } from 'node:path';
import { setupError } from '../error.ts';
import { done, type Step } from '../step.ts';
import { collectHostKeys, fingerprint, type HostKey, hostKeysIn, knownHostsText } from './host-keys.ts';
import type { ClusterPaths } from './paths.ts';
import { changeFile, readIfExists } from './replace-file.ts';
import { isOwnSshConfig, settingsIn, sshConfigText } from './ssh-config.ts';

interface SshRequest {
  cluster: string;
  identity?: string | undefined;
  jump?: string | undefined;
  workers?: Record<string, string>;
  signal: AbortSignal;
}

export interface SshPlan {
  steps: Step[];
  open: string[];
  skippedWorkers: string[];
  hostKeys: { name: string; fingerprint: string }[];
}

/** Plans the worker's SSH access to the masters: a dedicated SSH config and their host keys. */
export async function sshSteps(
  paths: ClusterPaths,
  masters: Record<string, string>,
  { cluster, signal, workers = {}, ...given }: SshRequest,
): Promise<SshPlan> {
  const { sshConfig, knownHosts } = paths;
  const written = (await readIfExists(sshConfig))?.toString('utf8');
  if (written !== undefined && !isOwnSshConfig(written)) {
    throw setupError(
      'refused',
      `${sshConfig} was not created by \`cpr setup\` and will not be overwritten.`,
      {
        next: 'Move the file, then run the command again.',
      },
    );
  }
  if (given.identity !== undefined && (await readIfExists(given.identity)) === undefined)
    throw setupError('refused', `The SSH key ${given.identity} was not found.`, {
      next: 'Specify an existing key with --identity.',
    });
  const before = settingsIn(written ?? '');
  const settings = {
    identity: given.identity === undefined ? before.identity : resolve(given.identity),
    jump: given.jump ?? before.jump,
  };
  const text = sshConfigText(cluster, Object.keys(masters), { ...settings, knownHosts });
  const recorded = hostKeysIn((await readIfExists(knownHosts))?.toString('utf8') ?? '');
  // Skip worker nodes with a recorded key: they are replaced often, and a changed key must not block setup.
  const newWorkers = Object.entries(workers).filter(([name]) => !recorded.some((key) => key.name === name));
  const isWorker = ({ name }: { name: string }) => Object.hasOwn(workers, name);
  const { found, missing } = await collectHostKeys(
    { ...masters, ...Object.fromEntries(newWorkers) },
    recorded,
    settings,
    signal,
  );
  return {
    steps: [knownHostsStep(knownHosts, recorded, found), configStep(sshConfig, written, text)],
    skippedWorkers: missing
      .filter(isWorker)
      .map(({ name }) => name)
      .toSorted(),
    open: missing
      .filter((one) => !isWorker(one))
      .map(({ name, why }) => `Could not read the host key of ${name}: ${why}.`),
    hostKeys: found.map((key) => ({ name: key.name, fingerprint: fingerprint(key) })),
  };
}

function knownHostsStep(file: string, recorded: HostKey[], found: HostKey[]): Step {
  if (found.length === 0) return done('host', file);
  return {
    where: 'host',
    what: file,
    change: recorded.length === 0 ? 'create' : 'change',
    details: [`host keys for ${found.map(({ name }) => name).join(', ')}`],
    apply: () =>
      changeFile(file, (bytes) => {
        const text = bytes?.toString('utf8') ?? '';
        const gap = text === '' || text.endsWith('\n') ? '' : '\n';
        return Buffer.from(`${text}${gap}${knownHostsText(found)}`);
      }),
  };
}

function configStep(file: string, written: string | undefined, text: string): Step {
  if (written === text) return done('host', file);
  return {
    where: 'host',
    what: file,
    change: written === undefined ? 'create' : 'change',
    details: ['SSH settings for the masters'],
    apply: () => changeFile(file, () => Buffer.from(text)),
  };
}
