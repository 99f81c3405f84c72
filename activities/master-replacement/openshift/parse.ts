import { isHostName } from '../../../domain/cluster/master-entry.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import type {
  MachineRef,
  MachineSet,
  MasterMachine,
} from '../../../domain/runbooks/master-replacement/openshift/observation.ts';
import { conditionOf } from '../../cluster/control-plane/parse/objects.ts';
import { internalIps, isEtcdHook } from '../../cluster/etcd/parse/master.ts';
import { redact, verbatim } from '../../common/redact.ts';
import type { Condition } from '../../connections/objects/objects.ts';
import type { MachineObject } from '../../connections/objects/platform-objects.ts';

/** From `read-machine-set.sh`, where jq reports a missing field as null. */
interface MachineSetObject {
  metadata: { uid: string | null; generation: number | null; deletionTimestamp: string | null };
  spec: { replicas: number | null; strategy: { type?: string } | null };
  /** The API omits a count of zero. */
  status: {
    observedGeneration?: number;
    readyReplicas?: number;
    updatedReplicas?: number;
    conditions?: Condition[];
  } | null;
}

/** Throws unless the set's controller has reported on it. */
export function parseMachineSet(json: string): MachineSet {
  const { metadata, spec, status } = JSON.parse(json) as MachineSetObject;
  if (!metadata.uid || spec.replicas === null) throw new Error('it has no UID or no replicas');
  return {
    uid: verbatim(metadata.uid, 80),
    strategy: verbatim(spec.strategy?.type ?? 'not set', 40),
    replicas: spec.replicas,
    isDeleting: metadata.deletionTimestamp !== null,
    isObserved: status?.observedGeneration === metadata.generation,
    ...parseSetStatus(status ?? {}),
  };
}

function parseSetStatus({
  readyReplicas = 0,
  updatedReplicas = 0,
  conditions,
}: NonNullable<MachineSetObject['status']>) {
  const [degraded, error] = [conditionOf(conditions, 'Degraded'), conditionOf(conditions, 'Error')];
  if (!degraded) throw new Error('its controller has reported no status');
  return {
    readyReplicas,
    updatedReplicas,
    ...(degraded.status !== 'False' && { degraded: describe(degraded) }),
    ...(error?.status === 'True' && { error: describe(error) }),
  };
}

function describe({ type, status, reason = '', message = '' }: Condition): string {
  return redact(`${type} is ${status}: ${reason} ${message}`);
}

/** A cluster may have thousands of other Machines, so only a master's status is kept. */
export function parseRegisteredMachine(object: MachineObject): MachineRef | MasterMachine {
  const { name = '', uid = '', annotations = {}, labels = {} } = object.metadata ?? {};
  const host = annotations['metal3.io/BareMetalHost']?.split('/').at(-1) ?? '';
  const ref = isHostName(host) ? { name, uid, host } : { name, uid };
  if (labels['machine.openshift.io/cluster-api-machine-role'] !== 'master') return ref;
  return { ...ref, ...parseLifecycle(object), ...parseStatus(object) };
}

function parseLifecycle({ metadata = {}, spec = {} }: MachineObject) {
  const { preDrain = [], preTerminate = [] } = spec.lifecycleHooks ?? {};
  return {
    isDeleting: metadata.deletionTimestamp !== undefined,
    ...ifDefined({ owner: metadata.ownerReferences?.find(({ controller }) => controller)?.uid }),
    hasEtcdHook: preDrain.some(isEtcdHook),
    otherHooks: [...preDrain.filter((hook) => !isEtcdHook(hook)), ...preTerminate].map(({ name, owner }) =>
      redact(`${name} (${owner})`, 100),
    ),
  };
}

function parseStatus({ status = {} }: MachineObject) {
  const { phase = '', nodeRef, errorMessage, addresses, conditions } = status;
  const drained = conditionOf(conditions, 'Drained');
  return {
    phase: redact(phase, 40),
    addresses: internalIps(addresses),
    ...(nodeRef?.name && { node: verbatim(nodeRef.name, 253) }),
    ...(errorMessage && { error: redact(errorMessage, 300) }),
    ...(drained?.status === 'False' && { drainError: redact(drained.message ?? '', 250) }),
  };
}
