import { parseUnavailableApis } from '../../../activities/cluster/control-plane/parse/functions.ts';
import {
  parseCsr,
  parseMirrorPods,
  parseNode,
  parseOperatorPods,
  parsePendingCsrs,
} from '../../../activities/cluster/control-plane/parse/objects.ts';
import { whyUnparsable } from '../../../activities/cluster/control-plane/readings.ts';
import {
  parseEtcdPod,
  parseMachine,
  parseNode as parseMaster,
} from '../../../activities/cluster/etcd/parse/master.ts';
import {
  parseClusterOperator,
  parseHosts,
  parseMetal3,
  parseStaticPodOperator,
} from '../../../activities/cluster/platform/parse-operators.ts';
import { parsePool, parseRemediators } from '../../../activities/cluster/platform/parse-platform.ts';
import type { Collected } from '../read/collect.ts';
import type { KubernetesObject } from '../read/objects/objects.ts';
import type { Kind, Objects } from './objects.ts';

/** Drops objects that cannot be parsed, so that one bad object does not hide all others of its kind. */
export function dropBroken(collected: Collected, damaged: (what: string) => void): void {
  for (const [kind, parse] of Object.entries(parsers) as [Kind, (object: unknown) => unknown][]) {
    const objects = collected.objects.get(kind) ?? new Map<string, KubernetesObject>();
    for (const [key, object] of objects) {
      try {
        parse(object);
      } catch (error) {
        objects.delete(key);
        damaged(`${kind} ${object.metadata?.name}: ${whyUnparsable(error)}`);
      }
    }
  }
}

const health = { machineChecks: [], nodeChecks: [], machineLabels: undefined, nodeLabels: undefined };

const parsers: { [K in Kind]: (object: Objects[K]) => unknown } = {
  APIService: (service) => parseUnavailableApis([service]),
  BareMetalHost: (host) => parseHosts([host]),
  CertificateSigningRequest: (request) => [parseCsr(request), parsePendingCsrs([request])],
  ClusterOperator: parseClusterOperator,
  // Its parser reports missing fields itself; a cluster being installed has no history yet.
  ClusterVersion: () => {},
  Deployment: (deployment) => parseMetal3(deployment, []),
  Etcd: (operator) => parseStaticPodOperator('etcd', operator),
  Infrastructure: ({ status }) => {
    const names = [status?.apiServerInternalURI, status?.apiServerURL, status?.infrastructureName];
    if (names.some((name) => name !== undefined && typeof name !== 'string'))
      throw new Error('a name is not a string');
  },
  KubeAPIServer: (operator) => parseStaticPodOperator('kubeapiserver', operator),
  KubeControllerManager: (operator) => parseStaticPodOperator('kubecontrollermanager', operator),
  KubeScheduler: (operator) => parseStaticPodOperator('kubescheduler', operator),
  Machine: (machine) => parseMachine([machine], { name: machine.status?.nodeRef?.name ?? '' }),
  MachineConfigPool: parsePool,
  MachineHealthCheck: (check) => parseRemediators({ ...health, machineChecks: [check] }),
  Node: (node) => [parseNode(node), parseMaster(node)],
  NodeHealthCheck: (check) => parseRemediators({ ...health, nodeChecks: [check] }),
  Pod: (pod) => [
    parseMirrorPods([pod]),
    parseOperatorPods([pod], pod.spec?.nodeName ?? ''),
    parseEtcdPod([pod], (pod.metadata?.name ?? '').replace(/^etcd-/, '')),
  ],
  Secret: () => {},
};
