import { mkdir, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Client, WorkflowHandle } from '@temporalio/client';
import { historyToJSON } from '@temporalio/common/proto-utils';
import { cacheDirectory } from '../../../lib/files.ts';
import { until } from './processes.ts';

const root = join(import.meta.dirname, '../../..');
const release = process.env['CPR_RECORD'];

/** With `CPR_RECORD=<release>`, saves the history under `test/histories/<release>/` for the replay test. */
export async function recordHistory(handle: WorkflowHandle, name: string): Promise<void> {
  if (!release) return;
  const history = anonymize(historyToJSON(await handle.fetchHistory())).replaceAll(
    /(?<="data": ?")[^"]+/g,
    (payload) => btoa(anonymize(atob(payload))),
  );
  const directory = join(root, 'test/histories', release);
  await mkdir(directory, { recursive: true });
  await writeFile(join(directory, `${name}.json.gz`), gzipSync(history, { level: 9 }));
}

/** For workflows whose ID the test does not know: records the last one of this type, once none is running. */
export async function recordLast({ workflow }: Client, type: string, name: string): Promise<void> {
  if (!release) return;
  await until(async () => {
    // Running workflows are listed first.
    const [last] = await Array.fromAsync(workflow.list({ query: `WorkflowType = '${type}'` }));
    if (!last?.closeTime) return false;
    await recordHistory(workflow.getHandle(last.workflowId, last.runId), name);
    return true;
  });
}

/** Stack traces, identities and the lab's inventory name the machine that ran the test. */
function anonymize(text: string): string {
  return text
    .replaceAll(`${root}/`, '/cpr/')
    .replaceAll(cacheDirectory(), '/cpr/cache')
    .replaceAll(`@${hostname()}`, '@test')
    .replaceAll(`cpr-worker/${hostname()}/`, 'cpr-worker/test/');
}
