import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse, stringify } from 'yaml';
import { mustRun } from '../../../lib/process.ts';
import { recoveryWorkflowId } from '../../../workflows/messages.ts';
import { serverCertificate } from '../../activities/support/certificates.ts';
import {
  addressIn,
  idIn,
  patchCommand,
  runDocumentedCommand,
} from '../../client/triggers/azure/documented-commands.ts';
import type { Recovery } from '../../temporal/support/recoveries.ts';
import { launch } from '../../temporal/support/worker-process.ts';
import { recoverFrom } from '../support/etcd/cases.ts';
import { openEtcdFixture } from '../support/etcd/recoveries.ts';
import { labs, useLab } from '../support/use-lab.ts';

const lab = await useLab(labs.openshift);
const names = { subscription: '0b1f6471-1bf0-4dda-aec3-cb9272f09590', group: 'prod', cluster: 'prod-eu-1' };
const resourceId = `/subscriptions/${names.subscription}/resourceGroups/${names.group}/providers/Microsoft.RedHatOpenShift/openShiftClusters/${names.cluster}`;
const fixture = await openEtcdFixture({ seenFor: '20s' }, { azure: { resourceId, location: 'westeurope' } });
await fixture.startWorker();
const server = await startServing();
after(async () => {
  await server.stop();
  await fixture[Symbol.asyncDispose]();
});

test('the documented request recovers a real etcd member with one approval, and its operation succeeds', async (t) => {
  let address = '';
  await recoverFrom(t, fixture, {
    fault: 'etcd-data-lost',
    node: 'master-1',
    async ask() {
      const { head, body } = await runDocumentedCommand(patchCommand, { port: server.port, ...names });
      assert.match(head, /^HTTP\/1.1 200 /, body);
      address = addressIn(head);
      assert.equal((await read(address)).status, 'InProgress');
      const { client } = fixture.temporal;
      return client.workflow.getHandle(recoveryWorkflowId(lab.name), idIn(address)) as Recovery;
    },
  });
  // The run reports its result shortly before Temporal shows it as closed.
  for (let tries = 0; (await read(address)).status === 'InProgress' && tries < 30; tries++) await sleep(1000);
  const { status, error } = await read(address);
  assert.deepEqual([status, error], ['Succeeded', undefined]);
});

async function read(address: string): Promise<{ status: string; error?: object }> {
  const { stdout } = await mustRun(['curl', '-sk', address]);
  return JSON.parse(stdout) as { status: string; error?: object };
}

/** Starts `cpr serve` as it would run on the worker's host. */
async function startServing(): Promise<{ port: number; stop(): Promise<unknown> }> {
  const directory = dirname(fixture.inventory);
  const { pem, key } = await serverCertificate();
  await writeFile(join(directory, 'tls.crt'), pem);
  await writeFile(join(directory, 'tls.key'), key);
  const { clusters } = parse(await readFile(fixture.inventory, 'utf8')) as { clusters: object };
  const triggers = {
    listen: '127.0.0.1:0',
    certificate: './tls.crt',
    key: './tls.key',
    fromThisHost: true,
  };
  const file = join(directory, 'serving.yaml');
  await writeFile(file, stringify({ triggers, clusters }));
  const serving = launch({
    entry: new URL('../../../client/main.ts', import.meta.url).pathname,
    args: ['serve', '--config', file],
    env: { TEMPORAL_ADDRESS: fixture.temporal.server.address },
  });
  const { port } = await serving.untilLogged(({ msg }) => msg === 'server ready');
  return { port: Number(port), stop: () => serving.stop() };
}
