import { posix } from 'node:path';
import { parse as parseToml, TomlError } from 'smol-toml';
import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import { type Component, isComponent } from '../../../../domain/cluster/host/programs.ts';
import { messageOf } from '../../../../domain/text.ts';
import { parseStaticPod, type StaticPod } from '../../platform/static-pod.ts';
import { hostPathOf } from '../changes/manifest-settings.ts';
import { parsePolicy } from './audit-policy.ts';
import { applyEdits, type Edit, isTypo } from './edits.ts';
import { kubeletConfig, type Sources } from './references.ts';
import { isAuditPolicy, type TrackedFile } from './settings.ts';

/** Finds what is wrong with a file by itself, and the edits that are responsible. */

interface Defect {
  /** Completes a sentence that starts with the file's name. */
  text: string;
  /** The severity. It is highest for a file that cannot be parsed, which may hide any number of other defects. */
  weight: number;
}

const UNREADABLE = 1_000_000;
const NOT_UNDERSTOOD = 100;
/** Limits the trial reverts, because each one parses the file, which blocks the worker. */
const MAX_TRIALS = 100;

/**
 * Finds the edits that cause defects, by repeatedly reverting the edit that reduces the defects most, until none does.
 * Returns each of these edits with the defect that it causes.
 */
export function defectiveEdits(
  file: TrackedFile,
  current: string,
  edits: Edit[],
  sources: Sources,
): Map<Edit, string> {
  const found = new Map<Edit, string>();
  let trials = 0;
  const defectsWithout = (...more: Edit[]) => {
    trials++;
    return defectsIn(file, applyEdits(current, [...found.keys(), ...more]), sources);
  };
  for (let before = defectsWithout(); before.length > 0; before = defectsWithout()) {
    if (trials >= MAX_TRIALS) break;
    const remaining = edits.filter((edit) => !found.has(edit));
    const tried = remaining.map((edit) => ({ reverted: [edit], after: defectsWithout(edit) }));
    // Two swapped lines, or the end of a truncated file, are several edits that only help together.
    const together = [...remaining.slice(1).map((edit, index) => [remaining[index]!, edit]), remaining];
    const best =
      lightest(tried, before) ??
      lightest(
        together.map((reverted) => ({ reverted, after: defectsWithout(...reverted) })),
        before,
      );
    if (!best) break;
    const cured = before.find(({ text }) => !best.after.some((defect) => defect.text === text));
    for (const edit of best.reverted) found.set(edit, (cured ?? before[0]!).text);
  }
  return found;
}

function lightest<Trial extends { reverted: Edit[]; after: Defect[] }>(trials: Trial[], before: Defect[]) {
  const weightOf = (defects: Defect[]) => defects.reduce((sum, { weight }) => sum + weight, 0);
  return trials
    .filter(({ after }) => weightOf(after) < weightOf(before))
    .toSorted(
      (one, other) =>
        weightOf(one.after) - weightOf(other.after) || one.reverted.length - other.reverted.length,
    )[0];
}

export function defectsIn(file: TrackedFile, text: string, sources: Sources): Defect[] {
  const { path, role, readBy } = file;
  const component = role === 'manifest' ? readBy.find(isComponent) : undefined;
  if (role === 'unit') return unitDefects(path, text);
  if (isAuditPolicy(file, sources.settings)) return policyDefects(text);
  if (path.endsWith('.toml')) return tomlDefects(text);
  return component || /\.(ya?ml|json|conflist)$/.test(path)
    ? yamlDefects(path, text, component, sources)
    : [];
}

function yamlDefects(
  path: string,
  text: string,
  component: Component | undefined,
  sources: Sources,
): Defect[] {
  const [document] = parseAllDocuments(text, { version: '1.1', uniqueKeys: false });
  const line = document?.errors[0]?.linePos?.[0].line;
  if (!document || document.errors.length > 0)
    return [unreadable(text.trimStart().startsWith('{') ? 'JSON' : 'YAML', line, text)];
  if (component) return podDefects(component, text, document.toJS(), sources);
  if (path !== kubeletConfig) return [];
  return defectsOf([
    document.get('kind') !== 'KubeletConfiguration' && 'does not declare a KubeletConfiguration',
    !document.has('staticPodPath') && 'has no staticPodPath, so the kubelet runs no control plane',
  ]);
}

/**
 * A syntax error weighs less the later it is in the file, so that a revert that fixes the first of several errors
 * counts as an improvement.
 */
function unreadable(format: string, line: number | undefined, text: string): Defect {
  const linesAfter = text.split('\n').length - (line ?? 1);
  return { text: `is not valid ${format} (line ${line ?? 1})`, weight: UNREADABLE + linesAfter };
}

function policyDefects(text: string): Defect[] {
  const parsed = parsePolicy(text, 'lenient');
  return 'line' in parsed ? [unreadable('as an audit policy', parsed.line, text)] : [];
}

function tomlDefects(text: string): Defect[] {
  try {
    parseToml(text);
    return [];
  } catch (error) {
    return [unreadable('TOML', error instanceof TomlError ? error.line : undefined, text)];
  }
}

/** systemd only warns about these, and ignores the lines. */
function unitDefects(path: string, text: string): Defect[] {
  const sections = text.match(/^\s*\[.*/gm)?.map((line) => line.trim()) ?? [];
  const service = text.split(/^\s*(?=\[)/m).filter((section) => section.startsWith('[Service]'));
  const needsCommand = path.endsWith('.service') || /^ExecStart=/m.test(text);
  const commands = service.join('').match(/^\s*ExecStart=.*/gm) ?? [];
  return defectsOf([
    ...sections.map(
      (section) => !/^\[(Unit|Service|Install|X-.*)\]$/.test(section) && `has the unknown section ${section}`,
    ),
    needsCommand && !/=\s*\S/.test(commands.at(-1) ?? '') && 'has no ExecStart command under [Service]',
    path.endsWith('/10-kubeadm.conf') &&
      commands.length > 0 &&
      commands[0]?.trim() !== 'ExecStart=' &&
      "sets ExecStart without first clearing the unit's own",
  ]);
}

function defectsOf(texts: (string | false | undefined)[]): Defect[] {
  return texts.flatMap((text) => (text ? { text, weight: 1 } : []));
}

const named = z.array(z.looseObject({ name: z.unknown() })).nullish();
const podSchema = z.looseObject({
  metadata: z.looseObject({}).nullish(),
  spec: z.looseObject({ containers: z.array(z.looseObject({ volumeMounts: named })), volumes: named }),
});

function podDefects(component: Component, text: string, document: unknown, sources: Sources): Defect[] {
  let settings: StaticPod;
  try {
    settings = parseStaticPod(component, text);
  } catch (error) {
    return [{ text: mistypedCommand(component, text) ?? messageOf(error), weight: NOT_UNDERSTOOD }];
  }
  const pod = podSchema.safeParse(document).data;
  if (!pod) return [{ text: 'is not a valid pod', weight: NOT_UNDERSTOOD }];
  const { containers, volumes, hostNetwork } = pod.spec;
  const mounts = containers.flatMap(({ volumeMounts }) => volumeMounts ?? []);
  return defectsOf([
    (pod['apiVersion'] !== 'v1' || pod['kind'] !== 'Pod') && 'does not declare a v1 Pod',
    pod.metadata?.['name'] !== component && `does not define the pod ${component}`,
    hostNetwork !== true && "does not put the pod on the host's network",
    settings.image === '' && 'names no image',
    ...mounts.map(
      ({ name }) =>
        !volumes?.some((volume) => volume.name === name) && `mounts the unknown volume ${String(name)}`,
    ),
    ...fileFlagsOf(settings).map((flag) => fileDefect(settings, flag, sources)),
    component === 'etcd' && dataDefect(settings, sources),
  ]);
}

function mistypedCommand(component: Component, text: string): string | undefined {
  const [, command = component] = /^ +- command:\n +- (\S+)$/m.exec(text) ?? [];
  return command !== component && isTypo(command, component)
    ? `runs ${command} instead of ${component}`
    : undefined;
}

/** The flags that name a file which must exist. */
export function fileFlagsOf({ flags }: StaticPod): string[] {
  return [...flags]
    .filter(([flag, value]) => value.startsWith('/') && /(?<!log-)(file|config|key|certificate)$/.test(flag))
    .map(([flag]) => flag);
}

function fileDefect(settings: StaticPod, flag: string, { missing }: Sources): string | undefined {
  const path = settings.flags.get(flag)!;
  const onHost = hostPathOf(settings, flag)!;
  if (![...settings.mounts.keys()].some((mount) => `${path}/`.startsWith(posix.join(mount, '/'))))
    return `mounts no volume for ${path}, which --${flag} names`;
  return missing.has(onHost) ? `makes --${flag} name ${onHost}, which does not exist` : undefined;
}

function dataDefect(settings: StaticPod, { settings: { etcdData } }: Sources): string | undefined {
  const directory = hostPathOf(settings, 'data-dir') ?? '';
  return etcdData.length === 0 || etcdData.includes(directory)
    ? undefined
    : `gives etcd the directory ${directory}, but the cluster's data is in ${etcdData.join(' and ')}`;
}
