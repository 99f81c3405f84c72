import type { Progress } from '../../../domain/runbooks/master-replacement/openshift/waits.ts';
import { failure } from '../../common/failure.ts';

/** Ends a wait. Unless it is done, its step blocks, which notifies someone. */
export function outcomeOf<T>(progress: Progress<T>): T {
  if ('done' in progress) return progress.done;
  throw failure(
    'NotYetHealthy',
    'failed' in progress ? progress.failed : `still waiting ${progress.waiting.join('; ')}`,
  );
}
