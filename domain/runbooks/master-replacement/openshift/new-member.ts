import { assess } from '../../../cluster/etcd/assessment/assess.ts';
import { certificateFaults } from '../../../cluster/etcd/certificates.ts';
import { unreadFacts } from '../../../cluster/etcd/facts.ts';
import type { EtcdObservation } from '../../../cluster/etcd/observation.ts';
import { rolloutOf } from '../../../cluster/etcd/operator/rollout.ts';
import { valueOf } from '../../../cluster/reading.ts';
import { missingForVoter } from '../../../run/etcd/goals.ts';
import { ofOperator, votersFault } from '../../../run/etcd/postconditions.ts';
import {
  evaluatePostconditions,
  faultOf,
  type VerificationResult,
} from '../../../run/postconditions/postcondition.ts';
import { goalOf, type NewNodeInput } from './parameters.ts';

/** None of this is read on the new master, because nobody has confirmed its SSH host key. */

export interface OperatorNeeds {
  /** Certificates of the old machine, which the operator does not renew during a rollout. */
  staleCertificates: string[];
  /** The operator missed the deletion of the old Node, and considers etcd installed. */
  needsRevision: boolean;
}

/**
 * Returns what keeps the operator from adding the member, or a sentence on why that is unknown. Both obstacles occur
 * only if the new Node reuses the old name. A Node with a new name starts at revision 0, which the operator treats as a
 * rollout in progress, so the quorum guard does not block it.
 */
export function operatorNeeds(observation: EtcdObservation, input: NewNodeInput): OperatorNeeds | string {
  const { masters, operator, at } = observation;
  const { name } = input.node;
  const fault = nodeFault(observation, input) ?? survivorsFault(observation, input);
  if (fault !== undefined) return fault;
  if (!operator.known) return `etcds/cluster could not be read (${operator.why})`;
  if (missingForVoter(masters, goalOf(input)).length === 0)
    return { staleCertificates: [], needsRevision: false };
  return {
    staleCertificates: masters
      .flatMap((master) => (master.name === name ? certificateFaults(master, at) : []))
      .filter(({ where, kind }) => where === 'all-certs' && kind !== 'missing')
      .map((certificate) => certificate.name),
    needsRevision: rolloutOf(operator.value, [name]).state === 'settled',
  };
}

export function verifyNewMember(observation: EtcdObservation, input: NewNodeInput): VerificationResult {
  const { name } = input.node;
  const [assessment, goal] = [assess(observation), goalOf(input)];
  return evaluatePostconditions([
    { claim: `Node ${name} is Ready`, fault: nodeFault(observation, input) },
    { claim: 'the other members are healthy and have no alarms', fault: survivorsFault(observation, input) },
    {
      claim: `they all reach a voter on ${name}`,
      fault: faultOf(missingForVoter(observation.masters, goal)),
    },
    {
      claim: `there are ${observation.masters.length} voters and no other members`,
      fault: votersFault(assessment),
    },
    ...ofOperator(assessment, goal),
  ]);
}

function nodeFault({ masters }: EtcdObservation, { node: { name, uid } }: NewNodeInput): string | undefined {
  const master = masters.find((one) => one.name === name);
  if (!master) return `${name} was not observed`;
  const [unread] = unreadFacts([
    [`Node ${name}`, master.node],
    [`certificates of ${name}`, master.certificates],
  ]);
  const node = valueOf(master.node);
  if (unread) return unread.fact;
  if (node?.uid !== uid) return `Node ${name} was replaced again`;
  return node.ready === 'True' ? undefined : `Node ${name} is not Ready`;
}

function survivorsFault({ masters }: EtcdObservation, { pins: params }: NewNodeInput): string | undefined {
  return faultOf(
    params.survivors.flatMap(({ node }) => {
      const { read, alarms } = masters.find(({ name }) => name === node)?.view ?? {};
      return valueOf(read)?.healthy && valueOf(alarms)?.length === 0
        ? []
        : `etcd on ${node} is not known to be healthy`;
    }),
  );
}
