import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { WorkflowHandle } from '@temporalio/client';
import { historyToJSON } from '@temporalio/common/proto-utils';

const root = join(import.meta.dirname, '../../..');

/** With `CPR_RECORD=<release>`, saves the history under `test/histories/<release>/` for the replay test. */
export async function recordHistory(handle: WorkflowHandle, name: string): Promise<void> {
  const release = process.env['CPR_RECORD'];
  if (!release) return;
  // Stack traces contain the path of the checkout.
  const history = historyToJSON(await handle.fetchHistory()).replaceAll(`${root}/`, '/cpr/');
  const directory = join(root, 'test/histories', release);
  await mkdir(directory, { recursive: true });
  await writeFile(join(directory, `${name}.json.gz`), gzipSync(history, { level: 9 }));
}
