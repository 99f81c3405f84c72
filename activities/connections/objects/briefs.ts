import { clientSigner, servingSigner } from '../../../domain/cluster/kubelet/names.ts';
import type { Brief, Row } from './lists.ts';
import type { Condition, CsrObject, NodeObject, PodObject } from './objects.ts';
import type {
  BareMetalHostObject,
  ClusterOperatorObject,
  ClusterVersionObject,
  PoolObject,
} from './platform-objects.ts';

/** How each kind is built from a table row, and which objects need no full read. */

/** Example: `Ready,SchedulingDisabled`. A row does not distinguish a NotReady kubelet from an unresponsive one. */
export const nodeBrief: Brief<NodeObject> = {
  columns: ['name', 'status', 'roles'],
  objectOf({ name = '', status = '', roles = '' }) {
    const words = status.split(',');
    const own = roles.split(',').map((role) => [`node-role.kubernetes.io/${role}`, '']);
    return {
      metadata: { name, labels: Object.fromEntries(own) as Record<string, string> },
      spec: { unschedulable: words.includes('SchedulingDisabled') },
      status: { conditions: [{ type: 'Ready', status: words.includes('Ready') ? 'True' : 'Unknown' }] },
    };
  },
  isPlain: ({ status }) => isSo(status?.conditions, 'Ready', 'True'),
};

/** Example: `Approved,Issued`. Pending kubelet CSRs are read in full, because their subject names the node. */
export const csrBrief: Brief<CsrObject> = {
  columns: ['name', 'signername', 'requestor', 'condition'],
  objectOf: ({ name = '', signername = '', requestor = '', condition = '' }) => ({
    metadata: { name },
    spec: { signerName: signername, username: requestor },
    status: { conditions: condition.split(',').flatMap((type) => (type === 'Pending' ? [] : { type })) },
  }),
  isPlain: ({ spec, status }) =>
    status?.conditions?.length !== 0 || ![clientSigner, servingSigner].includes(spec?.signerName ?? ''),
};

/** The metadata identifies the pod's manifest and shows when the kubelet last wrote its status. */
export const podBrief: Brief<PodObject> = {
  columns: ['name', 'ready', 'status'],
  withMetadata: true,
  objectOf({ ready = '', status = '' }, metadata) {
    const [up, all] = ready.split('/');
    const isReady = status === 'Running' && up !== undefined && up === all;
    return {
      metadata,
      status: { phase: status, conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }] },
    };
  },
  isPlain: () => true,
};

export const clusterOperatorBrief: Brief<ClusterOperatorObject> = {
  columns: ['name', 'available', 'progressing', 'degraded'],
  objectOf: (row) => ({
    metadata: { name: row['name'] ?? '' },
    status: { conditions: conditionsIn(row, 'Available', 'Progressing', 'Degraded') },
  }),
  isPlain: ({ status }) =>
    isSo(status?.conditions, 'Available', 'True') &&
    isSo(status?.conditions, 'Progressing', 'False') &&
    isSo(status?.conditions, 'Degraded', 'False'),
};

export const poolBrief: Brief<PoolObject> = {
  columns: ['name', 'updating', 'degraded'],
  objectOf: (row) => ({
    metadata: { name: row['name'] ?? '' },
    status: { conditions: conditionsIn(row, 'Updating', 'Degraded') },
  }),
  isPlain: ({ status }) =>
    isSo(status?.conditions, 'Updating', 'False') && isSo(status?.conditions, 'Degraded', 'False'),
};

/** The version column shows the last completed upgrade: the current version, unless an upgrade is in progress. */
export const clusterVersionBrief: Brief<ClusterVersionObject> = {
  columns: ['version', 'progressing'],
  objectOf: (row) => ({
    status: {
      history: row['version'] === undefined ? [] : [{ state: 'Completed', version: row['version'] }],
      conditions: conditionsIn(row, 'Progressing'),
    },
  }),
  isPlain: ({ status }) => status?.history?.length === 1 && isSo(status.conditions, 'Progressing', 'False'),
};

/** Stable states. A host in any other state counts as stuck. */
const settledStates = ['provisioned', 'externally provisioned', 'available', 'ready', 'unmanaged'];

export const hostBrief: Brief<BareMetalHostObject> = {
  columns: ['name', 'state', 'error'],
  objectOf: ({ name = '', state = '', error = '' }) => ({
    metadata: { name },
    status: { errorMessage: error, provisioning: { state } },
  }),
  isPlain: isHostSettled,
};

export function isHostSettled({ status = {} }: BareMetalHostObject): boolean {
  return (status.errorMessage ?? '') === '' && settledStates.includes(status.provisioning?.state ?? '');
}

function conditionsIn(row: Row, ...types: string[]): Condition[] {
  return types.flatMap((type) => {
    const status = row[type.toLowerCase()];
    return status === undefined ? [] : { type, status };
  });
}

function isSo(conditions: Condition[] | undefined, type: string, status: string): boolean {
  return conditions?.some((one) => one.type === type && one.status === status) ?? false;
}
