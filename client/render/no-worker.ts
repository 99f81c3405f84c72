import { shortListOf } from '../../domain/text.ts';
import type { MissingWorkers } from '../gateway.ts';
import { type Style, wrapKeepingCode } from './text.ts';

/** Undefined if no worker is missing. */
export function describeNoWorker({
  workflows,
  clusters,
}: MissingWorkers): { what: string; next: string } | undefined {
  if (!workflows && clusters.length === 0) return undefined;
  return {
    what: workflows ? 'No worker is running' : `No worker is running for ${shortListOf(clusters)}`,
    next: 'Health checks, notifications and recoveries wait until one starts. Restart its service, or run `cpr worker`.',
  };
}

export function renderNoWorker(missing: MissingWorkers, style: Style): string {
  const text = describeNoWorker(missing);
  return text ? style.red(wrapKeepingCode(`${text.what}. ${text.next}`)) : '';
}

/** For `-o json`. */
export function noWorkerData({ workflows, clusters }: MissingWorkers): { missingWorkers?: MissingWorkers } {
  return workflows || clusters.length > 0 ? { missingWorkers: { workflows, clusters } } : {};
}
