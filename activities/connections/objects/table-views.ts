import { clientSigner, servingSigner } from '../../../domain/cluster/kubelet/names.ts';
import type { Row, TableView } from './lists.ts';
import type { ApiServiceObject, Condition, CsrObject, NodeObject, PodObject } from './objects.ts';
import type {
  BareMetalHostObject,
  ClusterOperatorObject,
  ClusterVersionObject,
  PoolObject,
} from './platform-objects.ts';

/** How each kind is built from a table row, and which objects need no full read. */

/** Example: `Ready,SchedulingDisabled`. A row does not distinguish a NotReady kubelet from an unresponsive one. */
export const nodeTableView: TableView<NodeObject> = {
  columns: ['name', 'status', 'roles'],
  objectOf({ name = '', status = '', roles = '' }) {
    const states = status.split(',');
    const own = roles.split(',').map((role) => [`node-role.kubernetes.io/${role}`, '']);
    return {
      metadata: { name, labels: Object.fromEntries(own) as Record<string, string> },
      spec: { unschedulable: states.includes('SchedulingDisabled') },
      status: { conditions: [{ type: 'Ready', status: states.includes('Ready') ? 'True' : 'Unknown' }] },
    };
  },
  isRowSufficient: ({ status }) => hasCondition(status?.conditions, 'Ready', 'True'),
};

/** Example: `Approved,Issued`. Pending kubelet CSRs are read in full, because their subject names the node. */
export const csrTableView: TableView<CsrObject> = {
  columns: ['name', 'signername', 'requestor', 'condition'],
  objectOf: ({ name = '', signername = '', requestor = '', condition = '' }) => ({
    metadata: { name },
    spec: { signerName: signername, username: requestor },
    status: { conditions: condition.split(',').flatMap((type) => (type === 'Pending' ? [] : { type })) },
  }),
  isRowSufficient: ({ spec, status }) =>
    status?.conditions?.length !== 0 || ![clientSigner, servingSigner].includes(spec?.signerName ?? ''),
};

/** The metadata identifies the pod's manifest and shows when the kubelet last wrote its status. */
export const podTableView: TableView<PodObject> = {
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
  isRowSufficient: () => true,
};

/** Examples: `True`, `False (MissingEndpoints)`. */
export const apiServiceTableView: TableView<ApiServiceObject> = {
  columns: ['name', 'available'],
  objectOf({ name = '', available = '' }) {
    const [status = '', reason = ''] = available.split(/ \(|\)/);
    return { metadata: { name }, status: { conditions: [{ type: 'Available', status, reason }] } };
  },
  isRowSufficient: ({ status }) => !hasCondition(status?.conditions, 'Available', 'False'),
};

export const clusterOperatorTableView: TableView<ClusterOperatorObject> = {
  columns: ['name', 'available', 'progressing', 'degraded'],
  objectOf: (row) => ({
    metadata: { name: row['name'] ?? '' },
    status: { conditions: conditionsIn(row, 'Available', 'Progressing', 'Degraded') },
  }),
  isRowSufficient: ({ status }) =>
    hasCondition(status?.conditions, 'Available', 'True') &&
    hasCondition(status?.conditions, 'Progressing', 'False') &&
    hasCondition(status?.conditions, 'Degraded', 'False'),
};

export const poolTableView: TableView<PoolObject> = {
  columns: ['name', 'updating', 'degraded'],
  objectOf: (row) => ({
    metadata: { name: row['name'] ?? '' },
    status: { conditions: conditionsIn(row, 'Updating', 'Degraded') },
  }),
  isRowSufficient: ({ status }) =>
    hasCondition(status?.conditions, 'Updating', 'False') &&
    hasCondition(status?.conditions, 'Degraded', 'False'),
};

/** The version column shows the last completed upgrade: the current version, unless an upgrade is in progress. */
export const clusterVersionTableView: TableView<ClusterVersionObject> = {
  columns: ['version', 'progressing'],
  objectOf: (row) => ({
    status: {
      history: row['version'] === undefined ? [] : [{ state: 'Completed', version: row['version'] }],
      conditions: conditionsIn(row, 'Progressing'),
    },
  }),
  isRowSufficient: ({ status }) =>
    status?.history?.length === 1 && hasCondition(status.conditions, 'Progressing', 'False'),
};

/** Stable states. A host in any other state counts as stuck. */
const settledStates = ['provisioned', 'externally provisioned', 'available', 'ready', 'unmanaged'];

export const hostTableView: TableView<BareMetalHostObject> = {
  columns: ['name', 'state', 'error'],
  objectOf: ({ name = '', state = '', error = '' }) => ({
    metadata: { name },
    status: { errorMessage: error, provisioning: { state } },
  }),
  isRowSufficient: isHostSettled,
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

function hasCondition(conditions: Condition[] | undefined, type: string, status: string): boolean {
  return conditions?.some((one) => one.type === type && one.status === status) ?? false;
}
