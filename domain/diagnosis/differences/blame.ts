import { addressChangesOf } from '../../cluster/host/address-change.ts';
import type { Blame, Difference } from '../../cluster/host/differences.ts';
import { type Component, components, isComponent, type Program } from '../../cluster/host/programs.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import type { Finding } from '../finding.ts';
import {
  failedContainerOf,
  hasOwnCrash,
  mainContainerOf,
  respondsLocally,
  secondsSince,
} from '../programs.ts';
import { awaitsOtherMembers, wasInterrupted } from './interruption.ts';
import { errorsOn, isMentioned } from './mentions.ts';
import { awaitsEtcdRunbook } from './stopped-member.ts';
import { isExplained, suspectsOf } from './suspects.ts';

/** For this long after the kubelet starts, a component that is down without a crash may still be starting. */
const STARTUP_SECONDS = 30;
const DAY_SECONDS = 86_400;

export function blameOn(
  master: MasterObservation,
  causes: Finding[],
  observation: Observation,
): Blame | undefined {
  const all = valueOf(master.differences)?.items ?? [];
  const own = causes.filter((cause) => suspectsOf(cause, master).length > 0);
  const failing = own.flatMap((cause) => suspectsOf(cause, master));
  const result = (blamed: Difference[], isCertain: boolean) =>
    blamed.length === 0 ? undefined : { blamed, others: othersThan(blamed, all), isCertain };
  const chosen = all.filter(({ choice }) => choice === 'revert');
  if (own.length === 0 || chosen.length > 0) return result(chosen, false);

  const named = namedByNode(master, own, all);
  if (named) return result(named, true);
  const stopped = all.find((one) => awaitsEtcdRunbook(one, master, causes, observation));
  const candidates = all.filter(
    (one) =>
      one.choice !== 'keep' &&
      one.readBy.some((program) => mayAffect(program, failing)) &&
      !namesFormerAddress(one, all, master) &&
      one !== stopped,
  );
  const errors = errorsOn(master, own, observation);
  const mentioned = candidates.filter((one) => isMentioned(one, errors));
  const proven = candidates.filter(
    (one) => one.defect !== undefined || (mentioned.includes(one) && one.history !== 'deliberate'),
  );
  if (proven.length > 0) return result(nearest(proven, failing), true);
  const unusable = unusableByCpr(all, own);
  if (unusable.length > 0) return result(unusable, true);
  const lacksMembers = stopped !== undefined || awaitsOtherMembers(master, observation);
  const needsNoGuess = (cause: Finding) =>
    isExplained(cause) || (cause.code === 'EtcdQuorumLost' && lacksMembers);
  if (own.every(needsNoGuess) || mayBeStarting(master, own)) return undefined;
  const isCleared = (one: Difference) => one.history === 'deliberate' && wasInterrupted(one, observation);
  const likely = mostLikely(
    candidates.filter((one) => isPlausible(one, failing, master) && !isCleared(one)),
    master,
  );
  return result(
    likely.length > 0 ? withAmbiguity(likely) : mentioned.filter((one) => isReadBy(one, failing)),
    false,
  );
}

/**
 * The differences that the node itself objects to. While a unit blocks the kubelet, only that unit's files can help.
 * The machine-config daemon rejects every difference, but reports only the first. Undefined if neither applies.
 */
function namedByNode(
  master: MasterObservation,
  causes: Finding[],
  all: Difference[],
): Difference[] | undefined {
  const candidates = all.filter(({ choice }) => choice !== 'keep');
  const blocker = valueOf(master.kubelet)?.blocker;
  if (blocker) return candidates.filter(({ symptoms }) => symptoms?.includes(blocker.name));
  if (causes.some(({ code }) => code !== 'ConfigurationStuck')) return undefined;
  return candidates.filter(({ reference }) => reference === 'machine config');
}

/**
 * Whether the difference results from a move of the machine, although the errors quote its value. Either a setting such
 * as `--node-ip` still agrees with etcd on the former address, or reverting the setting would bring that address back.
 */
function namesFormerAddress(difference: Difference, all: Difference[], master: MasterObservation): boolean {
  const outsideEtcd = all.filter(({ readBy }) => !readBy.includes('etcd')).flatMap(({ found }) => found);
  return addressChangesOf(master).some(
    ({ from }) =>
      hasAddress(difference.expected, from) ||
      // An address that only etcd's own manifest has may be a typing error.
      (hasAddress(difference.found, from) && hasAddress(outsideEtcd, from)),
  );
}

function hasAddress(lines: string[], address: string): boolean {
  const text = lines.join('\n');
  return [...text.split(/[^\d.]+/), ...text.split(/[^\da-f:]+/i)].includes(address);
}

/** No program reads the administrator's kubeconfig, so it is only to blame if cpr could not use it. */
function unusableByCpr(all: Difference[], causes: Finding[]): Difference[] {
  const isNamed = (path: string) => causes.some(({ sentence }) => sentence.includes(path));
  return all.filter(({ readBy, path, choice }) => readBy.length === 0 && choice !== 'keep' && isNamed(path));
}

/** No program depends on the controller manager or the scheduler, and etcd does not depend on the API server. */
function mayAffect(program: Program, failing: Program[]): boolean {
  if (program === 'kube-apiserver') return failing.some((one) => one !== 'etcd');
  return failing.includes(program) || (program !== 'kube-controller-manager' && program !== 'kube-scheduler');
}

function isReadBy({ readBy }: Difference, programs: Program[]): boolean {
  return readBy.some((program) => programs.includes(program));
}

/**
 * Narrows the confirmed differences to those in the files of the failing programs, if there are any. A defect in the
 * kubelet's files is kept too, because every repair restarts the kubelet.
 */
function nearest(proven: Difference[], failing: Program[]): Difference[] {
  const hasDefect = (path: string) => proven.some((one) => one.path === path && one.defect !== undefined);
  // An error about a defect also quotes the harmless lines around it.
  const needed = proven.filter(({ path, defect }) => defect !== undefined || !hasDefect(path));
  if (!needed.some((one) => isReadBy(one, failing))) return needed;
  const own = needed.filter((one) =>
    isReadBy(one, one.defect === undefined ? failing : [...failing, 'kubelet']),
  );
  // One mistake, such as a wrong server, may have been made in several files.
  return needed.filter((one) =>
    own.some((other) => one === other || (one.doubt && one.doubt === other.doubt)),
  );
}

function mayBeStarting(master: MasterObservation, causes: Finding[]): boolean {
  // A starting API server does not reject writes.
  if (causes.some(({ code }) => code === 'WritesRefused')) return false;
  const kubelet = valueOf(master.host)?.units.kubelet;
  if (components.some((component) => hasOwnCrash(failedContainerOf(master, component)))) return false;
  return kubelet?.recentFailures === 0 && secondsSince(kubelet.startedAt, master) < STARTUP_SECONDS;
}

/**
 * If any static pod works, the configuration of the kubelet or the runtime is an unlikely reason for another pod's
 * failure, unless that pod was never started.
 */
function isPlausible(difference: Difference, failing: Program[], master: MasterObservation): boolean {
  if (isReadBy(difference, failing) || difference.readBy.some(isComponent)) return true;
  const runsPods = components.some((component) => respondsLocally(master, component));
  return !runsPods || failing.some((program) => isComponent(program) && wasNotStarted(master, program));
}

function wasNotStarted(master: MasterObservation, component: Component): boolean {
  const main = mainContainerOf(master, component);
  return !main?.running && !hasOwnCrash(main);
}

/** In the file that was written last, the differences that look most like a mistake. */
function mostLikely(candidates: Difference[], master: MasterObservation): Difference[] {
  const suspicious = candidates.filter((one) => suspicionOf(one, master) > 0);
  // A missing file sorts last: it has no modification time, and may never have existed.
  const [latest] = suspicious.toSorted((one, other) => (other.at ?? '').localeCompare(one.at ?? '', 'en'));
  const inFile = suspicious.filter(({ path }) => path === latest?.path);
  const highest = Math.max(...inFile.map((one) => suspicionOf(one, master)));
  return inFile.filter((one) => suspicionOf(one, master) === highest);
}

/**
 * Requires the user's choice if several differences from the defaults are equally likely. Most such settings are
 * needed, so reverting all of them would cause new faults.
 */
function withAmbiguity(likely: Difference[]): Difference[] {
  if (likely.filter(({ reference }) => reference === 'defaults').length < 2) return likely;
  const consequence = 'most of these settings are probably deliberate';
  return likely.map((one) => Object.assign({ consequence }, one));
}

/**
 * Scores how likely a difference is to be a mistake, from 0 to 4. Administrators often add and tune settings on
 * purpose, but rarely change or remove what the installer wrote.
 */
function suspicionOf(
  { change, history, reference, at, sha256 }: Difference,
  master: MasterObservation,
): number {
  const isAltered = change === 'changed' || change === 'removed';
  const isRecent = secondsSince(at, master) < DAY_SECONDS;
  if (sha256 === 'unknown') return 0;
  // A recent edit stays a suspect even if the pod ran with it, because a pod can be ready without doing its job.
  if (history === 'deliberate') return isAltered && isRecent && reference === 'installer' ? 1 : 0;
  if (reference === 'defaults') return isRecent || sha256 === 'missing' ? 2 : 0;
  if (isAltered) return 4;
  return history === 'new' ? 3 : 2;
}

/**
 * The differences that are shown but not blamed. Differences from the defaults are omitted, because every cluster has
 * them, and so are credentials that no program reads.
 */
function othersThan(blamed: Difference[], all: Difference[]): Difference[] {
  return all.filter(
    (one) => !blamed.some(({ id }) => id === one.id) && one.reference !== 'defaults' && one.readBy.length > 0,
  );
}

/** Whether cpr can revert every blamed difference, and the user has chosen to revert those that have a consequence. */
export function isRevertible({ blamed }: Blame): boolean {
  return blamed.every(
    ({ correction, consequence, choice }) =>
      correction !== undefined && (!consequence || choice === 'revert'),
  );
}
