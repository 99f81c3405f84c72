import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { notReady } from '../../../lab/cluster/api/health.ts';
import { type Lab, labDown, labUp, openLab } from '../../../lab/lab.ts';
import { SHORT_DELAYS } from '../../../lab/platform/delays.ts';
import { addressOf } from '../../../lab/settings.ts';
import type { UpOptions } from '../../../lab/up.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { removeRetained } from './leftovers.ts';

export interface LabRequest extends Omit<UpOptions, 'progress' | 'signal' | 'chooseSource'> {
  /** The tests need an unused lab, or leave changes that a healthy cluster does not reveal. */
  isExclusive?: true;
}

/** The labs that several files share. Each has a folder of its name, so that the runner runs its files in a row. */
export const labs = {
  'no-operators': { platform: 'none', runtime: 'cri-o' },
  openshift: { platform: 'main', runtime: 'cri-o', delays: SHORT_DELAYS },
  'openshift-1': { platform: 'main', runtime: 'cri-o', masters: 1, delays: SHORT_DELAYS },
  'openshift-4.16': { platform: '4.16', runtime: 'cri-o', delays: SHORT_DELAYS },
  'kubeadm-1': { platform: 'kubeadm', masters: 1 },
  'kubeadm-3': { platform: 'kubeadm', masters: 3 },
} satisfies Record<string, LabRequest>;

export function exclusive(request: LabRequest): LabRequest {
  return { ...request, isExclusive: true };
}

const progress = silentProgress();
const cpr = join(import.meta.dirname, '../../../client/main.ts');

/** Under `npm test`, any running lab was left by the previous file, and the runner removes the last one. */
let ownsLab = process.env['CPR_TEST_SHARE_LABS'] !== undefined;

/**
 * Declares the lab that a test file needs, and returns it. The previous file's lab is reused if it fits. Outside
 * `npm test`, the file uses a lab that a developer keeps running, or starts one and removes it at its end.
 */
export async function useLab({ isExclusive, ...options }: LabRequest): Promise<Lab> {
  process.env['CPR_LAB_NAME'] ??= 'test';
  process.env['CPR_LAB_SUBNET'] ??= '10.96.0';
  const running = await openLab();
  if (running && !ownsLab) return await labUp({ ...options, progress });
  // A hook of the test runner would run before the file's own hooks, which may still need the lab.
  if (!ownsLab) process.once('exit', () => spawnSync(process.execPath, [cpr, 'lab', 'down']));
  ownsLab = true;
  const description = JSON.stringify(
    Object.entries(options).toSorted(([one], [other]) => one.localeCompare(other)),
  );
  if (running && (isExclusive || !(await isReusable(running, description)))) await labDown({ progress });
  const lab = await labUp({ ...options, progress });
  // The previous file's snapshots and quarantines would look like leftovers of this file's runs.
  if (running) await removeRetained(lab);
  writeFileSync(descriptionFile(lab), isExclusive ? 'exclusive' : description);
  return lab;
}

function descriptionFile({ settings }: Lab): string {
  return join(settings.dir, 'started-for-tests');
}

async function isReusable(lab: Lab, description: string): Promise<boolean> {
  try {
    return (
      readFileSync(descriptionFile(lab), 'utf8') === description &&
      lab.masters.every((node) => lab.address(node) === addressOf(lab.settings, node)) &&
      (await notReady(lab.api, lab.masters)) === true
    );
  } catch {
    return false;
  }
}
