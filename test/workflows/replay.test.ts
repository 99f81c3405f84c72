import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { before, describe, it } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { historyFromJSON } from '@temporalio/common/proto-utils';
import { DefaultLogger, Runtime, Worker } from '@temporalio/worker';
import { DeterminismViolationError } from '@temporalio/workflow';
import { workflowBundle } from '../../worker/bundle.ts';

/** The histories of each release are in a directory with its name, and are never re-recorded. */
const directory = new URL('../histories/', import.meta.url).pathname;
const recorded = globSync('**/*.json.gz', { cwd: directory }).sort();
const read = (file: string) => gunzipSync(readFileSync(join(directory, file))).toString();
const outcomes = [
  'healed',
  'refused',
  'rejected',
  'blocked-then-retried',
  'aborted',
  'kubelet-owed',
  'kubelet-watched',
  'kubelet-follow-up',
  'etcd-replaced',
  'etcd-healed-in-place',
  'etcd-healed-by-operator',
  'etcd-refused',
  'etcd-withdrawn',
  'etcd-blocked-then-retried',
  'etcd-aborted-before-removal',
  'etcd-aborted-after-removal',
  'restart-healed',
  'restart-refused',
  'quorum-restored',
  'quorum-aborted',
  'quorum-owed',
  'quorum-guard',
  'space-healed',
  'space-blocked-then-retried',
];

describe('workflow changes do not break open runs', () => {
  let codePath: string;
  before(async () => {
    const filter = { core: 'ERROR', other: 'ERROR' } as const;
    Runtime.install({
      logger: new DefaultLogger('ERROR'),
      telemetryOptions: { logging: { filter, forward: {} } },
    });
    ({ codePath } = await workflowBundle());
  });

  const replay = (text: string) => {
    const history = historyFromJSON(JSON.parse(text));
    // Replay under the original workflow ID, because a recovery rejects any other.
    const workflowId = history.events?.[0]?.workflowExecutionStartedEventAttributes?.workflowId;
    const options = { workflowBundle: { codePath }, replayName: 'replay' };
    return Worker.runReplayHistory(
      options,
      history,
      workflowId ?? assert.fail('the history has no start event'),
    );
  };

  for (const file of recorded) {
    it(`${file} replays`, () => replay(read(file)));
  }

  it('no history contains a path of the machine that recorded it', () => {
    for (const file of recorded)
      assert.doesNotMatch(read(file), /(?:file:\/\/|[( ])\/(?!cpr\/)\S+\.[jt]s:\d/, file);
  });

  for (const outcome of outcomes) {
    it(`there is a recorded run that ended ${outcome}`, () => {
      assert.ok(
        recorded.some((file) => basename(file) === `${outcome}.json.gz`),
        'record it: CPR_RECORD=<release> npm run test:temporal',
      );
    });
  }

  it('a history with renamed activities fails to replay, which shows that this test can fail', async () => {
    const text = read(recorded[0]!);
    const other = text.replaceAll('"observeControlPlane"', '"observeSomethingElse"');
    assert.ok(other !== text, 'every recovery starts with an observation');
    await assert.rejects(replay(other), DeterminismViolationError);
  });
});
