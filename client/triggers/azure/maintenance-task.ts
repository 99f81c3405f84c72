import { fieldsOf } from '../../../domain/approvals/input.ts';
import type { ApiResponse } from '../api.ts';
import { errorResponse } from './errors.ts';

/** Tasks that the resource provider handles itself. They must not be mistaken for `EtcdRecovery`. */
const providerTasks = [
  'Everything',
  'OperatorUpdate',
  'CertificatesRenewal',
  'SyncClusterObject',
  'MigrateLoadBalancer',
  'Pending',
  'None',
  'CustomerActionNeeded',
];

const target = 'properties.maintenanceTask';
const expected = 'Send {"properties":{"maintenanceTask":"EtcdRecovery"}}.';

/** Returns undefined if the body requests `EtcdRecovery` and nothing else. */
export function refuseTask(body: unknown): ApiResponse | undefined {
  const fields = fieldsOf(body);
  if (!fields)
    return errorResponse(400, 'InvalidRequestContent', `The request body must be a JSON object. ${expected}`);
  const { properties = {}, ...others } = fields;
  const requested = fieldsOf(properties);
  if (!requested)
    return errorResponse(
      400,
      'InvalidRequestContent',
      `The properties field must be an object. ${expected}`,
      'properties',
    );
  const { maintenanceTask: task, ...more } = requested;
  const [other] = [...Object.keys(others), ...Object.keys(more).map((key) => `properties.${key}`)];
  if (other !== undefined) {
    const message = `Only the maintenance task can be set on this server. No action was taken. ${expected}`;
    return errorResponse(400, 'PropertyChangeNotAllowed', message, other.slice(0, 200));
  }
  if (task === 'EtcdRecovery') return undefined;
  if (typeof task === 'string' && providerTasks.includes(task)) {
    const message = `${task} must be sent to the resource provider. This server supports only EtcdRecovery.`;
    return errorResponse(400, 'RequestNotAllowed', message, target);
  }
  const problem = task === undefined ? 'No maintenance task specified' : 'Unknown maintenance task';
  return errorResponse(400, 'InvalidParameter', `${problem}. ${expected}`, target);
}
