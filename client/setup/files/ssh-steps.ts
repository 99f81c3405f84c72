import { resolve } from 'node:path';
import { fingerprint, type HostKey, hostKeysIn } from '../../../activities/connections/node/host-key.ts';
import type { MasterEntry } from '../../../domain/cluster/master-entry.ts';
import { foreignFile, setupRefused } from '../error.ts';
import { type Step, upToDate, writeStep } from '../step.ts';
import { collectHostKeys, knownHostsText } from './host-keys.ts';
import type { ClusterPaths } from './paths.ts';
import { changeFile, readIfExists } from './replace-file.ts';
import { isOwnSshConfig, settingsIn, sshConfigText, type SshSettings } from './ssh-config.ts';

interface SshRequest extends SshSettings {
  cluster: string;
  workers: Record<string, string>;
  /** The masters in the inventory. Those that MasterReplacement added keep their `hostKey` and `sshHost`. */
  listed?: Record<string, MasterEntry> | undefined;
  signal: AbortSignal;
}

export interface SshPlan {
  steps: Step[];
  /** Unresolved problems, one sentence each. */
  open: string[];
  /** Worker nodes whose host key could not be read. The control plane is protected without them. */
  skippedWorkers: string[];
  /** New host keys, which the user must verify. */
  hostKeys: { name: string; fingerprint: string }[];
}

/** Plans the worker's SSH access to the masters: a dedicated SSH config and their host keys. */
export async function sshSteps(
  paths: ClusterPaths,
  masters: Record<string, string>,
  { cluster, signal, workers, listed = {}, ...given }: SshRequest,
): Promise<SshPlan> {
  const { sshConfig, knownHosts } = paths;
  const written = (await readIfExists(sshConfig))?.toString('utf8');
  if (written !== undefined && !isOwnSshConfig(written)) throw foreignFile(sshConfig);
  if (given.identity !== undefined && (await readIfExists(given.identity)) === undefined)
    throw setupRefused(
      `The SSH key ${given.identity} was not found.`,
      'Specify an existing key with --identity.',
    );
  const before = settingsIn(written ?? '');
  const settings = {
    identity: given.identity === undefined ? before.identity : resolve(given.identity),
    jump: given.jump ?? before.jump,
  };
  const hosts = new Set(Object.keys(masters).flatMap((name) => [name, listed[name]?.sshHost ?? name]));
  const text = sshConfigText(cluster, [...hosts], { ...settings, knownHosts });
  const recorded = hostKeysIn((await readIfExists(knownHosts))?.toString('utf8') ?? '');
  // Skip worker nodes with a recorded key: they are replaced often, and a changed key must not block setup.
  const newWorkers = Object.entries(workers).filter(([name]) => !recorded.some((key) => key.name === name));
  const isWorker = ({ name }: { name: string }) => Object.hasOwn(workers, name);
  const { found, missing } = await collectHostKeys(
    Object.fromEntries([
      ...Object.entries(masters).filter(([name]) => !listed[name]?.hostKey),
      ...newWorkers,
    ]),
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
  if (found.length === 0) return upToDate(file);
  const details = [`host keys for ${found.map(({ name }) => name).join(', ')}`];
  return writeStep(file, recorded.length > 0, details, () =>
    changeFile(file, (bytes) => {
      const text = bytes?.toString('utf8') ?? '';
      const gap = text === '' || text.endsWith('\n') ? '' : '\n';
      return Buffer.from(`${text}${gap}${knownHostsText(found)}`);
    }),
  );
}

function configStep(file: string, written: string | undefined, text: string): Step {
  if (written === text) return upToDate(file);
  const apply = () => changeFile(file, () => Buffer.from(text));
  return writeStep(file, written !== undefined, ['SSH settings for the masters'], apply);
}
