import { seconds } from '../../operator/rules/conditions.ts';
import { changeDelays, resetDelays } from '../../platform/delays.ts';
import { HOSTS, hostStatus } from '../../platform/objects/bare-metal-hosts.ts';
import { makeCordonedWorker, removeWorker } from '../../platform/workers.ts';
import type { Fault } from '../fault.ts';
import { platformState } from '../shared/platform-state.ts';

/** Distinct from the real worker node of `lab up --worker`. */
const WORKER = 'worker-9';
const TWO_HOURS_MS = 2 * 3600_000;

export const hostStates: readonly Fault[] = [
  platformState({
    name: 'host-inspecting',
    sentence:
      "The node's BareMetalHost has been inspecting for two hours; inspection normally takes minutes.",
    symptom: 'The host is in state inspecting, with no error; the provisioning service is waiting for it.',
    heal: 'Report the host as provisioned again.',
    to: ({ api }, node) => {
      const now = new Date();
      const inspect = { start: seconds(new Date(now.getTime() - TWO_HOURS_MS)), end: null };
      const status = { ...hostStatus(now, 'inspecting'), operationHistory: { inspect } };
      return api.send('PATCH', `${HOSTS}/${node}/status`, { status });
    },
    back: ({ api }, node) => {
      const operationHistory = { inspect: { start: null, end: null } };
      return api.send('PATCH', `${HOSTS}/${node}/status`, {
        status: { ...hostStatus(new Date()), operationHistory },
      });
    },
  }),
  platformState({
    name: 'worker-cordoned',
    sentence: 'A worker node is cordoned, as for maintenance; this is not a failure.',
    symptom: `The Node ${WORKER} is Ready but unschedulable.`,
    heal: 'Remove the worker node.',
    to: ({ api }) => makeCordonedWorker(api, WORKER),
    back: ({ api }) => removeWorker(api, WORKER),
  }),
];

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
