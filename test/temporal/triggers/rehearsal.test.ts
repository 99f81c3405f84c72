import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { serverCertificate } from '../../activities/support/certificates.ts';
import { sendRequest } from '../../client/triggers/support/serve.ts';
import { sendResponse } from '../support/approvals/commands.ts';
import { makeApprovers, signedResponse } from '../support/approvals/signed-approvals.ts';
import { until } from '../support/processes.ts';
import { type Recovery, untilApprovalRequest, untilFinished } from '../support/recoveries.ts';
import { startTestTemporal, type TestTemporal } from '../support/temporal.ts';
import { launch, type WorkerProcess } from '../support/worker-process.ts';

const cluster = 'simulated-eu-1';
const token = 'a-token-that-only-alertmanager-has';
const commandLine = new URL('../../../client/main.ts', import.meta.url).pathname;
const recorded = new URL('../../client/triggers/support/alertmanager-firing.json', import.meta.url);

describe(
  'On a practice cluster, an alert leads to an approval request, and a signed approval completes the recovery',
  { timeout: 300_000 },
  () => {
    let temporal: TestTemporal;
    let directory: string;
    const approvers = makeApprovers();
    const processes: WorkerProcess[] = [];
    before(async () => {
      temporal = await startTestTemporal();
      directory = await mkdtemp(join(tmpdir(), 'cpr-rehearsal-'));
      const { pem, key } = await serverCertificate();
      const { allowedSigners, revoked } = approvers;
      const inventory = {
        triggers: {
          listen: '127.0.0.1:0',
          certificate: './tls.crt',
          key: './tls.key',
          callers: { alertmanager: { token: './alertmanager.token' } },
        },
        clusters: {
          [cluster]: {
            simulated: './practice.db',
            approvals: 'signed',
            approvers: { allowedSigners, revoked },
            alerts: { cluster },
            policy: { soak: '1s' },
          },
        },
      };
      const files = {
        'tls.crt': pem,
        'tls.key': key,
        'alertmanager.token': token,
        // JSON is valid YAML.
        'clusters.yaml': JSON.stringify(inventory),
      };
      await Promise.all(Object.entries(files).map(([name, text]) => writeFile(join(directory, name), text)));
    });
    after(async () => {
      await Promise.all(processes.map((one) => one.kill()));
      await temporal.close();
      await rm(directory, { recursive: true, force: true });
    });

    /** `cpr serve` or `cpr worker`, once it is ready. */
    async function start(command: 'serve' | 'worker') {
      const env = { TEMPORAL_ADDRESS: temporal.server.address };
      const args = ['--config', join(directory, 'clusters.yaml'), command];
      const started = launch({ entry: commandLine, args, env });
      processes.push(started);
      const { port } = await started.untilLogged(({ msg }) => /^(server|worker) ready$/.test(msg ?? ''));
      return { ...started, port: Number(port) };
    }

    it('even if the server that received the alert is killed and the alert is sent twice', async () => {
      const { pem } = await serverCertificate();
      const alert = { token, body: readFileSync(recorded) };
      const first = await start('serve');
      // No worker is running yet, so Temporal queues the check.
      const received = await sendRequest(first.port, pem, 'POST', '/v1/alerts', alert);
      assert.equal(received.status, 200, JSON.stringify(received.body));
      await first.kill();

      await start('worker');
      const server = await start('serve');
      const recoveries = `/v1/clusters/${cluster}/recoveries`;
      const list = async () =>
        (await sendRequest(server.port, pem, 'GET', recoveries, { token })).body.recoveries;
      await until(async () => (await list()).length > 0);
      const recovery = temporal.client.workflow.getHandle(`recovery/${cluster}`) as Recovery;
      const state = await untilApprovalRequest(recovery);
      assert.equal(state.requester, 'alertmanager (127.0.0.1)');

      assert.equal((await sendRequest(server.port, pem, 'POST', '/v1/alerts', alert)).status, 200);
      const joined = await sendRequest(server.port, pem, 'POST', recoveries, { token });
      assert.equal(joined.status, 200, JSON.stringify(joined.body));
      assert.match(joined.body.waitsFor, /^1 signed approval until/);
      assert.equal((await list()).length, 1);

      await sendResponse(recovery, signedResponse(state, { keys: approvers.keys, by: 'anna' }));
      const { outcome, report } = await untilFinished(recovery);
      assert.equal(outcome.status, 'healed');
      assert.match(report, /alertmanager \(127\.0\.0\.1\)/);
      const { pathname } = new URL(joined.body.address);
      assert.equal((await sendRequest(server.port, pem, 'GET', pathname, { token })).body.status, 'healed');

      assert.equal(await server.stop(), 0);
      assert.doesNotMatch(JSON.stringify(server.lines), new RegExp(token));
    });
  },
);
