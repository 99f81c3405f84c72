import { configurationOf } from '../../diagnosis/configuration/units.ts';
import { defineRunbook } from '../../run/define-runbook.ts';
import { checkUnitsCanStart } from '../../run/preflight/masters.ts';
import { commonRefusals } from '../../run/refusals.ts';
import {
  checkChanges,
  commonPreflight,
  describeProblem,
  masterWorks,
  verifyControlPlane,
} from '../../run/scripted/configuration.ts';
import { type Condition, scriptStep, verifyStep } from '../../run/scripted/definition.ts';
import { listOf, sentenceCase } from '../../text.ts';
import { faultsOn } from './corrections/correction.ts';
import { corrections, correctionsOn } from './corrections/index.ts';
import { freeSpace, isFreeingSpace, summaryOfDeletion } from './free-space.ts';
import { isWiping, mayWipe, summaryOfWipe, wipeSteps } from './wipe-storage.ts';

const filesAreEditable: Condition = {
  description: 'the files can be changed',
  advice: 'Make the change manually. `cpr diagnose -o wide` shows the commands.',
  check(master, observation) {
    const hashes = configurationOf(master)?.files ?? {};
    const paths = correctionsOn(master, observation).flatMap(({ files }) => files);
    const path = paths.find((one) => (hashes[one] ?? 'link') === 'link');
    return path === undefined || `${path} ${hashes[path] ? 'is a symbolic link' : 'could not be read'}`;
  },
};

const unitsCanStart: Condition = {
  description: 'no other unit keeps the kubelet or the runtime from starting',
  advice: commonRefusals.UnitBlocked.nextStep,
  // A full disk may be why that unit has failed.
  check: (target) => isFreeingSpace(target) || (checkUnitsCanStart({ target })?.because ?? true),
};

export const configurationRepair = defineRunbook({
  name: 'ConfigurationRepair',
  title: 'Correct a setting that keeps a master from starting',
  platforms: ['kubeadm', 'openshift'],
  repairsOutage: true,
  select: (master, observation) =>
    observation.masters.some(isFreeingSpace)
      ? isFreeingSpace(master)
      : faultsOn(master, observation).length > 0,
  preflight: [filesAreEditable, unitsCanStart, mayWipe, ...commonPreflight(faultsOn)],
  summary({ nodes, observation }) {
    const masters = observation.masters.filter(({ name }) => nodes.includes(name));
    if (masters.some(isFreeingSpace)) return summaryOfDeletion(masters);
    const problem = describeProblem(faultsOn, nodes, observation);
    const wiped = masters.find((master) => isWiping(master, observation));
    if (wiped) return { problem, ...summaryOfWipe(wiped.name) };
    const planned = masters.flatMap((master) => correctionsOn(master, observation));
    const distinct = (part: 'action' | 'impact') => [...new Set(planned.map((one) => one[part]))];
    return {
      problem,
      plan: sentenceCase(`on ${listOf(nodes)}, ${distinct('action').join('; ')}.`),
      impact: distinct('impact').join(' '),
    };
  },
  steps: [
    freeSpace,
    ...wipeSteps,
    ...corrections.map(({ plan, undo, ...step }) =>
      scriptStep({
        ...step,
        when: (master, observation) => plan(master, observation) !== undefined,
        args: (master, observation) => plan(master, observation)!.args,
        changes: (master, observation) => plan(master, observation)!.changes,
        rollback: { script: step.script, description: undo },
      }),
    ),
    { ...verifyControlPlane(faultsOn), when: (master, observation) => !isWiping(master, observation) },
    // Pulling the images takes much longer than a restart, and a pod that is still missing is no other fault.
    verifyStep({
      id: 'pulled',
      title: 'Wait for the pods to start',
      timeoutSeconds: 1200,
      until: masterWorks,
      when: isWiping,
    }),
    {
      ...checkChanges,
      when: (master, observation) => !isFreeingSpace(master) && !isWiping(master, observation),
    },
  ],
});
