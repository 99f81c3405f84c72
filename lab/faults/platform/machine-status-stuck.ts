import { changeDelays, resetDelays } from '../../platform/delays.ts';
import { platformState } from '../shared/platform-state.ts';

export const machineStatusStuck = platformState({
  name: 'machine-status-stuck',
  sentence: "Machines no longer sync their nodes' addresses, as when the provider does not detect a change.",
  symptom:
    "After an address change the Machine keeps the old address: the etcd operator adds no member for the node, and the kubelet's " +
    'new serving certificate stays unsigned.',
  heal: 'Resume syncing addresses to the Machines.',
  to: async ({ settings }) => changeDelays(settings, { machineFollowsAfterSeconds: 'never' }),
  back: async ({ settings }) => resetDelays(settings, 'machineFollowsAfterSeconds'),
});
