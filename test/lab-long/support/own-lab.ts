import { type Lab, labDown, labUp, openLab } from '../../../lab/lab.ts';
import type { UpOptions } from '../../../lab/up.ts';
import type { Platform } from '../../../lib/lab-variants.ts';
import { silentProgress } from '../../../lib/progress.ts';

export interface OwnLab {
  lab: Lab;
  wasRunning: boolean;
  /** Takes the lab down, unless it was already running: a developer may keep one up for reruns. */
  close: () => Promise<void>;
}

/** A dedicated lab for one test file. `CPR_LAB_NAME` and `CPR_LAB_SUBNET` select a different one. */
export async function ownLab(
  name: string,
  subnet: string,
  platform: Platform,
  options: Pick<UpOptions, 'worker' | 'delays' | 'masters' | 'kubernetes' | 'customized' | 'addons'> = {},
): Promise<OwnLab> {
  process.env['CPR_LAB_NAME'] ??= name;
  process.env['CPR_LAB_SUBNET'] ??= subnet;
  const progress = silentProgress();
  const wasRunning = (await openLab()) !== undefined;
  const lab = await labUp({ progress, platform, ...options });
  return {
    lab,
    wasRunning,
    close: async () => {
      if (!wasRunning) await labDown({ progress });
    },
  };
}
