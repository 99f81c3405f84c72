import {
  type Blame,
  type Difference,
  isMissingEtcdManifest,
  onlyThis,
} from '../../cluster/host/differences.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { isFixedBy } from '../../diagnosis/causes/causes.ts';
import { diffOf } from '../../diagnosis/differences/describe.ts';
import { causesIn } from '../../diagnosis/repairs/causes.ts';
import type { Change } from '../../run/plan.ts';
import type { ScriptedSummary } from '../../run/scripted/definition.ts';
import { asSentence, listOf } from '../../text.ts';

/** The parts of a plan that reverts single differences instead of restoring recorded files. */

export function blameOf({ name }: MasterObservation, observation: Observation): Blame | undefined {
  return causesIn(observation).find(
    (cause) => cause.node === name && cause.differences && isFixedBy('ConfigurationRollback', cause),
  )?.differences;
}

function byFile({ blamed }: Blame): [Difference, ...Difference[]][] {
  const sorted = blamed.toSorted(
    (one, other) => one.path.localeCompare(other.path, 'en') || (one.line ?? 0) - (other.line ?? 0),
  );
  return [...Map.groupBy(sorted, ({ path }) => path).values()] as [Difference, ...Difference[]][];
}

export function revertArguments(blame: Blame): string[] {
  return byFile(blame).flatMap((all) => [all[0].path, all[0].sha256, all.map(({ id }) => id).join()]);
}

export function revertChanges(blame: Blame): Change[] {
  return byFile(blame).map((all) => {
    const noun = all.length === 1 ? 'difference' : 'differences';
    return {
      what: all[0].path,
      from: all[0].sha256,
      to: `without the ${noun} ${listOf(all.map(({ id }) => id))}`,
      diff: all.flatMap((one) => [
        ...diffOf(one),
        ...(one.setting === undefined ? [`(${one.correction})`] : []),
      ]),
    };
  });
}

/** etcd is stopped this way before its data is replaced, and no file shows whether that happened. */
const olderDataWarning =
  'if someone replaced the data of the stopped etcd with an older copy, starting it can lose writes';

/** A restarted kubelet first admits pods by the old capacity in the Node. `restart.sh` then restarts it again. */
const capacityWarning =
  'while the Node still shows too little capacity, the kubelet may briefly stop a working control plane pod, including etcd';

function limitsCapacity({ setting = '' }: Difference): boolean {
  return /^(--)?(max-?pods|pods-?per-?core|(kube|system)-?reserved|reserved-?(system)?cpus)(\.|$)/i.test(
    setting,
  );
}

export function summaryOfReverts(
  blames: Blame[],
  nodes: string[],
  restarts: string,
): Omit<ScriptedSummary, 'problem'> {
  const blamed = blames.flatMap((blame) => byFile(blame).flat());
  const files = listOf([...new Set(blamed.map(({ path }) => path))]);
  const isWhole = blamed.some(({ reference }) => reference === 'machine config' || reference === 'revision');
  const notes = [
    ...blamed.flatMap(({ consequence }) => (consequence ? `you chose this although ${consequence}` : [])),
    ...blamed.flatMap(({ correction, setting }) => (setting && correction !== onlyThis ? correction! : [])),
    ...(blamed.some(isMissingEtcdManifest) ? [olderDataWarning] : []),
    ...(blamed.some(limitsCapacity) ? [capacityWarning] : []),
  ].map((note) => asSentence(note));
  return {
    plan: `Correct ${files} on ${listOf(nodes)}. If that does not help, put the current files back.`,
    impact: [restarts, ...new Set(notes), `Other ${isWhole ? 'files' : 'settings'} stay as they are.`].join(
      ' ',
    ),
  };
}
