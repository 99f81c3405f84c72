import { seconds } from '../../operator/rules/conditions.ts';
import { type LabSettings, MASTERS } from '../../settings.ts';
import { MACHINE_NAMESPACE } from '../machines.ts';
import { machineName } from './machines.ts';
import { collection, customObject, type PlatformObject } from './object.ts';

export const HOSTS = collection('BareMetalHost', MACHINE_NAMESPACE);

/** One host per master. They are externally provisioned, so the controller only monitors them. */
export function bareMetalHosts(settings: LabSettings, now: Date): PlatformObject[] {
  return MASTERS.map((node, index) =>
    customObject('BareMetalHost', {
      metadata: { name: node, namespace: MACHINE_NAMESPACE },
      spec: {
        online: true,
        externallyProvisioned: true,
        bootMACAddress: `52:54:00:00:00:0${index + 1}`,
        bmc: { address: '', credentialsName: '' },
        consumerRef: {
          apiVersion: 'machine.openshift.io/v1beta1',
          kind: 'Machine',
          name: machineName(settings, node),
          namespace: MACHINE_NAMESPACE,
        },
      },
      status: hostStatus(now),
    }),
  );
}

export function hostStatus(now: Date, state = 'externally provisioned'): Record<string, unknown> {
  return {
    operationalStatus: 'OK',
    errorMessage: '',
    errorCount: 0,
    poweredOn: true,
    lastUpdated: seconds(now),
    provisioning: { ID: '', state },
    operationHistory: { register: { start: seconds(now), end: seconds(now) } },
  };
}
