import type { FileChange, HostChanges, MachineFacts, PackageChange } from '../cluster/host/changes.ts';
import type { Program } from '../cluster/host/programs.ts';
import type { MasterObservation, Observation } from '../cluster/observation.ts';
import { valueOf } from '../cluster/reading.ts';
import { hasOwnFiles, platformOf } from '../platform/index.ts';
import { findings as definitions, type Finding } from './finding.ts';
import { etcdClusterFindings } from './findings/etcd/cluster.ts';
import { etcdMemberFindings } from './findings/etcd/member.ts';
import { etcdSpaceFindings } from './findings/etcd/space.ts';
import { faultsIn } from './repairs/faults.ts';

export interface WhatChanged {
  /** Related changes first, then the latest. */
  items: Change[];
  /** What each failing master was compared with. */
  masters: { node: string; record: HostChanges['record']; incomplete?: string }[];
  /** Set if a related file must not be edited on the node. */
  advice?: string;
}

/** `related`: a cause names it, or it belongs to the program that a cause blames. */
export type Change = { node: string; related: boolean } & Difference;

type Difference =
  | ({ kind: 'file' } & FileChange)
  | ({ kind: 'package' } & PackageChange)
  | { kind: 'machine'; name: string; from: string; to: string; at?: undefined };

export interface ChangeReport {
  /** Absent unless there is a fault, and something has failed on a master. */
  changes?: WhatChanged;
  /** Why the last attempt to record a master's configuration failed. */
  recordErrors?: { node: string; error: string }[];
}

export function whatChanged(observation: Observation, findings: readonly Finding[]): ChangeReport {
  const faults = findings.filter(({ severity }) => severity !== 'info');
  const recordErrors = observation.masters.flatMap(({ name: node, host }) => {
    const error = valueOf(host)?.recordError;
    return error === undefined ? [] : { node, error };
  });
  const inspected = observation.masters.flatMap((master) => {
    const changes = valueOf(master.host)?.changes;
    const own = faults.filter(({ node, severity }) =>
      node === undefined ? severity === 'critical' : node === master.name,
    );
    if (!changes || own.length === 0) return [];
    const files = changes.files.filter((file) => hasOwnFiles(observation) || isUnexpected(file, master));
    return { master, changes: { ...changes, files }, own };
  });
  const items = inspected
    .flatMap(({ master, changes, own }) =>
      differencesIn(changes).map((difference) => ({
        difference,
        node: master.name,
        rank: rankOf(difference, master, own),
      })),
    )
    .toSorted((one, other) => one.rank - other.rank || timeOf(other.difference) - timeOf(one.difference))
    .map(({ difference, node, rank }) => Object.assign({ node, related: rank < ranks.ofEffect }, difference));
  const masters = inspected.map(({ master, changes: { record, incomplete } }) =>
    incomplete ? { node: master.name, record, incomplete } : { node: master.name, record },
  );
  // A cause that blames a difference has its own advice.
  const isFileRelated = items.some(({ kind, related }) => kind === 'file' && related);
  const advice =
    isFileRelated &&
    !faults.some(({ differences }) => differences) &&
    platformOf(observation).advice.onChangedFiles;
  const report = { items, masters, ...(advice && { advice }) };
  return {
    ...(masters.length > 0 && { changes: report }),
    ...(recordErrors.length > 0 && { recordErrors }),
  };
}

/** Operators and boot-time units rewrite their files routinely, so a recent write alone means nothing. */
function isUnexpected({ path, baseline }: FileChange, { differences }: MasterObservation): boolean {
  const { items, incomplete } = valueOf(differences) ?? {};
  if (items?.some((one) => one.path === path)) return true;
  return (!items || incomplete !== undefined) && baseline?.origin === 'record';
}

/** A change without a time is known from the record, and comes first. */
function timeOf({ at }: Difference): number {
  return at === undefined ? Number.MAX_SAFE_INTEGER : Date.parse(at);
}

function differencesIn({ record, current, files, packages }: HostChanges): Difference[] {
  const now = describe(current);
  const machine = Object.entries(record.state === 'present' ? describe(record.facts) : {});
  return [
    ...machine.flatMap(([name, from]): Difference[] => {
      const to = now[name];
      return from === undefined || to === undefined || from === to
        ? []
        : [{ kind: 'machine', name, from, to }];
    }),
    ...files.map((file) => ({ kind: 'file' as const, ...file })),
    ...packages.map((one) => ({ kind: 'package' as const, ...one })),
  ];
}

/** Images are left out, because a changed image already appears in the diff of its manifest. */
function describe({
  versions: { kubelet, runtime, kubeadm },
  hostname,
  addresses,
  swap,
}: MachineFacts): Record<string, string | undefined> {
  return {
    kubelet,
    runtime,
    kubeadm,
    hostname,
    addresses: addresses && (addresses.join(', ') || 'none'),
    swap: swap && (swap.join(', ') || 'none'),
  };
}

const ranks = { named: 0, ofCause: 1, ofEffect: 2, other: 3 };

function rankOf(difference: Difference, master: MasterObservation, faults: Finding[]): number {
  // The file was rewritten, but is the same as on a healthy master.
  if (difference.kind === 'file' && difference.diff?.length === 0 && difference.baseline?.node)
    return ranks.other;
  const causes = faults.filter(({ cause }) => !cause);
  const said = JSON.stringify(
    causes.map(({ sentence, errors, misconfiguration }) => [sentence, errors, misconfiguration]),
  );
  const words = new Set(said.match(/[\w/~.:-]*[\w~]/g)?.flatMap((word) => word.split(':').concat(word)));
  if (namesOf(difference).some((name) => words.has(name))) return ranks.named;
  if (isTouchedCredential(difference) && !aboutCredentials.test(said)) return ranks.other;
  const concerns = (finding: Finding) =>
    programsOf(difference).some((program) => blames(finding, program, master));
  if (causes.some(concerns)) return ranks.ofCause;
  return faults.some(concerns) ? ranks.ofEffect : ranks.other;
}

const aboutCredentials =
  /x509|tls|certificate|credential|authenticat|unauthorized|\bkey\b|\bPEM\b|kubeconfig/i;

/** Only the time of the file is known, and every renewal changes that. */
function isTouchedCredential(difference: Difference): boolean {
  if (difference.kind !== 'file' || difference.baseline) return false;
  return difference.role === 'credential' || difference.role === 'kubeconfig';
}

function namesOf(difference: Difference): string[] {
  if (difference.kind === 'file') return [difference.path];
  if (difference.kind === 'package') return [];
  const [from, to] = [difference.from.split(', '), difference.to.split(', ')];
  return [...from, ...to].filter((value) => value !== 'none' && from.includes(value) !== to.includes(value));
}

function programsOf(difference: Difference): Program[] {
  if (difference.kind === 'file') return difference.readBy;
  if (/^(kubelet|swap|hostname)/.test(difference.name)) return ['kubelet'];
  return /^(runtime|containerd|cri-|docker|runc|crun)/.test(difference.name) ? ['runtime'] : [];
}

const etcdFindings = { ...etcdClusterFindings, ...etcdMemberFindings, ...etcdSpaceFindings };

function blames(finding: Finding, program: Program, master: MasterObservation): boolean {
  const { code, misconfiguration } = finding;
  if (faultsIn(finding, master).some((fault) => fault.program === program)) return true;
  const failing =
    finding.program ?? definitions[code]?.program ?? (code in etcdFindings ? 'etcd' : undefined);
  return !misconfiguration && failing === program;
}
