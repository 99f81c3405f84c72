import {
  parseClusterOperator,
  parseHosts,
  parseMetal3,
  parseStaticPodOperator,
} from '../../../activities/cluster/platform/parse-operators.ts';
import {
  parseClusterVersion,
  parsePool,
  parseRemediators,
} from '../../../activities/cluster/platform/parse-platform.ts';
import type { PlatformView } from '../../../domain/cluster/platform-view.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import type { Collected } from '../read/collect.ts';
import { unreachedIn } from '../read/logs/operator-log.ts';
import type { KubernetesObject } from '../read/objects/objects.ts';
import { objectsOf, operatorKinds, readingOf, readingOfOne, sources } from './objects.ts';

/** The status of the platform operators when the must-gather was collected. */
export function observePlatform(collected: Collected, masters: string[]): PlatformView {
  return {
    operators: staticPodOperators(collected),
    clusterOperators: readingOf(collected, 'ClusterOperator', (objects) => objects.map(parseClusterOperator)),
    metal3: metal3In(collected),
    remediators: remediatorsIn(collected, masters),
    version: readingOfOne(collected, 'ClusterVersion', parseClusterVersion),
    hosts: hostsIn(collected),
    unreached: unreachedBy(collected),
    pools: readingOf(collected, 'MachineConfigPool', (objects) => objects.map(parsePool)),
  };
}

/** Returns the operators that are present; a missing one does not invalidate the others. */
function staticPodOperators(collected: Collected): PlatformView['operators'] {
  const found = operatorKinds.flatMap(([kind, name]) =>
    objectsOf(collected, kind).map((object) => parseStaticPodOperator(name, object)),
  );
  const source = 'cluster-scoped-resources/operator.openshift.io';
  return found.length === 0
    ? unknown('the must-gather has no static pod operators', source)
    : known(found, source);
}

function unreachedBy({ etcdOperatorLog }: Collected): NonNullable<PlatformView['unreached']> {
  const source = 'namespaces/openshift-etcd-operator/pods/*/etcd-operator/etcd-operator/logs/current.log';
  return etcdOperatorLog
    ? known(unreachedIn(etcdOperatorLog), source)
    : unknown("the must-gather does not include the etcd operator's log", source);
}

/** Only bare-metal platforms have BareMetalHosts. */
function hostsIn(collected: Collected): NonNullable<PlatformView['hosts']> {
  const hosts = objectsOf(collected, 'BareMetalHost');
  return hosts.length === 0
    ? known('none', sources.BareMetalHost)
    : readingOf(collected, 'BareMetalHost', parseHosts);
}

function metal3In(collected: Collected): PlatformView['metal3'] {
  const deployments = objectsOf(collected, 'Deployment');
  const metal3 = deployments.find(({ metadata }) => metadata?.name === 'metal3');
  if (deployments.length === 0) return unknown('the must-gather has no Deployments', sources.Deployment);
  if (!metal3) return known('none', sources.Deployment);
  const pods = objectsOf(collected, 'Pod').filter(({ metadata }) => metadata?.name?.startsWith('metal3-'));
  return known(parseMetal3(metal3, pods), sources.Deployment);
}

/** If Machines were gathered, any health checks would have been gathered too. */
function remediatorsIn(collected: Collected, masters: string[]): PlatformView['remediators'] {
  const machines = objectsOf(collected, 'Machine');
  const machineChecks = objectsOf(collected, 'MachineHealthCheck');
  const nodeChecks = objectsOf(collected, 'NodeHealthCheck');
  const source = sources.MachineHealthCheck;
  if (machines.length + machineChecks.length + nodeChecks.length === 0)
    return unknown('the must-gather has no node health checks', source);
  const labelsOf = (objects: KubernetesObject[]) =>
    objects.length < masters.length ? undefined : objects.map(({ metadata }) => metadata?.labels ?? {});
  const ofMasters = machines.filter(({ status }) => masters.includes(status?.nodeRef?.name ?? ''));
  const nodes = objectsOf(collected, 'Node').filter(({ metadata }) => masters.includes(metadata?.name ?? ''));
  return known(
    parseRemediators({
      machineChecks,
      nodeChecks,
      machineLabels: labelsOf(ofMasters),
      nodeLabels: labelsOf(nodes),
    }),
    source,
  );
}
