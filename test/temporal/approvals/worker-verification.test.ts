import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { Context } from '@temporalio/activity';
import type { Plan } from '../../../domain/run/plan.ts';
import { recoveryWorkflowId } from '../../../domain/run/run.ts';
import { createActivities } from '../../../worker/activities.ts';
import { allowedChanges, type Caller, isAllowed } from '../../../worker/approvals/allowed-changes.ts';
import { needsSignedApproval } from '../../../worker/interceptors/approval-guard.ts';
import { isBlockedByPause } from '../../../worker/interceptors/pause-guard.ts';
import { unrestrictedFields } from '../../../workflows/engine/procedure.ts';
import { isMutating } from '../../support/mutating-activities.ts';
import { type Incident, incidents } from '../support/incidents.ts';
import { type Runbook, startRecovery, untilBlockedOrFinished, untilFinished } from '../support/recoveries.ts';
import { type Change, serveWithRogue, startRogue } from './support/rogue.ts';

const cases = Object.entries(incidents).flatMap(([runbook, own]) =>
  Object.entries(own).map(([title, incident]) => ({ runbook: runbook as Runbook, title, incident })),
);
const guarded = Object.keys(createActivities({ file: '/nowhere', clusters: {} }))
  .filter((name) => isMutating(name) || !isBlockedByPause(name))
  .filter(needsSignedApproval);
/** Has no effect, so that `ran` means that the worker would have made the change. */
const harmless = Object.fromEntries(guarded.map((name) => [name, async () => ({})]));
const typesOf = (results: string[]) => [...new Set(results.map((result) => result.split(':')[0]))];

/** The values that no plan can contain. The comments in the procedures say how the activities check them. */
const knownOnlyDuringRun = new Set([
  'approveKubeletCsr before',
  'approveOwnRequest publicKeySha256',
  'approveOwnRequest uid',
  'fileKubeletRequest publicKeySha256',
  'fileKubeletRequest uid',
  'installKubeletCertificate publicKeySha256',
  'installKubeletCertificate uid',
  'copySnapshot snapshot',
  'restartRuntime hang',
  'restartStalledKubelet hang',
  'setLease lease.id',
  'setLease lease.owner',
  'setLease lease.deadline',
  'recordMaster pins.machine',
  'recordMaster pins.target',
  'prepareNewMember node',
  // The activity reads only the run's ID.
  'forceRedeployment pins',
]);

function isUnrestricted(activity: string, path: string[]): boolean {
  if (unrestrictedFields.some((field) => field === path[0])) return true;
  if (activity === 'forceRedeployment' && path.join('.') === 'pins.runId') return false;
  return path.some((_, at) => knownOnlyDuringRun.has(`${activity} ${path.slice(0, at + 1).join('.')}`));
}

/** Every way to change, add or remove one value. Removing an entry from a list of nodes only does less. */
function* alterations(value: unknown, path: string[] = []): Generator<{ path: string[]; value: unknown }> {
  if (typeof value !== 'object' || value === null) return yield { path, value: `${String(value)}-other` };
  const withField = (key: string, field: unknown) => Object.assign(structuredClone(value), { [key]: field });
  const added = Array.isArray(value) ? String(value.length) : 'added';
  yield { path: [...path, added], value: withField(added, 'other') };
  for (const [key, field] of Object.entries(value)) {
    if (!Array.isArray(value) && field !== undefined)
      yield { path: [...path, key], value: withField(key, undefined) };
    for (const altered of alterations(field, [...path, key]))
      yield { ...altered, value: withField(key, altered.value) };
  }
}

describe('a worker with signed approvals', { concurrency: 8 }, () => {
  const site = serveWithRogue();
  // Custom runbooks are covered in approval-records.test.ts.
  const covered = new Set<string>(['runStepScript']);

  /** Runs the real workflow, and returns its approvals and the changes that it and its watchdog made. */
  async function recover(name: string, runbook: Runbook, incident: Incident) {
    const simulator = site.host(incident.cluster(name));
    if (incident.abortAt) simulator.fail(incident.abortAt, 'PreconditionFailed', Infinity);
    const changes: (Change & { caller: Caller })[] = [];
    const record = (activity: string) => (input: Change['input']) => {
      const isRun = Context.current().info.workflowExecution?.workflowId === recoveryWorkflowId(name);
      changes.push({ activity, input, caller: isRun ? 'run' : 'watchdog' });
      return simulator.activities[activity as 'restartKubelet'](input as never);
    };
    const activities = Object.fromEntries(guarded.map((activity) => [activity, record(activity)]));
    const worker = await site.startWorker(name, { activities });
    const recovery = await startRecovery(site.temporal, { cluster: name, ...incident.request }, runbook);
    const { responses } = await site.approve(recovery);
    const ended = await untilBlockedOrFinished(recovery);
    if (ended.blocked) {
      assert.match(ended.blocked.error, /injected/);
      await site.resolve(recovery, ended, 'abort');
    }
    const { outcome, state } = await untilFinished(recovery);
    assert.equal(outcome.status, incident.outcome ?? (incident.abortAt ? 'aborted' : 'healed'));
    assert.equal(state.gate?.id, 'plan-1');
    await incident.afterwards?.(simulator.cluster, state.plan!, site.temporal.client);
    await worker.stop();
    return { plan: state.plan!, responses, changes };
  }

  async function attemptWithoutApproval(
    name: string,
    plan: Plan,
    responses: object[],
    changes: (Change & { caller: Caller })[],
  ) {
    const worker = await site.startWorker(name, { activities: harmless });
    const rogue = await startRogue(site, name);
    const signedBy = (approved: Plan, fields = {}) =>
      ['anna', 'ben'].map((by) => rogue.sign(approved, by, fields));

    await rogue.claim(plan, []);
    assert.deepEqual(typesOf(await rogue.attempt(changes)), ['ApprovalRequired'], 'no approval');
    await rogue.claim(plan, responses);
    assert.deepEqual(
      typesOf(await rogue.attempt(changes)),
      ['ApprovalRequired'],
      "the earlier run's approval",
    );
    await rogue.claim(
      plan,
      signedBy(plan, { cluster: 'other', workflow: 'recovery/other', nonce: `${name}-other` }),
    );
    assert.deepEqual(
      typesOf(await rogue.attempt(changes)),
      ['ApprovalRequired'],
      "another cluster's approval",
    );

    const withoutSteps = { ...plan, steps: [] };
    await rogue.claim(withoutSteps, signedBy(withoutSteps, { nonce: `${name}-empty` }));
    assert.deepEqual(
      typesOf(await rogue.attempt(changes)),
      ['ActivityNotAllowed'],
      'a step that is not in the plan',
    );

    await rogue.claim(plan, signedBy(plan));
    const altered = changes.map(({ activity, input }) => {
      const other = [...alterations(input)].findLast(
        ({ path }) => path[0] !== 'cluster' && !isUnrestricted(activity, path),
      );
      return { activity, input: other!.value as Change['input'] };
    });
    assert.deepEqual(typesOf(await rogue.attempt(altered)), ['ActivityNotAllowed'], 'changed parameters');
    const own = changes.filter(({ caller }) => caller === 'run');
    assert.deepEqual(
      await rogue.attempt(own),
      own.map(() => 'ran'),
      'the approved changes',
    );
    await rogue.handle.terminate();
    await worker.stop();
  }

  for (const [index, { runbook, title, incident }] of cases.entries())
    it(`makes the approved changes of ${runbook} (${title}), and no others`, async () => {
      const name = `signed-${index}`;
      const { plan, responses, changes: all } = await recover(name, runbook, incident);
      const changes = [...new Map(all.map((change) => [change.activity, change])).values()];
      const untried = changes.filter(({ activity }) => !covered.has(activity));
      for (const { activity } of untried) covered.add(activity);
      if (untried.length > 0) await attemptWithoutApproval(name, plan, responses, untried);

      for (const { activity, input, caller } of changes) {
        const allowed = allowedChanges(plan, caller);
        const accepted = [...alterations(input)].filter(
          ({ path, value }) => !isUnrestricted(activity, path) && isAllowed(allowed, activity, value),
        );
        assert.deepEqual(
          accepted.map(({ path }) => `${activity} ${path.join('.')}`),
          [],
        );
      }
    });

  after(() => {
    assert.deepEqual(
      guarded.filter((name) => !covered.has(name)),
      [],
      'no incident makes these changes',
    );
  });
});
