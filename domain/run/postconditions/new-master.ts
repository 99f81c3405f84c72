import { components } from '../../cluster/host/programs.ts';
import type { Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { listOf } from '../../text.ts';
import {
  apiServerHealthy,
  etcdHealthy,
  evaluateConditions,
  kubeletConnected,
  nodeReady,
} from '../scripted/conditions.ts';
import type { Condition } from '../scripted/definition.ts';
import type { VerificationResult } from './postcondition.ts';

const oneCluster: Condition = {
  description: 'etcd lists exactly one voter for each running master',
  check({ member }, { masters }) {
    const listed = valueOf(member?.members) ?? [];
    const votes = (id?: string) => listed.some((one) => one.id === id && !one.learner);
    const missing = masters.filter((master) => !votes(valueOf(master.member?.self)?.memberId));
    if (missing.length > 0) return `no voter responds on ${listOf(missing.map(({ name }) => name))}`;
    return listed.length === masters.length || `etcd lists ${listed.length} members`;
  },
};

const componentsRunning: Condition = {
  description: 'all four components are running',
  check({ programs }) {
    const containers = valueOf(programs)?.containers ?? [];
    const missing = components.filter((name) => !containers.some((one) => one.name === name && one.running));
    return missing.length === 0 || `not running: ${listOf(missing)}`;
  },
};

/** Until a controller manager is active, a restored Node still has the status from the backup. */
const controllersActive: Condition = {
  description: 'a controller manager is active',
  check: (_, { signer }) => (signer.known ? signer.value.alive || 'its Lease has expired' : signer.why),
};

const conditions = [
  etcdHealthy,
  oneCluster,
  apiServerHealthy,
  componentsRunning,
  kubeletConnected,
  controllersActive,
  nodeReady,
];

export const newMasterProof = listOf(conditions.map(({ description }) => description));

/** The observation must cover only the masters that have a member. */
export function verifyNewMaster(observation: Observation, node: string): VerificationResult {
  const master = observation.masters.find(({ name }) => name === node);
  return master
    ? evaluateConditions(conditions, master, observation)
    : { proofs: [], missing: [`${node} was not observed`] };
}
