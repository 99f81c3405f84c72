import { createDecipheriv } from 'node:crypto';
import { cp, mkdtempDisposable, readdir, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { Client, Connection } from '@temporalio/client';
import type { Lab } from '../../lab/lab.ts';
import { exists } from '../../lib/files.ts';
import { withoutProxyOnLoopback } from '../../lib/loopback.ts';
import { silentProgress } from '../../lib/progress.ts';
import { resolveTemporalBinary } from '../../worker/local-server/binary.ts';
import { startTemporalServer } from '../../worker/local-server/server.ts';

const NODE_STATE = `journalctl -n 1500; crictl ps -a; df /var/lib
ls -lA /etc/kubernetes/manifests /var/lib/etcd /var/lib/*-recovery
tail -n 40 /var/log/pods/*/*/*.log`;

type Replacer = (name: string, value: unknown) => unknown;

export function saveLines(
  directory: string,
  file: string,
  lines: readonly object[],
  replacer?: Replacer,
): Promise<void> {
  return writeFile(
    join(directory, file),
    lines.map((line) => `${JSON.stringify(line, replacer)}\n`),
  );
}

export async function saveHistories(
  directory: string,
  { workflow, workflowService }: Client,
  replacer?: Replacer,
): Promise<void> {
  // `workflow.list` would fail to decode the encrypted memos of a rescue.
  const { executions } = await workflowService.listWorkflowExecutions({
    namespace: 'default',
    pageSize: 1000,
  });
  for (const { execution, type } of executions) {
    const [workflowId, runId] = [execution!.workflowId!, execution!.runId!];
    const { events } = await workflow.getHandle(workflowId, runId).fetchHistory();
    await saveLines(directory, `history-${runId}-${type!.name}.jsonl`, events ?? [], replacer);
  }
}

/** Saves every file that a rescue has left in its state directory, and its histories in plain text. */
export async function saveRescueState(directory: string, state: string): Promise<void> {
  for (const entry of await readdir(state, { recursive: true, withFileTypes: true })) {
    const file = join(entry.parentPath, entry.name);
    if (entry.isFile())
      await cp(file, join(directory, `state-${relative(state, file).replaceAll('/', '-')}`));
  }
  if (!(await exists(join(state, 'temporal.db')))) return;
  const key = Buffer.from(await readFile(join(state, 'payload-key'), 'utf8'), 'hex');
  await using stack = new AsyncDisposableStack();
  const copy = stack.use(await mkdtempDisposable(join(tmpdir(), 'cpr-rescue-state-'))).path;
  await cp(state, copy, { recursive: true, filter: (file) => !file.endsWith('.pid') });
  const binary = await resolveTemporalBinary({ progress: silentProgress(), registriesOnly: true });
  const dbFile = join(copy, 'temporal.db');
  const server = await startTemporalServer({ binary, dbFile, durable: false, headless: true });
  stack.defer(() => server.stop());
  const { address } = server;
  const connection = await Connection.connect({ address, channelArgs: withoutProxyOnLoopback(address) });
  stack.defer(() => connection.close());
  await saveHistories(directory, new Client({ connection }), decryptWith(key));
}

/**
 * Replaces each encrypted payload in a history with its text, because the key is stored beside the database.
 * Throws if it cannot read one, since a search for secrets would then find nothing.
 */
export function decryptWith(key: Buffer): Replacer {
  return (_, value) => {
    const { metadata, data = '' } = (value ?? {}) as { metadata?: { encoding?: string }; data?: string };
    const encoding = atob(metadata?.encoding ?? '');
    if (!encoding.startsWith('binary/') || ['binary/null', 'binary/plain'].includes(encoding)) return value;
    // A nonce of 12 bytes and a tag of 16 precede the ciphertext. Reading does not need the tag.
    const bytes = Buffer.from(data, 'base64');
    const text = createDecipheriv('aes-256-gcm', key, bytes.subarray(0, 12))
      .update(bytes.subarray(28))
      .toString();
    if (!text.startsWith('[["encoding"')) throw new Error(`Cannot decrypt a payload in ${encoding}.`);
    return text;
  };
}

export async function saveNodeLogs(directory: string, lab: Lab): Promise<void> {
  for (const node of lab.masters) {
    const output = await lab
      .sh(node, ['bash', '-c', NODE_STATE], { timeoutMs: 20_000 })
      .then(({ stdout }) => stdout, String);
    await writeFile(join(directory, `${node}.log`), output);
  }
}
