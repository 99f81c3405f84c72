import type { ActivityResult } from '../../domain/run/activities.ts';
import type { VerificationResult } from '../../domain/run/postconditions/postcondition.ts';
import {
  containersOn,
  type RenewalPlanInput,
} from '../../domain/runbooks/control-plane-certificates/parameters.ts';
import {
  type ObservedLease,
  type RenewedMaster,
  verifyRenewal,
} from '../../domain/runbooks/control-plane-certificates/postconditions.ts';
import { parsePem } from '../../lib/pem.ts';
import { watchForEtcdFault } from '../cluster/etcd/hidden-fault.ts';
import { runScript } from '../cluster/kubelet/run-script.ts';
import { failure, messageOf } from '../common/failure.ts';
import { redact } from '../common/redact.ts';
import { waitUntilStable } from '../common/wait-until-stable.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { epochMs, linesOf, requireValue, type Values } from '../connections/node/script-values.ts';

const POLL_MS = 1000;

/** Waits until the postconditions have held on `nodes` for `soakMs`. Throws `NotYetHealthy` after `timeoutMs`. */
export async function proveCertificatesInUse(
  access: ClusterAccess,
  {
    pins: { runId, masters, mode },
    nodes,
    soakMs,
    timeoutMs,
  }: RenewalPlanInput & { nodes: string[]; soakMs: number; timeoutMs: number },
): Promise<ActivityResult & { proofs: string[] }> {
  const { signal } = access;
  const first = { node: nodes[0] ?? '', runId };
  const kubelets = masters
    .filter(({ node, kubelet }) => kubelet && nodes.includes(node))
    .map(({ node }) => node);
  const observeLeases = leaseObserver();
  let hasControllerActed = false;
  const checkOnce = async (): Promise<VerificationResult> => {
    try {
      const [leases, ...seen] = await Promise.all([
        runScript(access, first, 'read-leases.sh', kubelets).then(({ values }) =>
          observeLeases(requireValue(values, 'leases'), performance.now()),
        ),
        ...nodes.map(async (node) =>
          parseRenewed(
            (await runScript(access, { node, runId }, 'check-renewal.sh', containersOn(masters, node)))
              .values,
            node,
          ),
        ),
      ]);
      if (!hasControllerActed)
        hasControllerActed =
          (await runScript(access, first, 'probe-controller.sh')).values['collected'] === 'yes';
      return verifyRenewal({ masters: seen, leases, hasControllerActed });
    } catch (error) {
      signal.throwIfAborted();
      return { proofs: [], missing: [messageOf(error)] };
    }
  };
  const findEtcdFault = mode === 'urgent' ? watchForEtcdFault(access, nodes) : undefined;
  const { proofs, remainingFault } = await waitUntilStable(
    async (): Promise<VerificationResult & Pick<ActivityResult, 'remainingFault'>> => {
      const result = await checkOnce();
      const fault = result.missing.length > 0 ? await findEtcdFault?.() : undefined;
      return fault
        ? {
            proofs: ['no certificate on disk is expired', ...result.proofs],
            missing: [],
            remainingFault: fault,
          }
        : result;
    },
    (missing) => failure('NotYetHealthy', `verification failed after ${timeoutMs / 1000} s: ${missing}`),
    {
      soakMs,
      timeoutMs,
      pollMs: POLL_MS,
      signal,
      goal: 'for the control plane to respond',
      restored: 'the control plane works',
      isFinal: (last) => 'remainingFault' in last,
    },
  );
  if (remainingFault)
    return {
      changed: false,
      sentence: `the certificates are renewed, but ${remainingFault}`,
      proofs,
      remainingFault,
    };
  return { changed: false, sentence: 'the new certificates are in use, and the controllers work', proofs };
}

/** Compares each Lease with its previous reading, so that the result depends on no node's clock. */
export function leaseObserver(): (text: string, nowMs: number) => ObservedLease[] {
  const last = new Map<string, { renewTime: string; changedMs?: number }>();
  return (text, nowMs) =>
    linesOf(text).map((line) => {
      const [name = '', renewTime = ''] = redact(line, 400).split(' ');
      const before = last.get(name) ?? { renewTime };
      const seen = before.renewTime === renewTime ? before : { renewTime, changedMs: nowMs };
      last.set(name, seen);
      return seen.changedMs === undefined ? { name } : { name, ageMs: nowMs - seen.changedMs };
    });
}

const portNames = { api: 'the API server', etcd: "etcd's client port", peer: "etcd's peer port" };

export function parseRenewed(values: Values, node: string): RenewedMaster {
  // With external etcd, the script reports only the API server.
  const keys = Object.entries(portNames).filter(([key]) => key === 'api' || `${key}.served` in values);
  const ports = keys.map(([key, name]) => {
    const served = parsePem(requireValue(values, `${key}.served`));
    if (!served) return { name };
    const isOnDisk = served.fingerprint256 === parsePem(requireValue(values, `${key}.file`))?.fingerprint256;
    return { name, served: { notAfter: served.validToDate.toISOString(), isOnDisk } };
  });
  const faults = linesOf(requireValue(values, 'faults')).map((line) => redact(line, 200));
  return { node, nowMs: epochMs(values, 'nodeTime'), ports, faults };
}
