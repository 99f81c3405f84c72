import { type ActivityOptions, proxyActivities } from '@temporalio/workflow';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { pauseFields } from '../../domain/approvals/pause-reading.ts';
import { type Recheck, withRecheck } from '../../domain/run/recheck.ts';
import { labelled } from '../temporal/activities.ts';
import { isSince050 } from '../temporal/patches.ts';
import type { ActivityCalls, StepOptions } from './procedure.ts';
import type { Run } from './run.ts';

interface StepBinding {
  run: Pick<Run, 'notPausedAt'>;
  /** Precedes each call's `note` in the activity's summary. */
  label: string;
  recheck?: Recheck | undefined;
}

export function bindActivities(defaults: ActivityOptions, step?: StepBinding): ActivityCalls {
  const proxy = proxyActivities(defaults);
  let stepRecheck = step?.recheck;
  const bind =
    (name: string) =>
    (input: object, given: StepOptions = {}) => {
      const { note, recheck, ...options } = { recheck: stepRecheck, ...given };
      if (stepRecheck?.firstAttemptOnly) stepRecheck = undefined;
      const summary = labelled([step?.label, note].filter(Boolean).join(': '));
      const call = (sent: object) => proxy[name]!.executeWithOptions({ ...summary, ...options }, [sent]);
      const checked = withRecheck(input, recheck);
      return step && isSince050() ? withPauseReading(step.run, checked, call) : call(checked);
    };
  // Like the SDK's proxy, it has a property for every activity name.
  return new Proxy({}, { get: (_target, name) => bind(String(name)) }) as ActivityCalls;
}

async function withPauseReading(
  run: StepBinding['run'],
  input: object,
  call: (input: object) => Promise<unknown>,
) {
  delete run.notPausedAt;
  const answer = await call({ ...input, [pauseFields.request]: true });
  const { [pauseFields.result]: at, ...result } = fieldsOf(answer) ?? {};
  if (typeof at !== 'number') return answer;
  run.notPausedAt = at;
  return result;
}
