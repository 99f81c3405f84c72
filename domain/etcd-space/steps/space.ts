import type { ActResult } from '../../run/acts.ts';
import type { Takes } from '../../run/stage.ts';
import { spaceScripts } from '../scripts.ts';
import type { SpaceStage, SpaceStep } from '../stage.ts';
import { abortMeans } from './history.ts';

/** A member answers nothing while it copies its database: six seconds for two gigabytes on a good disk, minutes on a bad one. */
const defragmentTakes: Takes = { startToCloseTimeout: '35m', scheduleToCloseTimeout: '2h' };
const settleMs = 5 * 60_000;
/** At the end every member reads all of its data once, to compare it. */
const compareMinutes = 15;

export const defragment: SpaceStep = {
  id: 'defragment',
  title: 'Defragment the members, one after another',
  text: ({ pins: { members } }) => ({
    sentence: 'Defragment one member of etcd after another, the leader last',
    changes: members.map(({ node }) => ({
      what: `/var/lib/etcd/member/snap/db on ${node}`,
      from: 'with the space that its history took',
      to: 'written anew without it; that member answers nobody for some seconds',
    })),
    undo: 'not needed: the data stays the same',
    proof: 'no file is larger than what it holds, and after each the others went on answering',
  }),
  script: spaceScripts.defragment,
  act: defragmentAll,
  advice: ({ pins: { members } }) =>
    `Restart and defragment no other member yet. Check that etcd answers, and that /var/lib/etcd has room, on ${members.map(({ node }) => node).join(', ')}. If a defragmentation has failed, restart that member even if it looks healthy: etcd 3.5 may end at its next write. If the liveness probe restarted it, see \`cpr explain EtcdSpace\`. When all answer, retry. Members that are done are left alone.`,
};

async function defragmentAll(stage: SpaceStage): Promise<ActResult> {
  const { cluster, pins } = stage.plan;
  const { length: count } = pins.members;
  let done = 0;
  // One more for the answer that there is none left.
  for (let number = 1; number <= count + 1; number++) {
    const note = number <= count ? `member ${number} of ${count}` : 'is there any left?';
    // An abort counts between two members: each may take minutes.
    const one = await stage.beyondReturn(
      () => stage.do.defragmentNext({ cluster, pins }, { ...defragmentTakes, note }),
      abortMeans,
    );
    if (one.changed) {
      done += 1;
      stage.tell(one.sentence);
    }
    if (one.done && done === 0) return one;
    if (one.done)
      return {
        changed: true,
        sentence: `Defragmented ${done} of ${count} members; no other has free space to give back.`,
      };
  }
  throw stage.fail('every member was defragmented, and there is still one whose file is too large');
}

export const disarm: SpaceStep = {
  id: 'disarm',
  title: 'Disarm the alarm, so that etcd takes writes again',
  text: ({ cluster }) => ({
    sentence: 'Disarm the alarm NOSPACE',
    changes: { what: `alarms of etcd in ${cluster}`, from: 'NOSPACE', to: 'none' },
    undo: 'not needed: etcd raises it again as soon as a file reaches its quota',
    proof: 'etcd lists no alarm',
  }),
  script: spaceScripts.disarm,
  act: (stage) => {
    const { cluster, pins } = stage.plan;
    return stage.do.disarmNoSpace({ cluster, pins });
  },
  // Somebody has filled it again meanwhile, or one member was left out.
  startsOver: { from: ['compact'], after: ['PreconditionFailed'] },
};

export const verify: SpaceStep = {
  id: 'verify',
  title: 'Check that etcd takes writes, and that it stays so',
  text: () => ({
    sentence: 'Verify that etcd commits writes, and that the alarm stays away',
    proof: 'all of what stands below under proof, held for the soak time',
  }),
  script: spaceScripts.measure,
  alsoRuns: [spaceScripts.hash],
  verifies: true,
  act: async (stage) => {
    const { plan, soakMs } = stage;
    const { cluster, pins } = plan;
    const timeoutMs = settleMs + soakMs;
    const minutes = Math.ceil(timeoutMs / 60_000) + compareMinutes;
    const takes: Takes = { startToCloseTimeout: `${minutes}m`, scheduleToCloseTimeout: `${2 * minutes}m` };
    const { outlook, ...proved } = await stage.do.proveSpace({ cluster, pins, soakMs, timeoutMs }, takes);
    return { ...proved, next: outlook };
  },
  // The alarm is back: somebody writes faster than that, and all of it is needed once more.
  startsOver: { from: ['compact'] },
};
