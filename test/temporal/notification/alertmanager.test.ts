import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { healCluster, injectFault } from '../../../activities/simulator/practice.ts';
import { serverCertificate } from '../../activities/support/certificates.ts';
import {
  amtool,
  documentedConfig,
  startAlertmanager,
  withoutAlertmanager,
} from '../../support/alertmanager.ts';
import { startReceiver } from '../../support/receiver.ts';
import { until } from '../support/processes.ts';
import { launch } from '../support/worker-process.ts';
import { practiceSite } from './support/site.ts';

const commandLine = new URL('../../../client/main.ts', import.meta.url).pathname;

describe('The route in docs/triggers.md', { skip: withoutAlertmanager, timeout: 300_000 }, () => {
  const triggers = {
    listen: '127.0.0.1:0',
    certificate: './tls.crt',
    key: './tls.key',
    callers: { alertmanager: { token: './token' } },
  };
  const site = practiceSite({ 'eu-1': { alerts: { cluster: 'eu-1' } } }, { triggers });
  const file = (name: string) => join(site.directory, name);

  it('takes no alert away from an existing receiver', async () => {
    const config = await documentedConfig();
    config.route.routes.splice(1, 0, { receiver: 'Critical', matchers: ['severity = critical'] });
    config.receivers.push({ name: 'Critical' });
    await writeFile(file('routes.yaml'), JSON.stringify(config));
    const cases = [
      ['etcdNoLeader', 'critical', 'cpr,Critical'],
      ['KubeNodeNotReady', 'warning', 'cpr,Default'],
      ['KubeletDown', 'critical', 'cpr,Critical'],
      ['KubePodCrashLooping', 'warning', 'Default'],
    ];
    for (const [name, severity, receivers] of cases) {
      const labels = [`alertname=${name}`, `severity=${severity}`];
      assert.equal(
        await amtool('config', 'routes', 'test', '--config.file', file('routes.yaml'), ...labels),
        receivers,
      );
    }
  });

  it('leads from a real Alertmanager to a notification about a dead master, and to another when it is back', async (t) => {
    const { pem, key } = await serverCertificate();
    const files = { 'tls.crt': pem, 'tls.key': key, token: 'a-token-that-only-alertmanager-has' };
    await Promise.all(Object.entries(files).map(([name, text]) => writeFile(file(name), text)));
    const env = { TEMPORAL_ADDRESS: site.temporal.server.address };
    const server = launch({ entry: commandLine, args: ['--config', site.config, 'serve'], env });
    t.after(() => server.kill());
    const people = await startReceiver();
    t.after(() => people.close());
    const { port } = await server.untilLogged(({ msg }) => msg === 'server ready');
    await using alertmanager = await startAlertmanager({
      cpr: `https://127.0.0.1:${Number(port)}`,
      tokenFile: file('token'),
      certificateFile: file('tls.crt'),
      defaultReceiver: people.address,
    });
    const cluster = site.cluster('eu-1');
    const labels = { alertname: 'KubeNodeNotReady', severity: 'warning', cluster: 'eu-1' };

    await injectFault(cluster.file, 'node-off');
    await alertmanager.fire(labels);
    await cluster.expectEvents('finding NodeUnreachable');
    await cluster.expectAlerts('critical open');
    await until(() => people.got.length > 0);

    await healCluster(cluster.file);
    await alertmanager.resolve(labels);
    await cluster.expectEvents('finding NodeUnreachable', 'cleared NodeUnreachable');
    await cluster.expectAlerts('critical resolved');
  });
});
