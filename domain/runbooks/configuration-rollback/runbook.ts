import type { FileChange } from '../../cluster/host/changes.ts';
import type { Program } from '../../cluster/host/programs.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { programNames } from '../../diagnosis/programs.ts';
import { suspectFiles } from '../../diagnosis/repairs/rollback.ts';
import { defineRunbook } from '../../run/define-runbook.ts';
import type { Change } from '../../run/plan.ts';
import {
  checkChanges,
  commonPreflight,
  describeProblem,
  faultsFor,
  rerunUnits,
  restartedFor,
  verifyControlPlane,
} from '../../run/scripted/configuration.ts';
import { scriptStep } from '../../run/scripted/definition.ts';
import { listOf } from '../../text.ts';
import { blameOf, revertArguments, revertChanges, summaryOfReverts } from './differences.ts';

const faultsOn = faultsFor('ConfigurationRollback');

export const configurationRollback = defineRunbook({
  name: 'ConfigurationRollback',
  title: 'Restore the last known good configuration',
  platforms: ['kubeadm', 'openshift'],
  repairsOutage: true,
  select: (master, observation) => faultsOn(master, observation).length > 0,
  preflight: commonPreflight(faultsOn),
  summary({ nodes, observation }) {
    const masters = observation.masters.filter(({ name }) => nodes.includes(name));
    const programs = new Set<Program>([
      'kubelet',
      ...masters.flatMap((one) => restartedOn(one, observation)),
    ]);
    const problem = describeProblem(faultsOn, nodes, observation);
    const restarts = [
      `Restarts ${listOf([...programs].map((program) => programNames[program]))}.`,
      ...new Set(masters.flatMap(rerunUnits)),
    ].join(' ');
    const blames = masters.flatMap((master) => blameOf(master, observation) ?? []);
    if (blames.length > 0) return { problem, ...summaryOfReverts(blames, nodes, restarts) };
    return {
      problem,
      plan: `Restore the last known good version of the changed files on ${listOf(nodes)}. If that does not help, revert to the current files.`,
      impact: `${restarts} Every edit to these files is undone, including intended ones.`,
    };
  },
  steps: [
    scriptStep({
      id: 'restore',
      title: 'Restore the files and restart what reads them',
      script: 'restore-files.sh',
      when: (master, observation) => !blameOf(master, observation),
      args: (master, observation) => [
        restartedOn(master, observation).join(' '),
        ...filesOn(master, observation).flatMap(({ path, sha256, baseline }) => [
          path,
          sha256,
          baseline!.copy ?? 'none',
          baseline!.sha256,
        ]),
      ],
      changes: (master, observation) => filesOn(master, observation).map(changeOf),
      rollback: { script: 'restore-files.sh', description: 'restore the replaced files' },
    }),
    scriptStep({
      id: 'revert',
      title: 'Revert the differences and restart what reads them',
      script: 'revert-differences.sh',
      when: (master, observation) => blameOf(master, observation) !== undefined,
      args: (master, observation) => [
        restartedOn(master, observation).join(' '),
        ...revertArguments(blameOf(master, observation)!),
      ],
      changes: (master, observation) => revertChanges(blameOf(master, observation)!),
      rollback: { script: 'revert-differences.sh', description: 'restore the replaced files' },
    }),
    { ...verifyControlPlane(faultsOn), rollBackOnFailure: true },
    checkChanges,
  ],
});

function filesOn(master: MasterObservation, observation: Observation): FileChange[] {
  return [...new Set(faultsOn(master, observation).flatMap((fault) => suspectFiles(master, fault)))];
}

function restartedOn(master: MasterObservation, observation: Observation): Program[] {
  return [...new Set(faultsOn(master, observation).flatMap(restartedFor))];
}

function changeOf({ path, role, sha256, change, baseline, diff }: FileChange): Change {
  const lines = {
    added: ['(the file is removed)'],
    removed: ['(the file is created again)'],
    modified: diff && [...reversed(diff), ...(role === 'kubeconfig' ? ['(only the server is shown)'] : [])],
  }[change];
  return { what: path, from: sha256, to: baseline!.sha256, diff: lines ?? ['(the content is not shown)'] };
}

/**
 * Reverses a diff, because the diagnosis shows the edit and the plan undoes it. Removed lines still come before added
 * lines.
 */
function reversed(diff: string[]): string[] {
  const text = diff
    .map((line) => `${line.replace(/^[-+]/, (sign) => (sign === '-' ? '+' : '-'))}\n`)
    .join('');
  return text
    .replaceAll(/^((?:\+.*\n)+)((?:-.*\n)+)/gm, '$2$1')
    .split('\n')
    .slice(0, -1);
}
