import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { chmod, cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client, Connection } from '@temporalio/client';
import { stringify } from 'yaml';
import { healthChecks } from '../../../client/temporal/checks/schedules.ts';
import { poll } from '../../../lib/wait.ts';
import { startTemporalServer } from '../../../worker/local-server/server.ts';
import { type HealthCheckResult, healthCheckScheduleId, runbookQueue } from '../../../workflows/messages.ts';
import { workerFlags } from '../worker-flags.ts';
import type { Call } from './api.ts';
import { hostScriptOutput, kubeletScriptOutput, masters } from './fake-cluster.ts';

export const CLUSTERS = 20;

/** Starts a Temporal server, one worker and the fake API server, each in its own process on loopback. */
export async function openEnvironment(binary: string) {
  const directory = await mkdtemp(join(tmpdir(), 'cpr-checks-'));
  await using opened = new AsyncDisposableStack();
  opened.defer(() => rm(directory, { recursive: true, force: true }));
  const api = await startApi();
  opened.defer(() => killChild(api.process));
  const temporal = await startTemporalServer({ binary, dbFile: join(directory, 'runs.db'), durable: false });
  opened.defer(() => temporal.stop());
  const connection = await Connection.connect({ address: temporal.address });
  opened.defer(() => connection.close());
  const inventory = await writeClusters(directory, api);
  const worker = fork(
    join(import.meta.dirname, 'worker.ts'),
    [temporal.address, inventory, join(directory, 'ssh.sh')],
    { execArgv: workerFlags },
  );
  opened.defer(() => killChild(worker));
  await nextMessage(worker);
  const client = new Client({ connection });
  const runCheck = (number: number): Promise<HealthCheckResult> => {
    const cluster = clusterNamed(number % CLUSTERS);
    return client.workflow.execute('HealthCheck', {
      workflowId: `${healthCheckScheduleId(cluster)}-${crypto.randomUUID()}`,
      taskQueue: runbookQueue,
      args: [{ cluster, propose: true }],
    });
  };
  const kept = opened.move();
  return {
    api,
    worker,
    look: runCheck,
    historyBytes: () => scheduledHistoryBytes(client),
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

/** A schedule adds its attributes and the previous result to a history, so this measures its second check. */
async function scheduledHistoryBytes(client: Client): Promise<number> {
  const cluster = clusterNamed(0);
  const everyMs = 2000;
  const schedule = await client.schedule.create({
    scheduleId: healthChecks.idOf(cluster),
    spec: { intervals: [{ every: everyMs }] },
    state: { remainingActions: 2 },
    ...healthChecks.optionsFor(cluster, everyMs),
  });
  const second = await poll(async () => (await schedule.describe()).info.recentActions[1]?.action.workflow, {
    until: Boolean,
    everyMs: 500,
    timeoutMs: 60_000,
  });
  if (!second) throw new Error('The schedule did not start two health checks within a minute.');
  const check = client.workflow.getHandle(second.workflowId);
  await check.result();
  return (await check.describe()).historySize ?? Number.NaN;
}

function clusterNamed(number: number): string {
  return `false-${number}`;
}

export interface Api {
  process: ChildProcess;
  url: string;
  ca: string;
  calls(): Promise<Call[]>;
}

async function startApi(): Promise<Api> {
  const child = fork(join(import.meta.dirname, 'api.ts'));
  const place = (await nextMessage(child)) as Pick<Api, 'url' | 'ca'>;
  return {
    process: child,
    ...place,
    calls: async () => {
      const reply = nextMessage(child);
      child.send('calls');
      return (await reply) as Call[];
    },
  };
}

async function nextMessage(child: ChildProcess): Promise<unknown> {
  const ended = new AbortController();
  const failed = once(child, 'exit', { signal: ended.signal }).then(([code]) => {
    throw new Error(`${child.spawnargs.at(2)} exited with code ${code}`);
  });
  const message = once(child, 'message', { signal: ended.signal });
  try {
    const [first] = (await Promise.race([message, failed])) as [unknown];
    return first;
  } finally {
    ended.abort();
    await Promise.allSettled([failed, message]);
  }
}

async function killChild(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = once(child, 'exit');
  child.kill('SIGKILL');
  await ended;
}

/** Writes the inventory, a kubeconfig per cluster, and the healthy responses for the fake ssh. */
async function writeClusters(directory: string, { url, ca }: Api): Promise<string> {
  const ssh = join(directory, 'ssh.sh');
  await cp(join(import.meta.dirname, 'ssh.sh'), ssh);
  await chmod(ssh, 0o700);
  for (const node of Object.keys(masters)) {
    const { nodeTime: _, ...kubelet } = await kubeletScriptOutput(node);
    const outputs = { 'observe-kubelet': kubelet, 'observe-host': hostScriptOutput(kubelet) };
    for (const [script, output] of Object.entries(outputs)) {
      const pairs = Object.entries(output).map(([key, value]) => `${key}=${value}\0`);
      await writeFile(join(directory, `${script}.${node}`), pairs.join(''));
    }
  }
  const clusters: Record<string, object> = {};
  for (let number = 0; number < CLUSTERS; number++) {
    const name = clusterNamed(number);
    const kubeconfig = join(directory, `${name}.kubeconfig`);
    const cluster = { server: url, 'certificate-authority-data': Buffer.from(ca).toString('base64') };
    const config = {
      clusters: [{ name, cluster }],
      users: [{ name, user: { token: 'bench' } }],
      contexts: [{ name, context: { cluster: name, user: name } }],
      'current-context': name,
    };
    await writeFile(kubeconfig, stringify(config), { mode: 0o600 });
    clusters[name] = { api: { kubeconfig }, masters };
  }
  const file = join(directory, 'clusters.yaml');
  await writeFile(file, stringify({ clusters }));
  return file;
}
