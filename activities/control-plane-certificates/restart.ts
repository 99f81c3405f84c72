import type { ActivityResult } from '../../domain/run/activities.ts';
import {
  containersOn,
  type RenewalPlanInput,
} from '../../domain/runbooks/control-plane-certificates/parameters.ts';
import { listOf } from '../../domain/text.ts';
import { poll } from '../../lib/wait.ts';
import { watchForEtcdFault } from '../cluster/etcd/hidden-fault.ts';
import { runScript } from '../cluster/kubelet/run-script.ts';
import { failure } from '../common/failure.ts';
import { reportWaiting } from '../common/heartbeat.ts';
import { redact } from '../common/redact.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { requireValue } from '../connections/node/script-values.ts';
import { checkOtherMasters } from './renew.ts';

const POLL_MS = 1000;
const SCRIPT_MS = 100_000;

/**
 * Restarts the components on `node` that were running before the renewal, and waits until all are healthy. Unless the
 * renewal is urgent, it first waits until the other masters are healthy. Throws `NotYetHealthy` after `timeoutMs`.
 */
export async function restartControlPlane(
  access: ClusterAccess,
  { pins: { runId, mode, masters }, node, timeoutMs }: RenewalPlanInput & { node: string; timeoutMs: number },
): Promise<ActivityResult> {
  const stopped: string[] = [];
  // Only an urgent renewal may finish despite an etcd fault. Any other renewal began on a healthy cluster, so a new
  // fault must block it.
  const findEtcdFault = mode === 'urgent' ? watchForEtcdFault(access, [node]) : undefined;
  const advance = async () => {
    // The script decides, because only the node knows whether an earlier attempt has already stopped anything.
    const others = mode === 'urgent' ? 'well' : await checkOtherMasters(access, node);
    const args = [others, ...containersOn(masters, node)];
    const { values } = await runScript(access, { node, runId }, 'restart-control-plane.sh', args, {
      timeoutMs: SCRIPT_MS,
    });
    stopped.push(...(requireValue(values, 'stopped').match(/[\w./-]+/g) ?? []));
    const waiting = redact(requireValue(values, 'waiting'), 500);
    return { waiting, fault: waiting === '' ? undefined : await findEtcdFault?.() };
  };
  reportWaiting([`for the components on ${node} to restart`]);
  const { waiting, fault } = await poll(advance, {
    until: (last) => last.waiting === '' || last.fault !== undefined,
    onWait: (last) => reportWaiting([`for the components on ${node} to restart (now: ${last.waiting})`]),
    everyMs: POLL_MS,
    timeoutMs,
    signal: access.signal,
  });
  if (waiting !== '' && !fault)
    throw failure('NotYetHealthy', `${node}, after ${timeoutMs / 1000} s: ${waiting}`);
  const what = stopped.length === 0 ? 'no container needed a restart' : `restarted ${listOf(stopped)}`;
  const health = fault ? `but ${fault}` : 'and all components are healthy';
  return { changed: stopped.length > 0, sentence: `${node}: ${what}, ${health}` };
}
