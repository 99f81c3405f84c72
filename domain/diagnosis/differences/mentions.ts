import type { Difference } from '../../cluster/host/differences.ts';
import { components, type Program } from '../../cluster/host/programs.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { eventsIn, ownErrorsOf } from '../causes/own-errors.ts';
import type { Finding } from '../finding.ts';
import { suspectsOf } from './suspects.ts';

/** Finds the differences that a master's errors point to. */

export interface MasterErrors {
  /** What each program reports about itself, and what the kubelet reports about its pod. */
  own: (program: Program) => string;
  all: string;
}

export function errorsOn(
  master: MasterObservation,
  causes: Finding[],
  observation: Observation,
): MasterErrors {
  const programs: Program[] = ['runtime', 'kubelet', ...components];
  // A finding may quote an error that the program logged only once, when it started.
  const quoted = (program: Program) =>
    causes
      .filter((cause) => suspectsOf(cause, master).join() === program)
      .flatMap(({ errors = [] }) => errors);
  const own = new Map(
    programs.map((program) => [
      program,
      [...ownErrorsOf(master, program, observation), ...quoted(program)].map(({ fact }) => fact),
    ]),
  );
  const all = [
    ...[...own.values()].flat(),
    ...causes.flatMap(({ errors = [] }) => errors.map(({ fact }) => fact)),
    ...causes.flatMap(({ misconfiguration }) => valuesIn(misconfiguration)),
    ...eventsIn(observation, ({ object }) => object.endsWith(master.name)).map(({ fact }) => fact),
    ...Object.values(valueOf(master.host)?.units ?? {}).flatMap((unit) =>
      unit.subState === 'running' ? [] : (unit.lastExit ?? []),
    ),
    valueOf(master.node)?.readyMessage,
  ];
  return { own: (program) => textOf(own.get(program)!), all: textOf(all) };
}

/** When the kubelet cannot update a pod's status, it quotes that status, with all of the pod's images and volumes. */
function textOf(errors: (string | undefined)[]): string {
  return errors.filter((error) => !error?.includes('failed to patch status')).join('\n');
}

function valuesIn(misconfiguration: Finding['misconfiguration']): string[] {
  const { kind: _, ...fields } = misconfiguration ?? { kind: '' };
  return Object.entries(fields).flatMap(([name, value]) =>
    ['component', 'unit', 'file'].includes(name) ? [] : [value].flat().map(String),
  );
}

/** An error quotes the wrong value, or the program that reads the file names the setting. */
export function isMentioned(difference: Difference, errors: MasterErrors): boolean {
  const { symptoms = [], setting = '', readBy } = difference;
  if (symptoms.some((words) => errors.all.includes(words))) return true;
  if (wrongWords(difference).some((word) => contains(errors.all, word))) return true;
  const name = plain(setting.startsWith('-') ? setting : setting.split('.').at(-1)!);
  const words = readBy.flatMap((program) => errors.own(program).match(/[\w-]+/g) ?? []);
  return isDistinctive(name) && words.some((word) => plain(word) === name);
}

/** Errors spell a setting as a flag, a key or a field: `--cpu-cfs-quota`, `cpuCFSQuota`, `CPUCFSQuota`. */
function plain(name: string): string {
  return name.replaceAll(/[-_]/g, '').toLowerCase();
}

function wrongWords({ found, expected }: Difference): string[] {
  const right = new Set(expected.flatMap(wordsIn));
  // The keys of an added block are ignored, because they are ordinary words. A changed key is kept, because it is
  // probably misspelled.
  const lines = expected.length === 0 ? found.map((line) => line.replace(/^[\s-]*\w+:/, '')) : found;
  return lines.flatMap(wordsIn).filter((word) => !right.has(word) && isDistinctive(word));
}

/**
 * Splits a line into words. A URL is also listed without its scheme, because a connection error names only the address.
 */
function wordsIn(line: string): string[] {
  const words = line.split(/[\s=,"'[\]{}]+|:(?= |$)/).map((word) => word.replace(/^-+/, ''));
  return words.flatMap((word) => [word, word.replace(/^\w+:\/\//, '')]);
}

/** Words that occur in errors whatever the fault is. */
const commonWords =
  /^(true|false|null|none|name|path|port|host|type|kind|mode|value|image|enabled|error|failed|version|config|https?|redacted|default|lines|more|node|kubelet|etcd|kube-\w+(-manager)?|containerd?|containers|kubernetes|localhost|127\.0\.0\.1|0\.0\.0\.0|\d+m?s)$/i;

function isDistinctive(word: string): boolean {
  return word.length >= 4 && !commonWords.test(word);
}

function contains(text: string, word: string): boolean {
  const escaped = word.replaceAll(/\W/g, String.raw`\$&`);
  return new RegExp(String.raw`(?<![\w/]|\w[.-])${escaped}(?![\w-]|\.\w)`).test(text);
}
