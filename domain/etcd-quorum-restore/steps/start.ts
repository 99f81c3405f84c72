import { listOf } from '../../text.ts';
import { membersAtEnd, remainingAlarms } from '../plan/pins.ts';
import { confirmations, lossText } from '../plan/words.ts';
import { approved, type QuorumStage, type QuorumStep, upTo } from '../stage.ts';

export const abortMeans =
  'nothing more is done, and nothing is put back: masters that have not joined stay without etcd';

const start = (stage: QuorumStage) =>
  stage.beyondReturn(() => stage.do.startQuorum(approved(stage), upTo(20)), abortMeans);

const advice = () =>
  'Start no etcd by hand. If a master only did not answer, bring ssh back and retry: the step first looks whether it has started etcd. If the quorum or a silent master is back, abort and start again.';

export const restore: QuorumStep = {
  id: 'restore',
  title: ({ pins }) => `Start the new cluster on ${pins.first}`,
  needed: ({ pins }) => pins.restore !== undefined,
  text: ({ pins }) => ({
    sentence: `Start etcd on ${pins.first} with the restored data`,
    target: pins.first,
    changes: {
      what: 'the data of the cluster',
      from: 'in quarantine',
      to: ['restored.', lossText(pins), ...confirmations(pins)].join(' '),
    },
    risk: 'break-glass',
    pointOfNoReturn: true,
    proof:
      'directly before, every fence holds on its master, no silent master is back, and no member has taken a write since the plan',
  }),
  script: 'start-etcd.sh',
  act: async (stage) => ({
    ...(await start(stage)),
    lost: [lossText(stage.plan.pins), ...(stage.memory.changes ?? [])],
  }),
  advice,
  // Somebody has put old data back.
  startsOver: { from: ['fence'], after: ['PreconditionFailed'] },
};

export const startMembers: QuorumStep = {
  id: 'start-members',
  title: ({ pins }) => `Start etcd on ${listOf(membersAtEnd(pins))}`,
  needed: ({ pins }) => pins.restore === undefined,
  text: ({ pins }) => ({
    sentence: `Start the members on ${listOf(membersAtEnd(pins))} as they are`,
    changes: {
      what: listOf(pins.asTheyAre.map(({ node, path }) => `${path} on ${node}`)),
      from: 'no quorum',
      to: [
        'a quorum; of a directory that was set aside a copy is started.',
        lossText(pins),
        ...confirmations(pins),
      ].join(' '),
    },
    risk: 'break-glass',
    pointOfNoReturn: true,
    proof: 'directly before, no member has a leader or has taken a write since the plan',
  }),
  script: 'start-etcd.sh',
  act: start,
  advice,
};

export const api: QuorumStep = {
  id: 'api',
  title: 'Bring the API back',
  text: ({ pins }) => ({
    sentence: 'Wait until etcd has a leader and the API answers',
    changes: {
      what: 'containers of kube-apiserver, kube-controller-manager, kube-scheduler and the etcd operator that have failed',
      from: 'the kubelet waits for minutes before it starts others',
      to: 'removed, so that it does not wait',
    },
    undo: 'not needed: nothing that runs is touched',
    proof:
      remainingAlarms(pins).length > 0
        ? 'etcd has a leader'
        : 'the API answers a read that needs a quorum, and etcd commits writes without an alarm',
  }),
  script: 'wake-control-plane.sh',
  act: (stage) => stage.do.bringApiBack({ ...approved(stage), timeoutMs: 10 * 60_000 }, upTo(13)),
  advice: ({ pins: { first } }) =>
    `Put no old data back. On ${first}, read \`crictl logs\` of etcd, then of kube-apiserver, and retry. If the API refuses the credential of cpr, the data is older than that: run \`cpr setup\` again.`,
};
