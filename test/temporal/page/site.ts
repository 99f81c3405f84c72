import { createHash, X509Certificate } from 'node:crypto';
import { appendFile, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '../../../worker/local-server/ports.ts';
import { serverCertificate, servingCertificate } from '../../activities/support/certificates.ts';
import { sendRequest } from '../../client/triggers/support/serve.ts';
import { launchChromium } from '../../lab/support/browser.ts';
import { documentedServer, startNginx } from '../../support/nginx.ts';
import { startReceiver } from '../../support/receiver.ts';
import { until } from '../support/processes.ts';
import { type Recovery, untilApprovalRequest } from '../support/recoveries.ts';
import { startTestTemporal } from '../support/temporal.ts';
import { launch } from '../support/worker-process.ts';
import { newPhone, type Phone } from './phone.ts';

export type Site = Awaited<ReturnType<typeof startSite>>;

const token = 'a-token-that-only-alertmanager-has';
const commandLine = new URL('../../../client/main.ts', import.meta.url).pathname;

/** Temporal, `cpr worker`, `cpr serve`, a chat webhook and Chromium, for practice clusters with these policies. */
export async function startSite(policies: Record<string, object>, { behindNginx = false } = {}) {
  await using stack = new AsyncDisposableStack();
  const { path: directory } = stack.use(await mkdtempDisposable(join(tmpdir(), 'cpr-page-')));
  const file = (name: string) => join(directory, name);
  const temporal = stack.adopt(await startTestTemporal(), (each) => each.close());
  const chat = stack.adopt(await startReceiver(), (each) => each.close());
  const [port = 0, upstream = 0] = await freePorts(2);
  const origin = `https://localhost:${port}`;
  const { pem, key } = await serverCertificate();
  const own = behindNginx ? await servingCertificate('cpr.example.com') : { pem, key };
  const proxied = { listen: `127.0.0.1:${upstream}`, trustedProxies: ['127.0.0.2'], fromThisHost: true };
  const inventory = JSON.stringify(inventoryOf(policies, port, behindNginx ? proxied : {}));
  const texts = {
    'tls.crt': own.pem,
    'tls.key': own.key,
    ...(behindNginx && { 'public.crt': pem, 'public.key': key, 'upstream.crt': own.pem }),
    token,
    chat: chat.address,
    signers: '',
    revoked: '',
    inventory,
  };
  await Promise.all(
    Object.entries(texts).map(([name, text]) => writeFile(file(name), text, { mode: 0o600 })),
  );
  if (behindNginx) stack.use(await startNginx(directory, await documentedServer(directory, port, upstream)));

  const start = (command: string) => {
    const env = { TEMPORAL_ADDRESS: temporal.server.address, CPR_WEB_UI: temporal.server.uiUrl };
    const args = ['--config', file('inventory'), command];
    return stack.adopt(launch({ entry: commandLine, args, env }), (each) => each.kill());
  };
  const [server, worker] = [start('serve'), start('worker')];
  // Browsers disable WebAuthn on a page with a certificate error.
  const publicKey = new X509Certificate(pem).publicKey.export({ type: 'spki', format: 'der' });
  const trust = `--ignore-certificate-errors-spki-list=${createHash('sha256').update(publicKey).digest('base64')}`;
  const browser = stack.use(await launchChromium([trust]));
  await Promise.all(
    [server, worker].map((each) => each.untilLogged(({ msg = '' }) => /^\w+ ready$/.test(msg))),
  );

  const recoveryOf = (cluster: string) =>
    temporal.client.workflow.getHandle(`recovery/${cluster}`) as Recovery;
  /** The link in the cluster's request for approval. */
  async function linkFor(cluster: string): Promise<string> {
    const request = () =>
      chat.got.find(({ body }) => body['cluster'] === cluster && body['event'] === 'approval-needed');
    await until(() => request() !== undefined, 120);
    return String(request()?.body['approvalPage']);
  }
  const owned = stack.move();
  return {
    origin,
    port,
    file,
    server,
    browser,
    recoveryOf,
    linkFor,
    /** A phone whose passkey an administrator has added. */
    async approver(name: string, colorScheme?: 'dark'): Promise<Phone & { line: string }> {
      const phone = await newPhone(browser, colorScheme);
      const line = await phone.enroll(origin, name);
      await appendFile(file('signers'), `${line}\n`);
      return { ...phone, line };
    },
    /** Starts a recovery as another program would, and waits for its plan. */
    async propose(cluster: string) {
      await sendRequest(port, pem, 'POST', `/v1/clusters/${cluster}/recoveries`, { token });
      const link = await linkFor(cluster);
      return { link, state: await untilApprovalRequest(recoveryOf(cluster)) };
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

function inventoryOf(policies: Record<string, object>, port: number, triggers: object) {
  const clusters = Object.entries(policies).map(([cluster, policy]) => [
    cluster,
    {
      simulated: `./${cluster}.db`,
      approvals: 'signed',
      approvers: { allowedSigners: './signers', revoked: './revoked' },
      alerts: { cluster },
      notify: ['chat'],
      policy: { soak: '0s', ...policy },
    },
  ]);
  const callers = { alertmanager: { token: './token' } };
  return {
    triggers: {
      listen: `127.0.0.1:${port}`,
      certificate: './tls.crt',
      key: './tls.key',
      callers,
      ...triggers,
    },
    approvalPage: { url: `https://localhost:${port}` },
    notify: { chat: { json: './chat' } },
    clusters: Object.fromEntries(clusters) as object,
  };
}
