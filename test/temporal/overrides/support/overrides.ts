import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Client, WorkflowHandleWithFirstExecutionRunId } from '@temporalio/client';
import { bundleWorkflowCode, DefaultLogger } from '@temporalio/worker';
import { watchdogId } from '../../../../domain/overrides/override.ts';
import type { OverrideLease } from '../../../../workflows/watchdogs/override-lease.ts';
import type { LeaseProbe, OverrideProbeInput } from './lease-workflows.ts';

const here = import.meta.dirname;

export const overrideWorker = join(here, 'lease-worker.ts');

/** Bundles the probe and the real watchdog for a worker. Call `remove` to clean up. */
export async function overrideBundle(): Promise<{ codePath: string; directory: string; remove: () => void }> {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-lease-'));
  const { code } = await bundleWorkflowCode({
    workflowsPath: join(here, 'lease-workflows.ts'),
    payloadConverterPath: join(here, '../../../../workflows/payload-converter.ts'),
    logger: new DefaultLogger('ERROR'),
  });
  const codePath = join(directory, 'lease.js');
  writeFileSync(codePath, code);
  return { codePath, directory, remove: () => rmSync(directory, { recursive: true, force: true }) };
}

export type Probe = WorkflowHandleWithFirstExecutionRunId<typeof LeaseProbe>;

/** Starts a run that sets an override on the cluster, with a short recheck delay. */
export function startOverride(
  client: Client,
  cluster: string,
  work: OverrideProbeInput['work'],
  terms: Partial<OverrideProbeInput['terms']> = {},
): Promise<Probe> {
  const defaults = { target: 'etcd-unsafe-override', holdMs: 10 * 60_000, lookAgainMs: 100 } as const;
  return client.workflow.start<typeof LeaseProbe>('LeaseProbe', {
    taskQueue: 'runbooks',
    workflowId: `recovery/${cluster}`,
    args: [{ cluster, work, terms: { ...defaults, ...terms } }],
  });
}

export function watchdogOf(client: Client, cluster: string) {
  return client.workflow.getHandle<typeof OverrideLease>(watchdogId(cluster));
}
