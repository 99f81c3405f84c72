import assert from 'node:assert/strict';
import { appendFile } from 'node:fs/promises';
import { describe, it } from 'node:test';
import { failStep } from '../../../activities/simulator/practice.ts';
import { recoveriesApi } from '../../../client/triggers/recoveries/recoveries-api.ts';
import { freePorts } from '../../../worker/local-server/ports.ts';
import { serverCertificate } from '../../activities/support/certificates.ts';
import { sendRequest, serve } from '../../client/triggers/support/serve.ts';
import { withoutChromium } from '../../lab/support/browser.ts';
import { startNginx, withoutNginx } from '../../support/nginx.ts';
import { newPhone } from './phone.ts';
import { startSite } from './site.ts';

describe('Behind nginx', { timeout: 400_000, skip: withoutNginx }, () => {
  it(
    'as documented, an approver signs in, approves and sees progress, and a reader follows',
    { skip: withoutChromium },
    async () => {
      const cluster = 'simulated-eu-1';
      await using site = await startSite({ [cluster]: {} }, { behindNginx: true });
      const { pem } = await serverCertificate();
      const stranger = {
        token: null,
        localAddress: '127.0.0.9',
        headers: { 'x-forwarded-for': '127.0.0.1' },
      };
      const refused = await sendRequest(
        site.port,
        pem,
        'POST',
        `/v1/clusters/${cluster}/recoveries`,
        stranger,
      );
      assert.equal(refused.status, 401);
      assert.equal((await site.server.untilLogged(({ status }) => status === 401))['from'], '127.0.0.9');

      const [{ link }, anna] = await Promise.all([site.propose(cluster), site.approver('anna@example.com')]);
      // The page must update itself to show this, and the run then stays open.
      await failStep({ path: site.file(`${cluster}.db`) }, { step: 3 });
      await anna.open(link);
      await anna.tap('Sign in with a passkey');
      await anna.type('To approve', cluster);
      await anna.tap('Approve');
      await anna.see('A step failed');

      const ben = await newPhone(site.browser);
      await appendFile(
        site.file('signers'),
        `${await ben.enroll(site.origin, 'ben', 'Create a read-only passkey')}\n`,
      );
      await ben.open(link);
      await ben.tap('Sign in with a passkey');
      await ben.see('with read-only access');

      await site.server.kill();
      await anna.see(/^Not updated since .* The server is not responding\.$/);
      // The next failed update would replace the message.
      await anna.page.route('**/runs/*', () => {});
      await anna.tap('Sign out');
      await anna.see(/^A proxy answered instead of the server \(HTTP 502\)/);
      await anna.screenshot('nginx-server-stopped');
    },
  );

  const careless = {
    'only Host': 'proxy_set_header Host $http_host;',
    'only Host, without its port': 'proxy_set_header Host $host;',
    'only Host, over HTTP/1.1': 'proxy_set_header Host $http_host; proxy_http_version 1.1;',
    'nothing, over HTTP/1.0': 'proxy_http_version 1.0;',
  };
  for (const [passed, directives] of Object.entries(careless))
    it(`that is not listed and passes ${passed}, fromThisHost admits only direct callers`, async (t) => {
      const server = await serve(t, { apis: [recoveriesApi], triggers: { fromThisHost: true } });
      const [port = 0] = await freePorts(1);
      const nginx = await startNginx(
        server.directory,
        `server {
          listen 127.0.0.1:${port} ssl; ssl_certificate tls.crt; ssl_certificate_key tls.key;
          location / { proxy_pass https://127.0.0.1:${server.port}; ${directives} }
        }`,
      );
      t.after(() => nginx[Symbol.asyncDispose]());
      const { pem } = await serverCertificate();
      const path = '/v1/openapi.json';
      const { status, body } = await sendRequest(port, pem, 'GET', path, { token: null });
      assert.equal(status, 401);
      assert.match(body.error.message, /does not count as local/);
      assert.equal((await sendRequest(port, pem, 'GET', path)).status, 200);
      assert.equal((await server.ask('GET', path, { token: null })).status, 200);
    });
});
