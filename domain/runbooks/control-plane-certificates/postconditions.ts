import {
  evaluatePostconditions,
  faultOf,
  type VerificationResult,
} from '../../run/postconditions/postcondition.ts';
import { listOf } from '../../text.ts';

export interface RenewedMaster {
  node: string;
  /** By the node's clock. */
  nowMs: number;
  /** `served`: what the port presents in a TLS handshake. `isOnDisk`: it is the file that the manifest names. */
  ports: { name: string; served?: { notAfter: string; isOnDisk: boolean } }[];
  /** Components that are unhealthy or have not restarted. */
  faults: string[];
}

export interface ObservedLease {
  /** `namespace/name` */
  name: string;
  /** The time since a renewal was last seen. Absent if none was: the holder may have stopped just before. */
  ageMs?: number;
}

export interface RenewalEvidence {
  masters: RenewedMaster[];
  leases: ObservedLease[];
  /** Whether the garbage collector has deleted a test object. */
  hasControllerActed: boolean;
}

/** Leaders renew every 2 seconds, and kubelets every 10. */
const maxLeaseAgeMs = 20_000;

export function verifyRenewal({ masters, leases, hasControllerActed }: RenewalEvidence): VerificationResult {
  return evaluatePostconditions([
    ...masters.flatMap((master) => [
      { claim: servingClaim(master), fault: faultOf(portFaults(master)) },
      {
        claim: `the components on ${master.node} are healthy, and none runs with a replaced certificate`,
        fault: faultOf(master.faults),
      },
    ]),
    ...leases.map(({ name, ageMs = Infinity }) => ({
      claim: `the Lease ${name} is being renewed`,
      fault: ageMs <= maxLeaseAgeMs ? undefined : 'its renewal time has not changed',
    })),
    {
      claim: 'a controller acts: the garbage collector deleted a test object',
      fault: hasControllerActed ? undefined : 'it has not done so yet',
      waiting: 'for the garbage collector to delete a test object',
    },
  ]);
}

function servingClaim({ node, ports }: RenewedMaster): string {
  const [end] = ports.flatMap(({ served }) => served?.notAfter ?? []).toSorted();
  const until = end === undefined ? '' : `, valid until ${end.slice(0, 10)}`;
  return `${listOf(ports.map(({ name }) => name))} on ${node} present the certificates on disk${until}`;
}

function portFaults({ ports, nowMs }: RenewedMaster): string[] {
  return ports.flatMap(({ name, served }) => {
    if (!served) return `${name} presents no certificate`;
    if (!served.isOnDisk) return `${name} presents another certificate`;
    return Date.parse(served.notAfter) > nowMs ? [] : `the certificate of ${name} has expired`;
  });
}
