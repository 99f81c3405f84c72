import { upTo } from '../../../run/context.ts';
import { listOf } from '../../../text.ts';
import { approvedInput, type QuorumContext, type QuorumStep } from '../context.ts';
import { masterCount, membersAtEnd, remainingAlarms, restartedApiServers } from '../plan/parameters.ts';
import { confirmations, lossText } from '../plan/text.ts';
import { restoreOn } from '../platforms.ts';

export const abortMeans =
  'the run stops without a rollback: masters that have not joined are left without etcd';

const start = (context: QuorumContext) =>
  context.pastPointOfNoReturn(
    () => context.activities.startQuorum(approvedInput(context), upTo(20)),
    abortMeans,
  );

const advice = () =>
  'Do not start etcd manually. If a master was only unreachable, restore SSH access and retry: the step first checks whether it already started etcd. If the old etcd cluster or a previously unreachable master is back, abort and start again.';

export const restore: QuorumStep = {
  id: 'restore',
  title: ({ pins }) => `Start the new cluster on ${pins.first}`,
  when: ({ pins }) => pins.restore !== undefined,
  text: ({ pins }) => ({
    sentence: `Start the new cluster on ${pins.first} with the restored data`,
    target: pins.first,
    changes: {
      what: 'cluster data',
      from: 'in quarantine',
      to: ['restored.', lossText(pins), ...confirmations(pins)].join(' '),
    },
    risk: 'break-glass',
    pointOfNoReturn: true,
    proof:
      'immediately before the start, every fenced master is still fenced, no unreachable master has returned, and no member has accepted a write since the plan was made',
  }),
  script: 'start-etcd.sh',
  run: async (context) => ({
    ...(await start(context)),
    lost: [lossText(context.plan.pins), ...(context.memory.changes ?? [])],
  }),
  advice,
  // The old data was moved back outside this run.
  retryFrom: { from: ['fence'], after: ['PreconditionFailed'] },
};

export const startMembers: QuorumStep = {
  id: 'start-members',
  title: ({ pins }) => `Start etcd on ${listOf(membersAtEnd(pins))}`,
  when: ({ pins }) => pins.restore === undefined,
  text: ({ pins }) => ({
    sentence: `Start etcd on ${listOf(membersAtEnd(pins))} with the existing data`,
    changes: {
      what: listOf(pins.asTheyAre.map(({ node, path }) => `${path} on ${node}`)),
      from: masterCount(pins) === 1 ? 'stopped' : 'no quorum',
      to: [
        `${masterCount(pins) === 1 ? 'running' : 'quorum'}; a quarantined directory is started from a copy.`,
        lossText(pins),
        ...confirmations(pins),
      ].join(' '),
    },
    risk: 'break-glass',
    pointOfNoReturn: true,
    proof:
      'immediately before the start, no member has a leader or has accepted a write since the plan was made',
  }),
  script: 'start-etcd.sh',
  run: start,
  advice,
};

export const api: QuorumStep = {
  id: 'api',
  title: 'Wait for the API',
  text: ({ pins }) => ({
    sentence: 'Wait for the API to respond and for etcd to have a leader',
    changes: [
      {
        what: `failed containers of ${restoreOn(pins).controlPlaneContainers}`,
        from: 'in restart backoff, which can take minutes',
        to: 'removed, so that the kubelet skips the backoff',
      },
      ...restartedApiServers(pins).map((node) => ({
        what: `kube-apiserver on ${node}`,
        from: 'caching the old data',
        to: 'restarted',
      })),
    ],
    undo: `not needed: ${restartedApiServers(pins).length > 0 ? 'other ' : ''}running containers are not affected`,
    proof:
      remainingAlarms(pins).length > 0
        ? 'etcd has a leader'
        : `the API serves a read ${masterCount(pins) === 1 ? 'from etcd' : 'that requires quorum'}, and etcd commits writes without an alarm`,
  }),
  script: 'wake-control-plane.sh',
  run: (context) =>
    context.activities.bringApiBack({ ...approvedInput(context), timeoutMs: 10 * 60_000 }, upTo(13)),
  advice: ({ pins: { first } }) =>
    `Do not move any old data back. On ${first}, check etcd and then kube-apiserver with \`crictl logs\`, and retry. If the API rejects the cpr credential, the restored data predates it: run \`cpr setup\` again.`,
};
