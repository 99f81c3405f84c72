import { fieldsOf } from '../../domain/approvals/input.ts';
import type { KubernetesObject } from './objects.ts';

/** Removes the large fields that no diagnosis reads, because objects stay in memory until the end. */
export function dropUnusedFields(object: KubernetesObject): void {
  const fields = object as Record<string, unknown>;
  const metadata = fieldsOf(object.metadata);
  delete fieldsOf(metadata?.annotations)?.['kubectl.kubernetes.io/last-applied-configuration'];
  if (Array.isArray(metadata?.managedFields))
    for (const managed of metadata.managedFields) delete fieldsOf(managed)?.fieldsV1;
  if (object.kind === 'Node') delete fieldsOf(fields.status)?.images;
  // Only the annotations of a Secret are read, which have a certificate's dates.
  if (object.kind === 'Secret') delete fields.data;
  const spec = fieldsOf(fields.spec);
  if (object.kind === 'Pod' && spec) fields.spec = neededOfPod(spec);
}

/** Most of a pod is its containers' scripts and volumes. Only etcd's environment matters: it lists the members. */
function neededOfPod({ nodeName, containers }: Record<string, unknown>): object {
  const etcd = Array.isArray(containers) && containers.map(fieldsOf).find((one) => one?.name === 'etcd');
  return { nodeName, ...(etcd ? { containers: [{ name: 'etcd', env: etcd.env }] } : {}) };
}
