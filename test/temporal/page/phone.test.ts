import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, before, describe, it } from 'node:test';
import { onCluster } from '../../../activities/simulator/file.ts';
import { failStep } from '../../../activities/simulator/practice.ts';
import { approvalUpdate, stateQuery } from '../../../workflows/messages.ts';
import { nodeIn } from '../../activities/simulator/state.ts';
import { withoutChromium } from '../../lab/support/browser.ts';
import { startAlertmanager, withoutAlertmanager } from '../../support/alertmanager.ts';
import { refusalOf, untilApprovalRequest } from '../support/recoveries.ts';
import { newPhone, type Phone } from './phone.ts';
import { type Site, startSite } from './site.ts';

const SIGN_IN = 'Sign in with a passkey';

describe('From a phone', { concurrency: true, timeout: 400_000, skip: withoutChromium }, () => {
  let site: Site;
  before(async () => {
    site = await startSite({
      'simulated-eu-1': {},
      'simulated-two': { votes: { irreversible: 2 } },
      'simulated-strangers': {},
      'simulated-changing': { reobserveEvery: '5s' },
    });
  });
  after(() => site[Symbol.asyncDispose]());

  const responsesOf = async (cluster: string) =>
    (await site.recoveryOf(cluster).query(stateQuery)).gate?.votes ?? [];

  it(
    'an alert becomes a signed approval in four actions, then progress and a report',
    { skip: withoutAlertmanager },
    async () => {
      const cluster = 'simulated-eu-1';
      const files = { tokenFile: site.file('token'), certificateFile: site.file('tls.crt') };
      await using alertmanager = await startAlertmanager({ cpr: site.origin, ...files });
      await alertmanager.fire({ alertname: 'KubeNodeNotReady', severity: 'warning', cluster });
      const anna = await site.approver('anna@example.com');
      await anna.screenshot('0-enrolled');

      await anna.open(await site.linkFor(cluster));
      await anna.screenshot('1-sign-in');
      await anna.tap(SIGN_IN);
      await anna.see('Waiting for 1 signed approval');
      await anna.screenshot('2-plan');
      await approve(anna, cluster);
      await anna.see(/^[1-9] of \d+ steps done/);
      await anna.screenshot('3-progress');
      await anna.see('Download the report');
      await anna.see(/anna@example.com, signed, at/);
      assert.deepEqual(anna.actions, ['open the link', `tap ${SIGN_IN}`, `type ${cluster}`, 'tap Approve']);

      await anna.page.getByText('Full report').tap();
      await anna.screenshot('4-report');
      const { outcome, state } = await site.recoveryOf(cluster).result();
      assert.deepEqual([outcome.status, state.requester], ['healed', 'alertmanager (127.0.0.1)']);
      assert.deepEqual(
        outcome.votes.map(({ proof }) => proof?.principal),
        ['anna@example.com'],
      );
      await anna.page.getByRole('link', { name: 'Clusters' }).tap();
      await anna.see('Last recovery: recovered');
      await anna.screenshot('5-clusters');
    },
  );

  it('two approvals need two people, whatever is replayed; a failed step is retried and aborted', async () => {
    const cluster = 'simulated-two';
    const [{ link }, bob, bobsTablet, carla] = await Promise.all([
      site.propose(cluster),
      site.approver('bob@example.com'),
      site.approver('bob@example.com'),
      site.approver('carla@example.com', 'dark'),
      failStep({ path: site.file(`${cluster}.db`) }, { times: 2 }),
    ]);
    await Promise.all([bob, bobsTablet, carla].map((phone) => signIn(phone, link)));
    await carla.type('To approve', cluster);
    await stopUpdating(bobsTablet);
    const signed = bob.page.waitForRequest((request) => request.postData()?.includes('"assertion"') ?? false);
    await approve(bob, cluster);
    await bob.see('You have approved this plan');

    await approve(bobsTablet, cluster);
    await bobsTablet.see('"bob@example.com" has already approved');
    const again = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: (await signed).postData(),
    };
    const replayed = await bob.page.evaluate(async ([to, init]) => (await fetch(to, init)).text(), [
      link,
      again,
    ] as const);
    assert.match(replayed, /has already approved/);
    const { at: _at, proof: _proof, ...response } = (await responsesOf(cluster))[0]!;
    const direct = site
      .recoveryOf(cluster)
      .executeUpdate(approvalUpdate, { args: [{ ...response, signature: 'copied' }] });
    assert.equal((await refusalOf(direct)).type, 'DuplicateVote');
    assert.equal((await responsesOf(cluster)).length, 1);

    // Carla uses the keyboard. What she typed has survived the updates, and Enter in a field decides nothing.
    await carla.see('Waiting for 1 more signed approval');
    await carla.screenshot('6-second-approval');
    const { keyboard } = carla.page;
    await keyboard.press('Enter');
    await keyboard.press('Tab');
    await keyboard.type('read it twice');
    await keyboard.press('Tab');
    await keyboard.press('Enter');
    await carla.see('A step failed');
    await carla.screenshot('7-failed-step');
    const approvals = (await responsesOf(cluster)).map(({ by, reason }) => `${by}: ${reason}`);
    assert.match(
      approvals.join('\n'),
      /^bob@example.com: read and approved plan \w+\ncarla@example.com: read it twice$/,
    );

    const firstFailure = await carla.page.locator('#decision').getAttribute('data-request');
    await carla.type('Reason', 'probably a flaky link');
    await carla.tap('Retry');
    await carla.page.locator(`#decision:not([data-request="${firstFailure}"])`).waitFor();
    await carla.type('Reason', 'it fails every time');
    await carla.tap('Abort');
    await carla.see('Download the report');
    assert.equal((await site.recoveryOf(cluster).result()).outcome.status, 'aborted');
  });

  it('an unknown key, a request from another site and a revoked key are refused', async () => {
    const cluster = 'simulated-strangers';
    const [{ link, state }, dana, stranger] = await Promise.all([
      site.propose(cluster),
      site.approver('dana@example.com'),
      newPhone(site.browser),
    ]);
    await stranger.enroll(site.origin, 'dana@example.com');
    await stranger.open(link);
    await stranger.tap(SIGN_IN);
    await stranger.see('This passkey is not in an allowed-signers file');
    await stranger.screenshot('8-unknown-key');

    await signIn(dana, link);
    await using other = createServer((_request, response) => response.end('another site')).listen(
      0,
      '127.0.0.1',
    );
    await once(other, 'listening');
    const tab = await dana.page.context().newPage();
    await tab.goto(`http://127.0.0.1:${(other.address() as AddressInfo).port}`);
    const body = JSON.stringify({ choice: 'approve', nonce: state.gate?.nonce, cluster });
    const forged = { method: 'POST', mode: 'no-cors', credentials: 'include', body } as const;
    await tab.evaluate(([to, init]) => fetch(to, init).then(String, String), [link, forged] as const);
    await site.server.untilLogged(({ status, msg }) => status === 403 && /did not come from/.test(msg ?? ''));
    await tab.close();
    other.closeAllConnections();

    await stopUpdating(dana);
    await appendFile(site.file('revoked'), `${dana.line.split(' ').slice(2).join(' ')}\n`);
    await approve(dana, cluster);
    await dana.see(/Your passkey has no access .* revoked/);
    assert.deepEqual(await responsesOf(cluster), []);
  });

  it('a page whose script has not loaded says so', async () => {
    const phone = await newPhone(site.browser);
    await phone.page.route('**/page.js', (route) => route.abort());
    await phone.page.goto(`${site.origin}/enroll`);
    await phone.see('script has not loaded');
    await phone.screenshot('without-script');
  });

  it('a plan that has changed cannot be approved until it is shown, and can then be rejected', async () => {
    const cluster = 'simulated-changing';
    const [{ link }, erik] = await Promise.all([site.propose(cluster), site.approver('erik@example.com')]);
    await signIn(erik, link);
    await stopUpdating(erik);
    const file = { path: site.file(`${cluster}.db`), name: '', scripts: {} };
    await onCluster(file, new AbortController().signal, async (simulated) => {
      nodeIn(simulated, 'master-1').bootstrap.sha256 = 'ef'.repeat(32);
    });
    await untilApprovalRequest(site.recoveryOf(cluster), 'plan-2');
    await approve(erik, cluster);
    await erik.see('The plan has changed since this page showed it');
    assert.deepEqual(await responsesOf(cluster), []);

    await erik.page.unrouteAll();
    await erik.see('Reload the page to review it');
    assert.ok(await erik.page.getByRole('button', { name: 'Approve' }).isDisabled());
    await erik.page.reload();
    await erik.see('Earlier approvals no longer count');
    await erik.screenshot('9-changed-plan');
    await erik.type('Reason', 'someone is working on that node');
    await erik.tap('Reject');
    await erik.see('Download the report');
    assert.equal((await site.recoveryOf(cluster).result()).outcome.status, 'rejected');
  });
});

async function signIn(phone: Phone, link: string): Promise<void> {
  await phone.open(link);
  await phone.tap(SIGN_IN);
  await phone.see('Signed in as');
}

async function approve(phone: Phone, cluster: string): Promise<void> {
  await phone.type('To approve', cluster);
  await phone.tap('Approve');
}

/** Keeps the page as it is, so that the server has to refuse what the page would soon stop offering. */
async function stopUpdating({ page }: Phone): Promise<void> {
  await page.route('**/runs/*', (route) =>
    route.request().resourceType() === 'xhr' ? route.abort() : route.continue(),
  );
  // An update that was already under way can change the page until the next one begins.
  await page.waitForEvent('requestfailed', (request) => request.resourceType() === 'xhr');
}
