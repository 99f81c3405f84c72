import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Site } from './site.ts';

const NODE_STATE = `journalctl -n 1500; crictl ps -a; df /var/lib
ls -lA /etc/kubernetes/manifests /var/lib/etcd /var/lib/*-recovery
tail -n 40 /var/log/pods/*/*/*.log`;

export function saveLines({ directory }: Site, file: string, lines: readonly object[]): Promise<void> {
  return writeFile(
    join(directory, file),
    lines.map((line) => `${JSON.stringify(line)}\n`),
  );
}

/** The worker's log, and the history of every workflow. */
export async function saveHistories(site: Site): Promise<void> {
  await saveLines(
    site,
    'worker.jsonl',
    site.workers.flatMap(({ lines }) => lines),
  );
  const { workflow } = site.fixture.temporal.client;
  for await (const { workflowId, runId, type } of workflow.list()) {
    const { events } = await workflow.getHandle(workflowId, runId).fetchHistory();
    await saveLines(site, `history-${runId}-${type}.jsonl`, events ?? []);
  }
}

export async function saveNodeLogs({ lab, directory }: Site): Promise<void> {
  for (const node of lab.masters) {
    const output = await lab
      .sh(node, ['bash', '-c', NODE_STATE], { timeoutMs: 20_000 })
      .then(({ stdout }) => stdout, String);
    await writeFile(join(directory, `${node}.log`), output);
  }
}
