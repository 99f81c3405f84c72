import { during } from '../../../lib/progress.ts';
import type { Lab } from '../../handle.ts';
import { withConditions } from '../../operator/rules/conditions.ts';
import { type Condition, verdict } from '../../operator/rules/types.ts';
import { renderedConfig } from '../../platform/objects/machines.ts';
import { collection } from '../../platform/objects/object.ts';
import type { Fault } from '../fault.ts';
import { on } from '../shared/node-health.ts';

const FILE = '/etc/containers/policy.json';
const POOL = `${collection('MachineConfigPool')}/master`;
const ERROR = `unexpected on-disk state validating against ${renderedConfig('master')}: content mismatch for file "${FILE}"`;

/** The lab runs no machine-config daemon, so the fault also writes what the daemon and its controller would report. */
export const machineConfigDrift: Fault = {
  name: 'machine-config-drift',
  sentence: 'A file of the MachineConfig was edited manually; the node works, but its pool is degraded.',
  symptom: `The Node and the master pool report a content mismatch for ${FILE}.`,
  heal: 'Undo the edit, and clear the reports.',
  async break(lab, node, { progress }) {
    await during(progress, `${node}: ${FILE} edited`, async () => {
      await on(lab, node, 'sed', '-i', String.raw`s/^{$/{ "transports": {},/`, FILE);
      await report(lab, node, ERROR);
    });
  },
  async healByForce(lab, node, { progress }) {
    await during(progress, `${node}: ${FILE} restored`, async () => {
      await on(lab, node, 'sed', '-i', '1s/.*/{/', FILE);
      await report(lab, node, '');
    });
  },
};

async function report({ api }: Lab, node: string, error: string): Promise<void> {
  const prefix = 'machineconfiguration.openshift.io';
  const annotations = { [`${prefix}/state`]: error ? 'Degraded' : 'Done', [`${prefix}/reason`]: error };
  await api.send('PATCH', `/api/v1/nodes/${node}`, { metadata: { annotations } });
  const { status } = await api.get<{ status: { conditions: Condition[] } }>(POOL);
  const message = `Node ${node} is reporting: ${JSON.stringify(error)}`;
  const reports = ['NodeDegraded', 'Degraded'].map((type) =>
    error
      ? verdict(type, 'True', '1 nodes are reporting degraded status on sync', message)
      : verdict(type, 'False', '', ''),
  );
  const conditions = withConditions(status.conditions, reports, new Date());
  await api.send('PATCH', `${POOL}/status`, { status: { conditions } });
}
