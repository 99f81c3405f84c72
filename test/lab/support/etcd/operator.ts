import assert from 'node:assert/strict';
import { waitUntil } from '../../../../lab/host/wait.ts';
import type { Lab } from '../../../../lab/lab.ts';
import { ETCD, type EtcdResource } from '../../../../lab/operator/own-status.ts';
import { OVERRIDE } from '../../../../lab/operator/rules/quorum-guard.ts';

const MINUTE = 60_000;
export const NAMESPACE = '/api/v1/namespaces/openshift-etcd';

export function etcdResource({ api }: Lab): Promise<EtcdResource> {
  return api.get(ETCD);
}

export async function revisionOf(lab: Lab): Promise<number> {
  return (await etcdResource(lab)).status?.latestAvailableRevision ?? 0;
}

/** Applies a merge patch to the spec of the Etcd resource. */
export async function patchSpec({ api }: Lab, spec: object): Promise<void> {
  await api.send('PATCH', ETCD, { spec });
}

export async function override(lab: Lab, state: 'on' | 'off'): Promise<void> {
  await patchSpec(lab, { unsupportedConfigOverrides: state === 'on' ? { [OVERRIDE]: true } : null });
}

export async function conditionOf(lab: Lab, type: string) {
  return (await etcdResource(lab)).status?.conditions?.find((each) => each.type === type);
}

/** The lines of `etcdctl member list`. */
export async function memberLines(lab: Lab, node: string): Promise<string[]> {
  return (await lab.etcdctl(node, ['member', 'list'])).trim().split('\n');
}

export interface SecretObject {
  metadata: { uid: string; annotations: Record<string, string> };
  data: Record<string, string>;
}

export function secretOf({ api }: Lab, name: string): Promise<SecretObject> {
  return api.get(`${NAMESPACE}/secrets/${name}`);
}

/** The hostnames annotation that the operator sets on a certificate. The node's address comes first. */
export async function hostnamesOfSecret(lab: Lab, name: string): Promise<string[]> {
  const { annotations } = (await secretOf(lab, name)).metadata;
  return (annotations['auth.openshift.io/certificate-hostnames'] ?? '').split(',');
}

/** Waits for a condition with this status and a matching message. Resolves to its reason and message. */
export async function untilCondition(
  lab: Lab,
  type: string,
  status: string,
  message = /(?:)/,
  minutes = 5,
): Promise<{ reason: string | undefined; message: string | undefined }> {
  let found: { reason: string | undefined; message: string | undefined } | undefined;
  await until(`${type} ${status} ${message.source}`, minutes, async () => {
    const now = await conditionOf(lab, type);
    if (now?.status !== status || !message.test(now.message ?? '')) return JSON.stringify(now);
    found = { reason: now.reason, message: now.message };
    return true;
  });
  assert.ok(found);
  return found;
}

/** Waits until every node has the latest revision, which must be `atLeast` or newer. */
export async function untilSettled(lab: Lab, atLeast: number, minutes = 10): Promise<void> {
  await until(`revision ${atLeast} on every node`, minutes, async () => {
    const { status } = await etcdResource(lab);
    const latest = status?.latestAvailableRevision ?? 0;
    const nodes = status?.nodeStatuses ?? [];
    if (latest >= atLeast && nodes.every(({ currentRevision }) => currentRevision === latest)) return true;
    return `${latest}: ${JSON.stringify(nodes)}`;
  });
}

/**
 * Waits until every node has a revision that lists the current members. The operator creates that revision some time
 * after a membership change, and its rollout would repair or worsen a fault that is injected in between.
 */
export async function untilMembersRolledOut(lab: Lab, node: string): Promise<void> {
  await until('a revision with the current members', 5, async () => {
    const path = `${NAMESPACE}/configmaps/etcd-endpoints-${await revisionOf(lab)}`;
    const listed = Object.keys((await lab.api.get<{ data: object }>(path)).data);
    const members = (await memberLines(lab, node)).map((line) => line.split(',')[0]!);
    return members.every((id) => listed.includes(id)) || `${path} lists ${listed.join()}`;
  });
  await untilSettled(lab, await revisionOf(lab));
}

/** Waits for three voters that all serve a linearizable read, running etcdctl on `node`. */
export async function untilThreeVoters(lab: Lab, node: string, minutes = 10): Promise<void> {
  await until('three healthy voters', minutes, async () => {
    const members = await memberLines(lab, node);
    const voters = members.filter((line) => line.endsWith('false') && line.includes(', started, '));
    if (voters.length !== 3 || members.length !== 3) return members.join('\n');
    const endpoints = voters.map((line) => line.split(', ')[4]).join(',');
    await lab.etcdctl(node, [`--endpoints=${endpoints}`, 'endpoint', 'health']);
    return true;
  });
}

export function until(what: string, minutes: number, probe: () => Promise<true | string>): Promise<void> {
  return waitUntil(what, probe, { withinMs: minutes * MINUTE, everyMs: 1000 });
}
