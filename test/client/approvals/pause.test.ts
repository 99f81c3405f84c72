import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { failure } from '../../../client/failure.ts';
import type { Gateway, PauseGateway } from '../../../client/gateway.ts';
import type {
  PauseReading,
  PauseRequest,
  PauseState,
  ResumeRequest,
} from '../../../domain/approvals/pause.ts';
import { cpr } from '../support/console.ts';
import { runThrough } from '../support/runs.ts';
import { acting, activePause, waiting } from '../support/states.ts';

const on: PauseReading = { state: 'on', brake: activePause };
const off: PauseReading = { state: 'off' };

describe('cpr pause', () => {
  it('pauses recoveries as the current user without prompting', async () => {
    const { gateway, requests } = fakePauseGateway({ pause: async () => 'on' });
    const { code, out } = await cpr("pause lab --reason 'switch is being replaced'", gateway);
    assert.equal(code, 0);
    assert.match(out, /^lab: recoveries paused; .*cpr resume lab/);
    assert.deepEqual(requests, [{ cluster: 'lab', by: 'anna@bastion', reason: 'switch is being replaced' }]);
  });

  it('requires either a cluster or --all', async () => {
    const { gateway, requests } = fakePauseGateway({ pause: async () => 'on' });
    const { code, err } = await cpr("pause --reason 'x'", gateway);
    assert.equal(code, 2);
    assert.match(err, /--all/);
    assert.equal((await cpr("pause lab --all --reason 'x'", gateway)).code, 2);
    assert.deepEqual(requests, []);
  });

  it('pauses every cluster in the inventory with --all, and shows each result', async () => {
    const { gateway, requests } = fakePauseGateway({
      pause: async ({ cluster }) => {
        if (cluster === 'lab') throw failure('RefusedByRun', { what: 'It is not signed.' });
        return 'on';
      },
    });
    const { code, out } = await cpr("pause --all --reason 'stop'", gateway);
    assert.equal(code, 5, 'one cluster failed');
    assert.match(out, /lab: failed; It is not signed/);
    assert.match(out, /prod-eu-1: recoveries paused;/);
    assert.deepEqual(
      requests.map(({ cluster }) => cluster),
      ['lab', 'prod-eu-1'],
    );
  });

  it('shows who already paused recoveries, and since when in local time', async () => {
    const { gateway } = fakePauseGateway({ pause: async () => 'on already', read: async () => on });
    const { code, out } = await cpr("pause lab --reason 'x'", gateway);
    assert.equal(code, 0);
    assert.match(out, /already paused.*04:01 CET.*olga: the switch/);
  });

  it('fails if the existing pause was resumed concurrently', async () => {
    const { gateway } = fakePauseGateway({ pause: async () => 'on already', read: async () => off });
    const { code, out } = await cpr("pause lab --reason 'x'", gateway);
    assert.equal(code, 1);
    assert.match(out, /been resumed/);
  });

  it('fails if no worker has confirmed the pause', async () => {
    const { gateway } = fakePauseGateway({ pause: async () => 'unconfirmed' });
    const { code, out } = await cpr("pause lab --reason 'x'", gateway);
    assert.equal(code, 1);
    assert.match(out, /not yet confirmed/);
  });
});

describe('cpr resume', () => {
  it('resumes recoveries, and shows which run continues with which step', async () => {
    const { gateway, releases } = fakePauseGateway({ read: async () => on });
    const held = { ...acting(), paused: activePause };
    const { code, out } = await cpr("resume lab --reason 'it is there'", { ...gateway, ...runThrough(held) });
    assert.equal(code, 0);
    assert.match(
      out,
      /lab: recoveries resumed; KubeletAuthRecovery on master-1 continues with step\s+approve-csr/,
    );
    assert.deepEqual(releases, [{ by: 'anna@bastion', reason: 'it is there' }]);
  });

  it('does nothing if recoveries are not paused', async () => {
    const { gateway, releases } = fakePauseGateway({ read: async () => off });
    const { code, out } = await cpr("resume lab --reason 'x'", gateway);
    assert.equal(code, 0);
    assert.match(out, /not paused/);
    assert.deepEqual(releases, []);
  });

  it('explains that a terminated pause is still in effect, and what to do', async () => {
    const { gateway } = fakePauseGateway({ read: async () => ({ ...on, ended: 'terminated' }) });
    const { code, err } = await cpr("resume lab --reason 'x'", gateway);
    assert.equal(code, 5);
    assert.match(err, /pause workflow was terminated\. Recoveries are\s+still paused/);
    assert.match(err, /cpr pause lab/);
  });
});

describe('cpr status', () => {
  it('shows an active pause, with and without a run', async () => {
    const { gateway } = fakePauseGateway({ read: async () => on });
    const { out } = await cpr('status lab', { ...gateway, ...runThrough(waiting()) });
    assert.match(out, /Paused by olga.*04:01 CET: the switch/);
    const alone = await cpr('status lab', { ...gateway, newestRun: async () => undefined });
    assert.match(alone.out, /Paused by olga/);
    const unanswered = await cpr('status lab', {
      ...gateway,
      ...runThrough(waiting()),
      state: () => Promise.reject(failure('NoWorker', { what: 'No worker responded.' })),
    });
    assert.equal(unanswered.code, 1);
    assert.match(unanswered.out, /Paused by olga/);
    const all = await cpr('status', { ...gateway, ...runThrough(waiting()), openRuns: async () => [] });
    assert.match(all.out, /Paused by olga: the switch/);
  });

  it('adds no second period to a reason', async () => {
    const brake = { ...activePause, reason: 'Call Olga.' };
    const { gateway } = fakePauseGateway({ read: async () => ({ state: 'on', brake }) });
    const { out } = await cpr('status lab', { ...gateway, ...runThrough(waiting()) });
    assert.match(out, /Call Olga\.\s+No\s+changes/);
  });
});

function fakePauseGateway(given: Partial<PauseGateway>) {
  const requests: PauseRequest[] = [];
  const releases: ResumeRequest[] = [];
  const { pause } = given;
  const gateway: Partial<Gateway> = {
    newestRun: async () => undefined,
    pauses: {
      read: async () => off,
      state: async () => state,
      resume: async (_cluster, release) => {
        releases.push(release);
        return 'Released.';
      },
      ...given,
      pause: async (request) => {
        requests.push(request);
        return pause ? await pause(request) : 'on';
      },
    },
  };
  return { gateway, requests, releases };
}

const state: PauseState = {
  cluster: 'lab',
  workflow: 'brake/lab',
  firstRun: 'f-1',
  nonce: 'n-1',
  mode: 'open',
  phase: 'on',
  brake: activePause,
  refused: [],
  refusedCount: 0,
};
