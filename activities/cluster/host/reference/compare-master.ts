import { hash } from 'node:crypto';
import type { Difference, MasterDifferences } from '../../../../domain/cluster/host/differences.ts';
import { components } from '../../../../domain/cluster/host/programs.ts';
import { hasOwnFiles } from '../../../../domain/platform/index.ts';
import type { OnPlatform } from '../../../../domain/platform/platform.ts';
import { messageOf } from '../../../../domain/text.ts';
import { redact, verbatim } from '../../../common/redact.ts';
import { linesOf, numbered, requireValue, type Values } from '../../../connections/node/script-values.ts';
import type { NodeTransport } from '../../../connections/node/transport.ts';
import { hostPathOf, settingsOf } from '../changes/manifest-settings.ts';
import { adaptedText, type Master } from '../changes/other-master.ts';
import { compareCredentials } from './compare-credentials.ts';
import { compareFile, type Comparison } from './compare-file.ts';
import { compareManagedFiles, readerOf } from './compare-managed.ts';
import { comparePrograms } from './compare-programs.ts';
import { parseCredentials, serverNamesIn } from './credentials.ts';
import { fileFlagsOf } from './defects.ts';
import { type KubeadmConfig, kubeadmConfigOf } from './kubeadm-config.ts';
import { filesToCompare, type Sources } from './references.ts';
import { manifestOf, parseSettings, type Settings } from './settings.ts';

export interface ComparedMaster {
  differences: MasterDifferences;
  /** By difference ID. Neither this field nor `config` is redacted. */
  comparisons: Map<string, Comparison>;
  /** kubeadm's input for issuing certificates. */
  config: string;
}

export interface CompareOptions extends OnPlatform {
  transport: NodeTransport;
  signal: AbortSignal;
  master: Master;
  /** A master that works, if there is one. */
  healthy: Master | undefined;
  hasOtherMasters: boolean;
  /** The unit that keeps the kubelet from starting. */
  blocker?: string | undefined;
}

const TIMEOUT_MS = 25_000;
/** Limits the number of differences, because the observation is stored in Temporal. */
const MAX_DIFFERENCES = 60;

/** Compares a master with its references. Takes up to two round trips, and changes nothing. */
export function compareMaster(options: CompareOptions): Promise<ComparedMaster> {
  return hasOwnFiles(options) ? compareOwnFiles(options) : compareWithOwnCopies(options);
}

async function compareWithOwnCopies({
  transport,
  signal,
  master,
  blocker,
}: CompareOptions): Promise<ComparedMaster> {
  const { name: node } = master;
  const call = { runId: 'observe', signal, timeoutMs: TIMEOUT_MS, node, args: [node] };
  const values = await transport.run({ ...call, script: 'read-managed-files.sh' });
  const { config: name, lastUpdate, managed = '', configError } = values;
  const incomplete = name === undefined && `/etc/machine-config-daemon/currentconfig ${configError}`;
  const result = resultOf(compareManagedFiles(values, blocker), '', incomplete);
  if (name === undefined) return result;
  result.differences.machineConfig = {
    name: verbatim(name),
    ...(lastUpdate && lastUpdate !== name && { updatingTo: verbatim(lastUpdate) }),
    files: linesOf(managed)
      .filter(readerOf)
      .toSorted()
      .slice(0, MAX_DIFFERENCES)
      .map((path) => verbatim(path)),
  };
  return result;
}

async function compareOwnFiles(options: CompareOptions): Promise<ComparedMaster> {
  const { transport, signal, master, healthy, hasOtherMasters } = options;
  const common = { runId: 'observe', signal, timeoutMs: TIMEOUT_MS };
  const read = async ({ name: node }: Master, ...args: string[]) =>
    parseSettings(
      await transport.run({ ...common, node, script: 'read-settings.sh', args: [node, ...args] }),
    );
  const [settings, other] = await Promise.all([
    read(master),
    healthy && read(healthy, 'files').catch(() => undefined),
  ]);
  // These configurations are stored in etcd. If this master has lost etcd's data, use the healthy master's.
  settings.clusterConfiguration ??= other?.clusterConfiguration;
  settings.kubeletConfiguration ??= other?.kubeletConfiguration;
  const onOtherMaster: Sources['onOtherMaster'] = ({ path, text = '' }) => {
    const own = other?.contents.get(path)?.text;
    return healthy && own ? adaptedText(own, healthy, text, master) : undefined;
  };
  const sources = { settings, onOtherMaster, hasOtherMasters };
  let config: KubeadmConfig;
  try {
    config = kubeadmConfigOf(settings, master);
  } catch (error) {
    const without = { ...sources, config: undefined, generated: new Map(), missing: new Set<string>() };
    return resultOf(compareFiles(without), '', messageOf(error));
  }
  const values = await transport.run({
    ...common,
    node: master.name,
    script: 'generate-reference.sh',
    args: [master.name, config.pki, ...pathsInFlags(settings)],
    input: config.text(),
  });
  return compareWithKubeadm(sources, config, values, settings.authorities + (other?.authorities ?? ''));
}

function compareWithKubeadm(
  sources: Omit<Sources, 'config' | 'generated' | 'missing'>,
  config: KubeadmConfig,
  values: Values,
  authorities: string,
): ComparedMaster {
  const generated = new Map(
    numbered(values, 'generated').map((key) => [
      requireValue(values, key),
      requireValue(values, `${key}.text`),
    ]),
  );
  const missing = new Set(linesOf(requireValue(values, 'missing')));
  const credentials = parseCredentials(requireValue(values, 'credentials'), sources.settings);
  const found = [
    ...compareFiles({ ...sources, config, generated, missing }),
    ...compareCredentials(credentials, config, authorities),
  ];
  const incomplete = generated.has('kube-apiserver.yaml')
    ? config.isGuessed && "kubeadm's stored configuration was not found, so its defaults were used"
    : `kubeadm failed: ${requireValue(values, 'error')}`;
  return resultOf(found, config.text(serverNamesIn(credentials, config)), incomplete);
}

function compareFiles(sources: Sources): Comparison[] {
  const found = filesToCompare(sources).flatMap((file) =>
    compareFile(file, sources).map((one) => (file.isSymbolicLink ? withoutCorrection(one) : one)),
  );
  // A file that is missing because a mistyped setting names it is not a difference of its own.
  const isMistyped = (path: string) =>
    found.some(
      ({ difference, edit }) => difference.history !== 'deliberate' && edit?.found.join().includes(path),
    );
  const defects = found.flatMap(({ difference: { defect }, edit }) => (edit && defect) ?? []);
  return [
    ...found.filter(
      ({ difference: { path, sha256 } }) =>
        sha256 !== 'missing' || !(isMistyped(path) || defects.some((defect) => defect.includes(path))),
    ),
    ...comparePrograms(sources.settings),
  ];
}

function withoutCorrection(comparison: Comparison): Comparison {
  const { correction: _, ...difference } = comparison.difference;
  const advice = 'The file is a symbolic link, so something else may manage it. Correct it there.';
  return { difference: { ...difference, advice } };
}

function pathsInFlags(settings: Settings): string[] {
  const paths = components.flatMap((component) => {
    const pod = settingsOf(component, manifestOf(settings, component)?.text ?? '');
    return fileFlagsOf(pod).flatMap((flag) => hostPathOf(pod, flag) ?? []);
  });
  return [...new Set(paths)].filter((path) => /^[ -~]{1,300}$/.test(path));
}

function resultOf(found: Comparison[], config: string, incomplete: string | false): ComparedMaster {
  const comparisons = new Map<string, Comparison>();
  for (const one of found.toSorted((left, right) => rank(left) - rank(right)).slice(0, MAX_DIFFERENCES)) {
    const { path, setting, found: lines, expected } = one.difference;
    let id = idOf([path, setting, lines, expected, one.instruction]);
    while (comparisons.has(id)) id = idOf(id);
    comparisons.set(id, one);
  }
  const items = [...comparisons].map(([id, { difference }]): Difference =>
    Object.assign({ id }, difference, { path: verbatim(difference.path) }),
  );
  return {
    differences: { items, ...(incomplete && { incomplete: redact(incomplete) }) },
    comparisons,
    config,
  };
}

function rank({ difference: { defect, history } }: Comparison): number {
  return defect ? 0 : Number(history === 'deliberate') + 1;
}

function idOf(content: unknown): string {
  return hash('sha256', JSON.stringify(content)).slice(0, 8);
}
