import { posix } from 'node:path';
import { parse, stringify } from 'yaml';
import type { Difference } from '../../../../domain/cluster/host/differences.ts';
import { components, isComponent, type Program } from '../../../../domain/cluster/host/programs.ts';
import { redact } from '../../../common/redact.ts';
import { linesOf, numbered, requireValue, type Values } from '../../../connections/node/script-values.ts';
import { redactAgainst } from '../changes/redact-setting.ts';
import { type Comparison, firstLines, wholeFile } from './compare-file.ts';
import { editsBetween } from './edits.ts';

/**
 * Compares an OpenShift master with its own copies. A file is always restored as a whole, because the machine-config
 * daemon rejects any other content.
 */

/** A file that `read-managed-files.sh` reported. It is not redacted, and must not leave the activity. */
interface ReportedFile {
  origin: 'managed' | 'added' | 'revision' | 'pod';
  path: string;
  sha256: string;
  mode: string;
  changedMs: number;
  isSymbolicLink: boolean;
  /** The script's other values about the file. */
  detail: (name: string) => string | undefined;
}

/** `blocker`: the unit that keeps the kubelet from starting, if there is one. */
export function compareManagedFiles(values: Values, blocker: string | undefined): Comparison[] {
  return numbered(values, 'file').flatMap((key) => {
    const file = parseFile(values, key);
    if (file.origin === 'managed') return guardLink(file, driftedFile(file, blocker));
    if (file.origin === 'added')
      return guardLink(file, addedFile(file, blocker, Number(values['configTime']) * 1000));
    if (file.origin === 'pod') return secondManifest(file);
    return guardLink(file, editedManifest(file, values['hasEtcdData'] === 'yes'));
  });
}

function parseFile(values: Values, key: string): ReportedFile {
  const pattern =
    /^(managed|added|revision|pod) ([\da-f]{64}|missing) ([0-7]+) (\d{1,11}) (file|link) (\/.+)$/;
  const [, origin, sha256 = '', mode = '', seconds, type, path] =
    pattern.exec(requireValue(values, key)) ?? [];
  if (!path) throw new Error(`${key}: expected an origin, a hash, a mode, a time and a path`);
  return {
    origin: origin as ReportedFile['origin'],
    path,
    sha256,
    mode,
    changedMs: Number(seconds) * 1000,
    isSymbolicLink: type === 'link',
    detail: (name) => values[`${key}.${name}`],
  };
}

function guardLink({ isSymbolicLink }: ReportedFile, comparison: Comparison): Comparison {
  if (!isSymbolicLink) return comparison;
  const { correction: _, ...difference } = comparison.difference;
  const advice =
    'The file is a symbolic link, which is also how a unit is masked. Remove the link, and diagnose again.';
  return { difference: { ...difference, advice } };
}

/** The program that reads a file itself. */
export function readerOf(path: string): Program | undefined {
  if (/^\/etc\/(crio|containers|systemd\/system\/crio)\b|^\/var\/lib\/kubelet\/config\.json$/.test(path))
    return 'runtime';
  return /^\/etc\/(kubernetes|openshift|systemd\/system)\/kubelet\b/.test(path) ? 'kubelet' : undefined;
}

function driftedFile(file: ReportedFile, blocker: string | undefined): Comparison {
  const { path, detail } = file;
  const users = [path, ...linesOf(detail('namedBy') ?? '').map((one) => `/${one}`)];
  // The file belongs to the blocking unit, or an edit has made the kubelet depend on that unit.
  const blocking = [blocker ?? []]
    .flat()
    .filter((unit) => users.some((one) => one.includes(unit)) || nowNames(file, unit));
  const reader = users.map(readerOf).find(Boolean) ?? (blocking.length > 0 ? 'kubelet' : undefined);
  const lines = changedLines(file, readerOf(path) !== undefined);
  const difference = wholeFile(
    { ...file, readBy: reader ? [reader] : [] },
    {
      reference: 'machine config',
      ...(file.sha256 === detail('referenceHash') ? modeDrift(file) : contentDrift(file, lines)),
      ...(blocking.length > 0 && { symptoms: blocking }),
      correction: "the file is restored from the node's MachineConfig",
    },
  );
  const instruction = `managed ${detail('referenceHash')} ${blocking.join('')}`;
  return { difference: { ...difference, ...lines }, instruction };
}

type Drift = Pick<Difference, 'change' | 'defect' | 'doubt' | 'symptoms'>;

function modeDrift(file: ReportedFile): Drift {
  const defect = modeDefectOf(file);
  const doubt = `has the mode ${file.mode} where the node's MachineConfig has ${file.detail('mode')}`;
  return { change: 'tuned', symptoms: [], ...(defect ? { defect } : { doubt }) };
}

function contentDrift(file: ReportedFile, { found, expected }: Lines): Drift {
  const defect = lossOf(file) ?? modeDefectOf(file);
  const doubt = found.length + expected.length === 0 && { doubt: "differs from the node's MachineConfig" };
  return { change: 'changed', symptoms: [file.path], ...(defect ? { defect } : doubt) };
}

function modeDefectOf({ mode, detail }: ReportedFile): string | undefined {
  return /[1357]..$/.test(detail('mode') ?? '') && !/[1357]/.test(mode) ? 'is not executable' : undefined;
}

/** Uses the text, because the name of a unit is redacted in the changed lines. */
function nowNames({ detail }: ReportedFile, unit: string): boolean {
  return detail('text')?.includes(unit) === true && !detail('reference')?.includes(unit);
}

/** `configuredMs`: when the MachineConfig was applied. The node has since started with any file that is older. */
function addedFile(file: ReportedFile, blocker: string | undefined, configuredMs: number): Comparison {
  const reader = readerOf(file.path);
  const blocks = blocker !== undefined && nowNames(file, blocker);
  const difference = wholeFile(
    { ...file, readBy: reader ? [reader] : [] },
    {
      reference: 'defaults',
      change: 'added',
      doubt: "is not part of the node's MachineConfig",
      symptoms: [blocks ? blocker : file.path],
      ...(file.changedMs < configuredMs && { history: 'deliberate' }),
      ...(blocks && { consequence: `the node may be meant not to start without ${blocker}` }),
      correction: 'the file is moved away',
    },
  );
  return { difference: { ...difference, ...changedLines(file, false) }, instruction: 'remove' };
}

function editedManifest(file: ReportedFile, hasEtcdData: boolean): Comparison {
  const { path, detail } = file;
  const copy = detail('copy') ?? '';
  const revision = Number(/-(\d+)\/[^/]+$/.exec(copy)?.[1]);
  const readBy = [posix.basename(path, '-pod.yaml')].filter(isComponent);
  const [text, reference] = [detail('text'), detail('reference')].map(asYaml);
  const defect = lossOf(file) ?? (text === undefined && detail('text') !== undefined && 'cannot be parsed');
  const lines = linesBetween(defect ? undefined : text, reference, true);
  const consequence = manifestRisk(file);
  const isWithoutData = readBy.includes('etcd') && !hasEtcdData;
  const difference = wholeFile(
    { ...file, readBy },
    {
      reference: 'revision',
      revision,
      change: 'changed',
      ...(defect && { defect }),
      ...(lines.found.length + lines.expected.length === 0 && { doubt: `differs from revision ${revision}` }),
      ...(consequence && { consequence }),
      ...(isWithoutData
        ? { advice: 'etcd has no data on this master, so restoring its manifest would not help.' }
        : { correction: `the file is restored from ${redact(copy)}` }),
    },
  );
  return { difference: { ...difference, ...lines }, instruction: `copy ${copy} ${detail('referenceHash')}` };
}

/** OpenShift itself, and people who follow its procedures, sometimes replace or remove a manifest on purpose. */
function manifestRisk({ detail }: ReportedFile): string | undefined {
  const isNew = (pattern: RegExp) =>
    pattern.test(detail('text') ?? '') && !pattern.test(detail('reference') ?? '');
  const movedTo = detail('movedTo');
  if (movedTo)
    return `a restore or a member's replacement may be in progress, since a copy is in ${redact(movedTo)}`;
  if (isNew(/force-new-cluster|snapshot restore|etcd-restore/)) return 'the manifest is that of a restore';
  if (isNew(/fallback-for-revision/)) return 'the operator has fallen back to an earlier revision';
  return detail('ambiguous') && 'the revision that was installed last does not have the highest number';
}

function secondManifest(file: ReportedFile): Comparison | [] {
  const text = asYaml(file.detail('text')) ?? '';
  const component = components.find(
    (name) =>
      new RegExp(`^ {2}name: (openshift-)?${name}$`, 'm').test(text) &&
      text.includes(`\n  namespace: openshift-${name}\n`),
  );
  if (!component) return [];
  const defect = `defines the same pod as ${component}-pod.yaml`;
  const details = {
    reference: 'revision',
    change: 'added',
    defect,
    correction: 'the file is moved away',
  } as const;
  return { difference: wholeFile({ ...file, readBy: [component] }, details), instruction: 'remove' };
}

function lossOf({ sha256, detail }: ReportedFile): string | undefined {
  if (sha256 === 'missing') return 'is missing';
  return detail('text')?.trim() === '' && detail('reference')?.trim() !== '' ? 'is empty' : undefined;
}

/** A manifest is one line of JSON. Undefined if it cannot be parsed. */
function asYaml(text: string | undefined): string | undefined {
  try {
    const value: unknown = parse(text ?? '', { logLevel: 'error' });
    return typeof value === 'object' && value
      ? stringify(value, { lineWidth: 0, sortMapEntries: true })
      : undefined;
  } catch {
    return undefined;
  }
}

type Lines = Pick<Difference, 'found' | 'expected'>;

function changedLines(file: ReportedFile, isPublic: boolean): Lines {
  const reference = file.origin === 'added' ? '' : file.detail('reference');
  return linesBetween(lossOf(file) ? undefined : file.detail('text'), reference, isPublic);
}

/** `isPublic`: OpenShift's own templates generate the reference. Only its variables may then be secret. */
function linesBetween(text: string | undefined, reference: string | undefined, isPublic: boolean): Lines {
  const edits = text === undefined || reference === undefined ? [] : editsBetween(text, reference);
  const publicLines = isPublic
    ? linesOf(reference ?? '').filter((line) => !/\bvalue:|Environment=|pass|token|secret=/i.test(line))
    : [];
  const show = (lines: string[]) => firstLines(lines, (line) => redactAgainst(line, publicLines));
  return {
    found: show(edits.flatMap((edit) => edit.found)),
    expected: show(edits.flatMap((edit) => edit.expected)),
  };
}
