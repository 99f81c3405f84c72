import { predictableFaultsOf } from '../../../../lab/faults/index.ts';
import { on } from '../../../../lab/faults/shared/node-health.ts';
import type { Lab } from '../../../../lab/lab.ts';
import { SHORT_DELAYS } from '../../../../lab/platform/delays.ts';
import type { Platform } from '../../../../lib/lab-variants.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { recordMaster } from '../../../activities/cluster/host/reference/record-master.ts';
import { correctedOutages, reboot, rolledBackOutages } from '../../../lab-long/rescue/support/outages.ts';
import { injectOutage, publicOutages } from '../../../lab-long/rescue/support/public-outages.ts';
import type { ownLab } from '../../../lab-long/support/own-lab.ts';
import { EARLIER_FAULTS } from '../../../lab/support/faults/earlier-faults.ts';
import { REPORTED_FAULTS } from '../../../lab/support/faults/reported-faults.ts';
import { waitUntilRecovered } from '../../../lab/support/faults/scripted-fault.ts';
import { UNFAMILIAR_FAULTS } from '../../../lab/support/faults/unfamiliar-faults.ts';

export interface RecordedFault {
  name: string;
  inject: (lab: Lab) => Promise<unknown>;
  /** Without it, the next fault gets a new lab. */
  revert?: (lab: Lab) => Promise<unknown>;
}

export interface RecordedLab {
  platform: Platform;
  options: Parameters<typeof ownLab>[3];
  faults: RecordedFault[];
}

const healthy: RecordedFault = { name: 'healthy', inject: async () => {}, revert: async () => {} };

function labFaults(platform: Platform, count: number): RecordedFault[] {
  const masters = Array.from({ length: count }, (_, index) => `master-${index}`);
  const options = { progress: silentProgress() };
  return predictableFaultsOf({ platform, masters }).map((fault) => {
    const node = fault.onlyOn ?? masters[1] ?? 'master-0';
    return {
      name: fault.name,
      inject: (lab) => fault.break(lab, node, options),
      revert: (lab) => fault.healByForce(lab, node, options),
    };
  });
}

const outages = Object.entries({ ...correctedOutages, ...rolledBackOutages }).map(
  ([name, { inject }]): RecordedFault => ({
    name: name
      .toLowerCase()
      .replaceAll(/^an? |'/g, '')
      .replaceAll(' ', '-'),
    inject: (lab) => on(lab, 'master-0', 'bash', '-ec', inject).then(() => reboot(lab)),
  }),
);

const reported = Object.entries(publicOutages).map(([name, outage]): RecordedFault => ({
  name,
  inject: (lab) => injectOutage(lab, outage),
}));

const scripted = [...REPORTED_FAULTS, ...EARLIER_FAULTS, ...UNFAMILIAR_FAULTS].map(
  (fault): RecordedFault => ({
    name: fault.name,
    inject: (lab) => fault.inject(lab),
    revert: (lab) => fault.revert(lab).then(() => waitUntilRecovered(lab)),
  }),
);

export const catalog: Record<string, RecordedLab> = {
  'kubeadm-1': {
    platform: 'kubeadm',
    options: { masters: 1 },
    faults: [{ ...healthy, inject: recordMaster }, ...labFaults('kubeadm', 1), ...outages, ...reported],
  },
  'kubeadm-3': {
    platform: 'kubeadm',
    options: { masters: 3 },
    faults: [healthy, ...labFaults('kubeadm', 3)],
  },
  openshift: {
    platform: 'main',
    options: { delays: SHORT_DELAYS },
    faults: [healthy, ...labFaults('main', 3)],
  },
  'no-operators': { platform: 'none', options: {}, faults: [healthy, ...scripted] },
};
