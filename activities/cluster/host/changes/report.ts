import { hash } from 'node:crypto';
import { canonicalHost } from '../../../../domain/cluster/etcd/addresses.ts';
import type { FileRole, MachineFacts } from '../../../../domain/cluster/host/changes.ts';
import { isComponent, type Program } from '../../../../domain/cluster/host/programs.ts';
import { redact } from '../../../common/redact.ts';
import { linesOf, numbered, requireValue, type Values } from '../../../connections/node/script-values.ts';

/** A file or a copy on the node. Its content is not redacted, and must not leave the activity. */
export interface NodeFile {
  path: string;
  /** The hash of the content, or `missing`, or `unknown`. */
  sha256: string;
  changedMs: number;
  isSymbolicLink: boolean;
  /** Absent if the file is secret. If the file is missing, this field, `publicParts` and `masked` are empty. */
  text?: string | undefined;
  /** For a secret file that changed: its certificates, its servers, and the line `valid key` if it is a valid key. */
  publicParts?: string | undefined;
  /** For an encryption configuration: its text, with a placeholder such as `key1` or `word1` in place of each value. */
  masked?: string | undefined;
}

/** A file that a program reads. Static pods other than the components have no `program`. */
export interface Entry {
  program: Program | undefined;
  role: FileRole;
  path: string;
  sha256: string;
  /** The name of its copy in the record. */
  state: string;
}

/**
 * The files and programs of a master, either as recorded in the last known good configuration or as they are now. See
 * `lib/changes/record-store.sh`.
 */
export interface Listing {
  entries: Entry[];
  /** When each recorded program started. */
  startedMs: Map<Program | undefined, number>;
  facts: MachineFacts;
}

const roles: Record<string, FileRole> = {
  manifest: 'manifest',
  unit: 'unit',
  environment: 'environment',
  configuration: 'configuration',
  kubeconfig: 'kubeconfig',
  encryption: 'encryption configuration',
};

export function parseListing(text: string): Listing {
  const wordsAfter = (start: string) =>
    new RegExp(`^${start}(| .*)$`, 'm')
      .exec(text)?.[1]
      ?.split(' ')
      .slice(1, 50)
      .map((word) => redact(word));
  const [hostname] = wordsAfter('machine hostname') ?? [];
  const addresses = wordsAfter('machine addresses')?.map(canonicalHost).toSorted();
  const swap = wordsAfter('machine swap');
  const versions = text.matchAll(/^version (kubelet|runtime|kubeadm) (?:.*? )??(v?\d+\.\d[\w.+~-]{0,60})/gm);
  return {
    entries: [...text.matchAll(/^file (\S+) (\S+) ((\w+)\S*) (\/.*)/gm)].map(
      ([, program = '', role = '', state = '', sha256 = '', path = '']) => ({
        program: programNamed(program),
        role: roles[role] ?? 'credential',
        path,
        sha256,
        state,
      }),
    ),
    startedMs: new Map(
      [...text.matchAll(/^started (\S+) (\d+)/gm)].map(([, name = '', time]) => [
        programNamed(name),
        Number(time) / 1000,
      ]),
    ),
    facts: {
      versions: Object.fromEntries([...versions].map(([, name, version]) => [name, version])),
      ...(hostname && { hostname }),
      ...(addresses && { addresses }),
      ...(swap && { swap }),
    },
  };
}

function programNamed(name: string): Program | undefined {
  return name === 'kubelet' || name === 'runtime' || isComponent(name) ? name : undefined;
}

/** The files that `lib/changes/host-changes.sh` reported, by path. */
export function parseFiles(values: Values): Map<string, NodeFile> {
  const masked = (values['changes.encryption'] ?? '').split(/^==> /m);
  const files = numbered(values, 'changes.file').map((key): NodeFile => {
    const [, sha256, time, type, path] =
      /^([\da-f]{64}|missing|unknown)\S* (\d{1,17}) (file|link) (\/.*)$/.exec(requireValue(values, key)) ??
      [];
    if (!sha256 || !path) throw new Error(`${key}: expected a hash, a time and a path`);
    const file = {
      path,
      sha256,
      changedMs: Math.floor(Number(time) / 1000),
      isSymbolicLink: type === 'link',
    };
    if (sha256 === 'missing' || sha256 === hash('sha256', ''))
      return Object.assign(file, { text: '', publicParts: '', masked: '' });
    const text = values[`${key}.text`];
    return Object.assign(file, {
      // The hashes differ if the file is binary, or was written while it was read.
      text: text !== undefined && hash('sha256', text) === sha256 ? text : undefined,
      publicParts: values[`${key}.public`],
      masked: masked.find((one) => one.startsWith(`${path}\n`))?.slice(path.length),
    });
  });
  return new Map(files.map((file) => [file.path, file]));
}

/** The path of kubeadm's newest backup of each file. */
export function parseBackups(values: Values): Map<string, string> {
  const pairs = numbered(values, 'changes.backup').map((key) => linesOf(requireValue(values, key)));
  return new Map(pairs.map(([original = '', copy = '']) => [original, copy]));
}
