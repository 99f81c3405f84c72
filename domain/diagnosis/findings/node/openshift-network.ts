import { hasMisselectedAddress } from '../../../cluster/etcd/assessment/fault.ts';
import type { ContainerState } from '../../../cluster/host/programs.ts';
import type { MasterObservation } from '../../../cluster/observation.ts';
import { evidenceFrom, valueOf } from '../../../cluster/reading.ts';
import { hasOwnFiles } from '../../../platform/index.ts';
import { listOf } from '../../../text.ts';
import { describeContainer } from '../../causes/own-errors.ts';
import type { FindingDefinition, Occurrence } from '../../definition.ts';
import { hasOwnCrash, isCrashLooping } from '../../programs.ts';

/** Faults in the way that an OpenShift master joins the site's network. They depend on the site, so no runbook applies. */
export const openShiftNetworkFindings = {
  NodeAddressMisselected: {
    headline: 'NODE chose the wrong one of its addresses',
    breaks: 'network',
    explainsAll: true,
    find: ({ etcd, observation }) => {
      const { fault } = etcd ?? {};
      const master = etcd?.observation.masters.find(({ name }) => name === fault?.node);
      if (!fault?.address || !master || hasOwnFiles(observation) || !hasMisselectedAddress(fault, master))
        return undefined;
      const { from, to } = fault.address;
      return {
        severity: 'critical',
        node: master.name,
        sentence: `${master.name} registered with the address ${to}, although it still has ${from}, which its etcd member uses`,
        evidence: fault.signals.map(({ fact, source }) => ({ fact, source })),
        fix: `Name the right network in a hint, and reboot the node. Do not approve its new CSRs. If the move is intended, remove ${from} from the machine instead.`,
        commands: [
          'sudo journalctl -b -u nodeip-configuration',
          `echo NODEIP_HINT=${from} | sudo tee /etc/default/nodeip-configuration`,
          'sudo systemctl reboot',
        ],
      };
    },
  },
  EndpointPodFailing: {
    headline: 'a pod that provides api-int is failing',
    symptomOf: 'kubelet',
    find: ({ observation: { masters } }) =>
      (Object.keys(endpointPods) as EndpointPod[]).flatMap((pod) => {
        const failing = masters.flatMap((master) => {
          const container = failedContainerIn(pod, master);
          return container ? { master, container } : [];
        });
        if (failing.length === 0) return [];
        // Only a fault on every master can explain a cluster-wide outage.
        const groups = failing.length === masters.length ? [failing] : failing.map((one) => [one]);
        return groups.map((group) => endpointPodFault(pod, group, group.length === masters.length));
      }),
  },
} satisfies Record<string, FindingDefinition>;

/** The static pods of installer-provisioned clusters on premises, and what each does. */
const endpointPods = {
  keepalived: 'holds the virtual IP address of the API',
  haproxy: 'forwards connections from the virtual IP address to the API servers',
  coredns: 'resolves api-int for its node',
};
type EndpointPod = keyof typeof endpointPods;

/** The init containers of these pods render their configuration, and normally have exited. */
function failedContainerIn(
  pod: EndpointPod,
  { name, programs }: MasterObservation,
): ContainerState | undefined {
  return (valueOf(programs)?.containers ?? [])
    .filter((one) => /^openshift-\w+-infra$/.test(one.namespace) && one.pod === `${pod}-${name}`)
    .find((one) => (one.running ? one.restarts >= 3 && hasOwnCrash(one) : isCrashLooping(one)));
}

function endpointPodFault(
  pod: EndpointPod,
  failing: { master: MasterObservation; container: ContainerState }[],
  isEverywhere: boolean,
): Occurrence {
  const { master, container } = failing[0]!;
  const nodes = listOf(failing.map((one) => one.master.name));
  const errors = evidenceFrom(master.programs?.source ?? '', [describeContainer(container)]);
  return {
    severity: isEverywhere ? 'critical' : 'warning',
    ...(!isEverywhere && { node: master.name }),
    headline: `${pod} on ${nodes} is failing`,
    sentence: `the static pod ${pod}, which ${endpointPods[pod]}, keeps failing on ${nodes}`,
    evidence: [],
    errors,
    ...(!isEverywhere && pod !== 'coredns' && { doesNotExplain: ['KubeletCutOff'] }),
    fix: `Correct what its log reports. The pod renders its configuration from the node's addresses and from the virtual IP addresses in \`oc get infrastructure cluster -o yaml\`.`,
    commands: [`sudo sh -c 'tail /var/log/pods/${container.namespace}_${pod}-*/${container.name}/*.log'`],
    commandsOn: master.name,
  };
}
