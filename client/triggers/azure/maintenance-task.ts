import { fieldsOf } from '../../../domain/people/input.ts';
import type { Answer } from '../api.ts';
import { errorAnswer } from './errors.ts';

/** Tasks that the resource provider handles itself. They must not be mistaken for `EtcdRecovery`. */
const elsewhere = [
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
export function refuseTask(body: unknown): Answer | undefined {
  const fields = fieldsOf(body);
  if (!fields)
    return errorAnswer(400, 'InvalidRequestContent', `The request body must be a JSON object. ${expected}`);
  const { properties = {}, ...others } = fields;
  const asked = fieldsOf(properties);
  if (!asked)
    return errorAnswer(
      400,
      'InvalidRequestContent',
      `The properties field must be an object. ${expected}`,
      'properties',
    );
  const { maintenanceTask: task, ...more } = asked;
  const [other] = [...Object.keys(others), ...Object.keys(more).map((key) => `properties.${key}`)];
  if (other !== undefined) {
    const message = `Only the maintenance task can be set on this server. No action was taken. ${expected}`;
    return errorAnswer(400, 'PropertyChangeNotAllowed', message, other.slice(0, 200));
  }
  if (task === 'EtcdRecovery') return undefined;
  if (typeof task === 'string' && elsewhere.includes(task)) {
    const message = `${task} must be sent to the resource provider. This server supports only EtcdRecovery.`;
    return errorAnswer(400, 'RequestNotAllowed', message, target);
  }
  const said = task === undefined ? 'No maintenance task specified' : 'Unknown maintenance task';
  return errorAnswer(400, 'InvalidParameter', `${said}. ${expected}`, target);
}
