import assert from 'node:assert/strict';
import { classificationOfError, isFailure } from '../../../activities/common/failure.ts';
import type { Classification } from '../../../domain/cluster/failure-reason.ts';
import type { ActivityErrorType } from '../../../domain/run/error-types.ts';

/** For `assert.rejects`: a failure of this type, whose message matches. */
export function fails(type: ActivityErrorType, message?: RegExp) {
  return (error: unknown): true => {
    assert.ok(isFailure(error, type), String(error));
    if (message) assert.match((error as Error).message, message);
    return true;
  };
}

/** For `assert.rejects`: an error with exactly this classification. */
export function classifiedAs(expected: Classification) {
  return (error: unknown): true => {
    assert.deepEqual(classificationOfError(error), expected, String(error));
    return true;
  };
}
