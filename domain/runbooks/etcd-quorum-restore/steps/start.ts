import { etcdScripts, overrideKey } from '../../../cluster/etcd/names.ts';
import { listOf } from '../../../text.ts';
import {
  joining,
  masterCount,
  membersAtEnd,
  peerUrlOf,
  type QuorumStep,
  remainingAlarms,
  restartedApiServers,
} from '../plan/parameters.ts';
import { confirmations, lossText } from '../plan/text.ts';
import { restoreOn } from '../platforms.ts';

export const abortMeans =
  'the run stops without a rollback: masters that have not joined are left without etcd';

const advice = () =>
  'Do not start etcd manually. If a master was only unreachable, restore SSH access and retry: the step first checks whether it already started etcd. If the old etcd cluster or a previously unreachable master is back, abort and start again.';

export const restore: QuorumStep = {
  id: 'restore',
  title: ({ pins: params }) => `Start the new cluster on ${params.first}`,
  when: ({ pins: params }) => params.restore !== undefined,
  text: ({ pins: params }) => ({
    sentence: `Start the new cluster on ${params.first} with the restored data`,
    target: params.first,
    changes: {
      what: 'cluster data',
      from: 'in quarantine',
      to: ['restored.', lossText(params), ...confirmations(params)].join(' '),
    },
    risk: 'break-glass',
    pointOfNoReturn: true,
    proof:
      'immediately before the start, every fenced master is still fenced, no unreachable master has returned, and no member has accepted a write since the plan was made',
  }),
  script: 'start-etcd.sh',
  advice,
};

export const startMembers: QuorumStep = {
  id: 'start-members',
  title: ({ pins: params }) => `Start etcd on ${listOf(membersAtEnd(params))}`,
  when: ({ pins: params }) => params.restore === undefined,
  text: ({ pins: params }) => {
    const running = masterCount(params) === 1 ? 'running' : 'quorum';
    return {
      sentence: `Start etcd on ${listOf(membersAtEnd(params))} with the existing data`,
      changes: {
        what: listOf(params.asTheyAre.map(({ node, path }) => `${path} on ${node}`)),
        from: masterCount(params) === 1 ? 'stopped' : 'no quorum',
        to: [
          `${running}; a quarantined directory is started from a copy.`,
          lossText(params),
          ...confirmations(params),
        ].join(' '),
      },
      risk: 'break-glass',
      pointOfNoReturn: true,
      proof:
        'immediately before the start, no member has a leader or has accepted a write since the plan was made',
    };
  },
  script: 'start-etcd.sh',
  advice,
};

export const api: QuorumStep = {
  id: 'api',
  title: 'Wait for the API',
  text: ({ pins: params }) => {
    const other = restartedApiServers(params).length > 0 ? 'other ' : '';
    const read = masterCount(params) === 1 ? 'from etcd' : 'that requires quorum';
    return {
      sentence: 'Wait for the API to respond and for etcd to have a leader',
      changes: [
        {
          what: `failed containers of ${restoreOn(params).controlPlaneContainers}`,
          from: 'in restart backoff, which can take minutes',
          to: 'removed, so that the kubelet skips the backoff',
        },
        ...restartedApiServers(params).map((node) => ({
          what: `kube-apiserver on ${node}`,
          from: 'caching the old data',
          to: 'restarted',
        })),
      ],
      undo: `not needed: ${other}running containers are not affected`,
      proof:
        remainingAlarms(params).length > 0
          ? 'etcd has a leader'
          : `the API serves a read ${read}, and etcd commits writes without an alarm`,
    };
  },
  script: 'wake-control-plane.sh',
  advice: ({ pins: { first } }) =>
    `Do not move any old data back. On ${first}, check etcd and then kube-apiserver with \`crictl logs\`, and retry. If the API rejects the cpr credential, the restored data predates it: run \`cpr setup\` again.`,
};

export const join: QuorumStep = {
  id: 'join',
  title: ({ pins: params }) => `Add ${listOf(joining(params))} to the new cluster`,
  when: ({ pins: params }) => joining(params).length > 0 && restoreOn(params).joinStep === join.id,
  text: ({ pins: params }) => {
    const inTurn = joining(params).length > 1 ? ', one at a time' : '';
    return {
      sentence: `Add ${listOf(joining(params))} to the new cluster through the operator${inTurn}`,
      changes: [
        ...joining(params).map((node) => ({
          what: `etcd on ${node}`,
          from: 'no manifest, no data',
          to: 'a learner, promoted as soon as it has caught up',
        })),
        {
          what: `${overrideKey} and forceRedeploymentReason of etcds/cluster`,
          from: 'current values',
          to: 'set only if a master needs a new revision; the override is temporary and lasts until that revision exists',
        },
      ],
      undo: 'not needed: the members stay, and a watchdog reverts the override',
      proof: `${params.first} lists each of them as a voter`,
    };
  },
  script: 'release-etcd.sh',
  alsoRuns: ['promote-learner.sh', 'wake-control-plane.sh'],
  advice: ({ pins: { first } }) =>
    `etcd is serving on ${first}. The operator adds a master only if its kubelet can reach the API and its Machine has the right address. Run \`cpr diagnose\` to see what is missing, then retry. To continue manually, copy etcd-pod.yaml from the quarantine directory to /etc/kubernetes/manifests, one master at a time.`,
};

export const addMembers: QuorumStep = {
  id: 'add-members',
  title: ({ pins: params }) => `Add ${listOf(joining(params))} to the new cluster`,
  when: ({ pins: params }) => joining(params).length > 0 && restoreOn(params).joinStep === addMembers.id,
  text: ({ pins: params }) => ({
    sentence: `Add ${listOf(joining(params))} to the new cluster, each as a learner that is promoted once it has caught up`,
    changes: joining(params).map((node) => ({
      what: `etcd on ${node}`,
      from: 'no manifest, no data',
      to: `a voter at ${peerUrlOf(params, node)}. Its manifest joins the existing cluster, and its API server is restarted`,
    })),
    undo: 'not needed: the members stay',
    proof: `${params.first} lists each of them as a voter`,
  }),
  script: etcdScripts.join,
  alsoRuns: [etcdScripts.addLearner, 'promote-learner.sh'],
  advice: ({ pins: params }) =>
    `etcd is serving on ${params.first}. Check etcd on the joining master with \`crictl logs\`, and its connection to ${peerUrlOf(params, params.first)}. Its etcd must not be of an older minor version. Then retry. Do not put a quarantined manifest back: without data, it can start a second cluster.`,
};
