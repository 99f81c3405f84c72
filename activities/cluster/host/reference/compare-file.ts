import { hash } from 'node:crypto';
import {
  type Difference,
  onlyThis,
  referenceNames,
  unnamedSetting,
} from '../../../../domain/cluster/host/differences.ts';
import { components } from '../../../../domain/cluster/host/programs.ts';
import { redact } from '../../../common/redact.ts';
import { redactAgainst, redactSetting } from '../changes/redact-setting.ts';
import { riskOf } from './consequences.ts';
import { defectiveEdits, defectsIn } from './defects.ts';
import { applyEdits, type Edit, editsBetween, indentOf, keyOf } from './edits.ts';
import { inCommonFormat, withoutRestyling } from './formatting.ts';
import {
  containerdConfig,
  type FileReference,
  kubeletConfig,
  referenceFor,
  type Sources,
} from './references.ts';
import { manifestOf, type TrackedFile } from './settings.ts';
import { historyOf } from './working-pod.ts';

/** A difference, and how to revert it. Only `difference` may leave the activity. */
export interface Comparison {
  difference: Omit<Difference, 'id'>;
  /** The edit applies to `base`, which is the file's text unless that was reformatted. */
  edit?: Edit & { base: string };
  /** A line of input for `revert-differences.sh`. It is used if there is no `edit`. */
  instruction?: string;
}

type Details = Omit<Difference, 'id' | 'path' | 'sha256' | 'readBy' | 'found' | 'expected'>;

/** Limits the lines shown for a difference, because the observation is stored in Temporal. */
const MAX_LINES = 12;

export const fromBackup = 'Restore the file from another master or from a backup.';

export function wholeFile(
  { path, sha256, readBy, changedMs }: Pick<TrackedFile, 'path' | 'sha256' | 'readBy' | 'changedMs'>,
  details: Details,
): Comparison['difference'] {
  const at = changedMs > 0 && sha256 !== 'missing' && new Date(changedMs).toISOString();
  return { path, sha256, readBy, ...(at && { at }), found: [], expected: [], ...details };
}

export function writing(text: string): string {
  return `write ${Buffer.from(text).toString('base64')}`;
}

export function compareFile(file: TrackedFile, sources: Sources): Comparison[] {
  const { role, readBy, text } = file;
  const main = role === 'manifest' ? manifestOf(sources.settings, readBy[0]!) : file;
  if (main && main !== file) return [secondManifest(file, main)];
  if (text === undefined || role === 'credential' || role === 'kubeconfig') return [];
  if (text.trim() === '' || isAnotherFile(file))
    return lostFile(file, referenceFor({ ...file, text: '' }, sources), sources);
  const reference = referenceFor(file, sources);
  if (reference) return compareLines(file, text, reference, sources);
  const advice = 'cpr has nothing to compare the file with. Correct it, or restore it from a backup.';
  return defectsIn(file, text, sources).map(({ text: defect }) => ({
    difference: wholeFile(file, { reference: 'defaults', change: 'changed', defect, advice }),
  }));
}

/**
 * Whether the file was overwritten with a different kind of file. It must then be replaced as a whole, because
 * reverting single lines would leave a mixture of the two.
 */
function isAnotherFile({ path, role, readBy, text = '' }: TrackedFile): boolean {
  const [, kind] = /^kind: (Pod|Config|Policy|(?:Cluster|Init|Join|Kubelet)Configuration)$/m.exec(text) ?? [];
  if (kind === undefined) return false;
  if (path === kubeletConfig) return !text.includes('KubeletConfiguration');
  const runs = (component: string) => new RegExp(`^ +- ${component}$`, 'm').test(text);
  const isOtherPod = components.some((component) => runs(component) && text.includes(`name: ${component}\n`));
  return role === 'manifest' && !readBy.some(runs) && (kind !== 'Pod' || isOtherPod);
}

function secondManifest(file: TrackedFile, main: TrackedFile): Comparison {
  const defect = `defines the same pod as ${main.path}`;
  return {
    difference: wholeFile(file, {
      reference: 'installer',
      change: 'added',
      defect,
      correction: 'the file is moved away',
    }),
    instruction: 'remove',
  };
}

function lostFile(file: TrackedFile, reference: FileReference | undefined, sources: Sources): Comparison[] {
  const { path, role } = file;
  if (reference?.text.trim() === '') return [];
  const details = lossOf(file);
  const copy = role === 'manifest' ? undefined : copyOf(path, sources);
  if (copy && reference?.origin !== 'record') {
    const correction = `the file is restored from ${copy.path}`;
    const difference = wholeFile(file, { ...details, reference: 'copy', correction });
    return [{ difference, instruction: `copy ${copy.path} ${copy.sha256}` }];
  }
  if (!reference)
    return [{ difference: wholeFile(file, { ...details, reference: 'defaults', advice: fromBackup }) }];
  const { origin, text, pod } = reference;
  const edit = { start: 0, end: 0, text, found: [], expected: [] };
  const source = pod ? `${referenceNames[origin]} and the last working pod` : referenceNames[origin];
  const difference = wholeFile(file, {
    ...details,
    reference: origin,
    correction: `the file is written again from ${source}`,
    ...(origin === 'defaults' && {
      consequence: "the cluster's own settings are unknown, and would be lost",
    }),
    ...riskOf({ file, edit, origin, setting: '', current: '', reverted: text }, sources),
  });
  return [{ difference, instruction: writing(text) }];
}

const wrongRuntimeSettings = [
  'unable to start container process',
  'failed to get sandbox image',
  'cgroupsPath',
];

export const networkDirectory = '/etc/cni/net.d';
export const noNetwork = ['cni plugin not initialized', 'no CNI configuration file'];

function lossOf(file: TrackedFile): Pick<Details, 'change' | 'defect' | 'symptoms'> {
  const { path, role, sha256 } = file;
  if (isAnotherFile(file)) return { change: 'changed', defect: 'has the content of another file' };
  // These programs start without the file, and then use their defaults.
  if (role === 'environment') return { change: 'removed' };
  if (path === containerdConfig) return { change: 'removed', symptoms: wrongRuntimeSettings };
  if (path.startsWith(networkDirectory)) return { change: 'removed', symptoms: noNetwork };
  return { change: 'removed', defect: sha256 === 'missing' ? 'is missing' : 'is empty' };
}

/** The newest copy that `read-settings.sh` found of a file. */
function copyOf(path: string, { settings }: Sources): TrackedFile | undefined {
  return settings.files
    .filter((one) => settings.copies.includes(`${path} ${one.path}`) && !/\s/.test(one.path))
    .toSorted((one, other) => other.changedMs - one.changedMs)[0];
}

/**
 * These flags are not differences: they depend on the order in which the masters joined, and etcd ignores them once it
 * has data.
 */
const joinFlag = /^\s*- --initial-cluster(=[\w.-]+=https?:|-state=existing$)/;

function compareLines(
  file: TrackedFile,
  text: string,
  reference: FileReference,
  sources: Sources,
): Comparison[] {
  const [base, wanted] = inCommonFormat(text, reference.text);
  const changes = editsBetween(base, wanted).filter(({ found: [line = ''] }) => !joinFlag.test(line));
  const edits = /\.ya?ml$/.test(file.path) ? withoutRestyling(changes, base) : changes;
  const other = sources.onOtherMaster(file);
  const shared = new Set((other === undefined ? [] : editsBetween(other, wanted)).map(identityOf));
  const historyOfEdit = (edit: Edit) =>
    shared.has(identityOf(edit))
      ? 'deliberate'
      : reference.pod && historyOf(edit, settingOf(edit, base), reference.pod);
  const isOld = reference.origin === 'defaults' && file.changedMs < sources.settings.installedMs;
  const suspects = edits.filter((edit) => historyOfEdit(edit) !== 'deliberate');
  const defects = defectiveEdits(file, base, suspects, sources);
  return edits.map((edit) => {
    const setting = settingOf(edit, base);
    const [history, defect] = [isOld ? 'deliberate' : historyOfEdit(edit), defects.get(edit)];
    const isFromPod =
      reference.generated && edit.expected.some((line) => !reference.generated?.includes(line));
    const symptoms = symptomsOf(edit, base);
    const isNew = history === 'new' || neverWorked(reference, defect);
    const difference = wholeFile(file, {
      reference: isFromPod ? 'last working pod' : reference.origin,
      change: changeOf(edit, setting),
      setting: redact(setting, 120),
      line: base.slice(0, edit.start).split('\n').length,
      ...(defect && { defect: redact(defect) }),
      ...(history && { history }),
      ...(symptoms.length > 0 && { symptoms }),
      correction: base === text ? onlyThis : "the file is also rewritten in kubeadm's format",
      ...riskOf(
        {
          file,
          edit,
          origin: reference.origin,
          setting,
          isNew,
          current: base,
          reverted: applyEdits(base, [edit]),
        },
        sources,
      ),
    });
    return {
      difference: Object.assign(difference, shownLines(edit, reference, sources)),
      edit: { ...edit, base },
    };
  });
}

/** A record may be older than an edit that works. An edit that makes the file defective cannot have worked. */
function neverWorked({ origin }: FileReference, defect: string | undefined): boolean {
  return origin === 'record' && defect !== undefined;
}

function identityOf({ found, expected }: Edit): string {
  return hash('sha256', JSON.stringify([found, expected]));
}

/**
 * Redacts the lines of an edit for display. A line that kubeadm or a package writes by default is not secret, and
 * neither is a misspelling of such a line.
 */
function shownLines(
  { found, expected }: Edit,
  { origin, text, generated = text }: FileReference,
  sources: Sources,
) {
  const { clusterConfiguration = '', patches } = sources.settings;
  const isOwnValue = (line: string) => clusterConfiguration.includes(line.replace(/^[^=:]*[=:]\s*/, ''));
  const isPublic = (line: string) =>
    origin === 'package' ||
    // An audit policy names only users and resources.
    origin === 'nearest valid file' ||
    (origin === 'installer' &&
      !patches &&
      generated.includes(line) &&
      !isOwnValue(line) &&
      !/\bvalue:/.test(line));
  const publicLines = expected.filter(isPublic);
  const show = (lines: string[]) => firstLines(lines, (line) => redactAgainst(line, publicLines));
  return { found: show(found), expected: show(expected) };
}

export function firstLines(lines: string[], redactLine: (line: string) => string): string[] {
  const more = lines.length > MAX_LINES ? [`… and ${lines.length - MAX_LINES} more lines`] : [];
  return [...lines.slice(0, MAX_LINES).map((line) => redactLine(line)), ...more];
}

const amount = /[=:]\s*["']?\d[\d.]*[a-zA-Z%]{0,2}(\d+[ms])*["']?$/;

function changeOf({ found, expected }: Edit, setting: string): Difference['change'] {
  if (found.length === 0) return 'removed';
  if (expected.length === 0) return 'added';
  const [one = '', other = ''] = [found[0], expected[0]];
  const isTuned = amount.test(one) && one.replace(amount, '') === other.replace(amount, '');
  return isTuned && !/port$|address$|host$/i.test(setting) ? 'tuned' : 'changed';
}

/** Names the setting that an edit changes: a flag, a variable, or a YAML key together with its parent keys. */
function settingOf({ start, found, expected }: Edit, text: string): string {
  const line = expected[0] ?? found[0]!;
  const key = /Environment="?(\w+)=/.exec(line)?.[1] ?? keyOf(line);
  if (!/^[\w./-]{1,80}$/.test(key)) return unnamedSetting;
  if (key.startsWith('-') || !line.includes(`${key}:`)) return key;
  const path = [key];
  let indent = indentOf(line.replace('- ', '  '));
  for (const above of text.slice(0, start).split('\n').toReversed()) {
    const own = indentOf(above.replace('- ', '  '));
    if (own >= indent || !/^\s*(- )?[\w./-]+:\s*$/.test(above)) continue;
    path.unshift(keyOf(above));
    indent = own;
  }
  return path.join('.');
}

/** Limits the number of symptoms, because the observation is stored in Temporal. */
const MAX_SYMPTOMS = 10;

/** The words by which an error can point to an edit without quoting it. `text`: the edited file. */
function symptomsOf({ found, expected }: Edit, text: string): string[] {
  const [own, wanted] = [found.join('\n'), expected.join('\n')];
  const addsProxy = /\bhttps?_proxy\b/i.test(own) && wanted === '';
  const changesEncryption = wanted.includes('--encryption-provider-config');
  return [
    ...(addsProxy ? ['proxyconnect'] : []),
    ...(changesEncryption ? ['tried to read encrypted data'] : []),
    ...tablesNamedBy(own, text).flatMap(pathsIn),
  ].slice(0, MAX_SYMPTOMS);
}

/** A TOML setting can select tables by name, as `default_runtime_name` does. */
function tablesNamedBy(setting: string, text: string): string[] {
  const [, name] = /^\s*\w+\s*=\s*["']([\w-]+)["']$/.exec(setting) ?? [];
  if (name === undefined) return [];
  const header = new RegExp(`^\\s*\\[.*\\.["']?${name}["']?[.\\]]`);
  return text.split(/^(?=[ \t]*\[)/m).filter((table) => header.test(table));
}

function pathsIn(table: string): string[] {
  return table.split('\n').flatMap((line) => redactSetting(line).match(/(?<=["'])(\/[\w.-]+){2,}/g) ?? []);
}
