import { type Subject, subjects } from '../../../cluster/host/host.ts';
import type { MasterObservation } from '../../../cluster/observation.ts';
import { valueOf } from '../../../cluster/reading.ts';
import { listOf } from '../../../text.ts';
import type { FindingDefinition } from '../../definition.ts';

const defaultRoles = {
  fix: 'The API server restores its default roles and bindings when it starts, so restart it.',
  command: "sudo crictl stop $(sudo crictl ps -q --name '^kube-apiserver$')",
};

const permissions: Record<Subject, { denied: string; fix: string; command: string }> = {
  scheduler: { denied: 'the scheduler may not bind pods to nodes', ...defaultRoles },
  controllers: {
    denied: 'the controller manager may not request tokens for its controllers',
    ...defaultRoles,
  },
  administrators: {
    denied: 'admin.conf has no permissions',
    fix: 'Create the ClusterRoleBinding kubeadm:cluster-admins again, unless it was deleted to revoke admin.conf.',
    command:
      'sudo kubectl --kubeconfig /etc/kubernetes/super-admin.conf create clusterrolebinding kubeadm:cluster-admins --clusterrole cluster-admin --group kubeadm:cluster-admins',
  },
};

/** Missing permissions cause these findings only if cpr's own credential is affected. */
const failedReads = ['NodeNotReady', 'WorkersNotReady', 'PodLogsUnavailable', 'RightsMissing'];

/** Findings about the roles and bindings that the API server and the installer create. */
export const authorizationFindings = {
  DefaultPermissionsMissing: {
    headline: 'a default role or binding is missing',
    breaks: 'permissions',
    symptomOf: 'etcd',
    find: ({ observation: { masters } }) => {
      const denied = subjects.filter((subject) => isDenied(subject, masters));
      const master = masters.find((one) => unauthorizedOn(one) !== undefined);
      if (denied.length === 0 || !master) return undefined;
      const missing = denied.map((subject) => permissions[subject]);
      return {
        severity: 'critical',
        sentence: `${listOf(missing.map((one) => one.denied))}, because a ClusterRole or ClusterRoleBinding was changed or deleted`,
        evidence: missing.map((one) => ({
          fact: `SubjectAccessReview: ${one.denied}`,
          source: master.host?.source ?? '',
        })),
        fix: [...new Set(missing.map(({ fix }) => fix))].join(' '),
        commands: [...new Set(missing.map(({ command }) => command))].toReversed(),
        commandsOn: denied.includes('administrators') ? masters[0]!.name : master.name,
        ...(!denied.includes('administrators') && { doesNotExplain: failedReads }),
      };
    },
  },
} satisfies Record<string, FindingDefinition>;

/** An API server that is not ready may not have loaded the roles yet. */
function unauthorizedOn({ apiServer, host }: MasterObservation): Subject[] | undefined {
  return valueOf(apiServer)?.healthy ? valueOf(host)?.unauthorized : undefined;
}

function isDenied(subject: Subject, masters: MasterObservation[]): boolean {
  // OpenShift and clusters before Kubernetes 1.29 never had that binding, so a request must have failed too.
  const isNeeded =
    subject !== 'administrators' ||
    masters.some(({ node }) => !node.known && node.why.includes('User "kubernetes-admin" cannot'));
  return isNeeded && masters.some((master) => unauthorizedOn(master)?.includes(subject));
}
