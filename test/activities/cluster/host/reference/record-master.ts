import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { compareMaster } from '../../../../../activities/cluster/host/reference/compare-master.ts';
import type { NodeTransport } from '../../../../../activities/connections/node/transport.ts';
import { discover } from '../../../../../client/rescue/discovery/discover.ts';
import { clusterFrom } from '../../../../../client/rescue/session.ts';
import { parseDestination } from '../../../../../client/rescue/ssh/routes.ts';
import type { Lab } from '../../../../../lab/lab.ts';

export const recordingPath = join(import.meta.dirname, 'healthy-master.json.gz');

/** Records what the node scripts report when a healthy kubeadm master is compared with its references. */
export async function recordMaster(lab: Lab): Promise<void> {
  const [name, { signal }] = ['master-0', new AbortController()];
  const destination = parseDestination(name, { sshConfig: join(lab.dir, 'ssh/config') });
  using cluster = clusterFrom(await discover([destination], { signal, sudo: {} }), 'kubernetes');
  const real = cluster.session.transportTo(cluster);
  const recording: Record<string, object> = {};
  const run: NodeTransport['run'] = async (call) => {
    const values = await real.run(call);
    recording[call.script] = values;
    return values;
  };
  const master = { name, address: lab.address(name) };
  await compareMaster({
    platformName: 'kubeadm',
    transport: { ...real, run },
    signal,
    master,
    healthy: undefined,
    hasOtherMasters: false,
  });
  writeFileSync(recordingPath, gzipSync(JSON.stringify(recording)));
}
