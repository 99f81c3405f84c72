import { components } from '../../cluster/host/programs.ts';
import type { MasterObservation } from '../../cluster/observation.ts';
import { bytesIn, filesToDelete } from '../../diagnosis/disks.ts';
import { respondsLocally } from '../../diagnosis/programs.ts';
import { rerunUnits } from '../../run/scripted/configuration.ts';
import { type ScriptedSummary, scriptStep } from '../../run/scripted/definition.ts';
import { listOf, sizeOf } from '../../text.ts';

/** A full disk is repaired before anything else on its master, because every other correction needs space. */

export function isFreeingSpace(master: MasterObservation): boolean {
  return filesToDelete(master).length > 0;
}

/** A pod that has failed waits for up to five minutes before the kubelet starts it again. */
function needsRestart(master: MasterObservation): boolean {
  return components.some((component) => respondsLocally(master, component) === false);
}

export const freeSpace = scriptStep({
  id: 'free-space',
  title: 'Delete files that are safe to lose',
  script: 'free-space.sh',
  when: isFreeingSpace,
  args: (master) => [
    needsRestart(master) ? 'restart' : 'keep',
    ...filesToDelete(master).map(({ path }) => path),
  ],
  changes: (master) =>
    filesToDelete(master).map(({ path, bytes }) => ({
      what: path,
      from: sizeOf(bytes),
      to: 'deleted',
      diff: [`(deleted, ${sizeOf(bytes)})`],
    })),
  rollback: 'impossible',
});

export function summaryOfDeletion(masters: MasterObservation[]): ScriptedSummary {
  const nodes = listOf(masters.map(({ name }) => name));
  const files = masters.flatMap(filesToDelete);
  const restarted = masters.filter(needsRestart);
  const restart =
    restarted.length > 0
      ? [' Restarts the kubelet.', ...new Set(restarted.flatMap(rerunUnits))].join(' ')
      : '';
  const images = files.some(({ path }) => path.startsWith('sha256:'))
    ? ', and the images that have no name,'
    : '';
  return {
    problem: `A disk on ${nodes} is full.`,
    plan: `Delete the oldest rotated logs, core dumps and downloaded packages${images} on ${nodes}: ${sizeOf(bytesIn(files))} in the listed files.`,
    impact: `The files cannot be restored, so copy the audit logs among them first if you must keep those.${restart}`,
    afterwards: 'Limit what filled the disk, for example with --audit-log-maxbackup, or it will fill again.',
  };
}
