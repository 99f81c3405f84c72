import assert from 'node:assert/strict';
import { createHash, X509Certificate } from 'node:crypto';
import { after, before, describe, it } from 'node:test';
import { z } from 'zod';
import { exitCodes } from '../../../client/exit-codes.ts';
import { readManual } from '../../../client/manual.ts';
import { labDown } from '../../../lab/down.ts';
import { terminalProgress } from '../../../lib/progress.ts';
import { newPhone } from '../../temporal/page/phone.ts';
import {
  hostAddress,
  installArchive,
  output,
  shell,
  startBareHost,
  TEMPORAL_BUILD,
  untilSucceeds,
} from '../support/bare-host.ts';
import { launchChromium } from '../support/browser.ts';

const PAGE = 'https://cpr.lab.test:8443';
const INSTALL = `sudo cpr install --url ${PAGE} --temporal-from ${TEMPORAL_BUILD}`;
const TLS = '/etc/cpr-install/tls';
const CLUSTER = 'simulated-prod';
const PROCESSES = 'systemctl show -p InvocationID cpr-{postgresql,temporal,worker,serve}';
const FILES = "sudo find /etc /opt /usr/local/sbin -xdev -printf '%p %C@\\n' | sha256sum";
const READY = `curl -fsS http://127.0.0.1:9464/healthz
  curl -fsS --cacert ${TLS}/page-ca.crt --connect-to ::127.0.0.1: ${PAGE}/healthz`;
const progress = terminalProgress();

// Each test continues where the previous one ended.
describe('cpr install on a fresh host', () => {
  let runId: string;
  before(() => startBareHost({ progress }).then(installArchive));
  after(() => labDown({ progress }));

  it('changes nothing without root, without confirmation, or in a dry run', async () => {
    await assertRefused('cpr install --yes', /requires root/);
    const files = await output(FILES);
    assert.match((await shell(INSTALL)).stderr, /add --yes/);
    assert.match(await output(`${INSTALL} --dry-run`), /create +package postgresql-\d+[^]*start +cpr-serve/);
    assert.equal(await output(FILES), files);
  });

  it('refuses a port that is in use', async () => {
    await output('sudo systemd-run --unit=other socat TCP-LISTEN:7238,bind=127.0.0.1 /dev/null');
    await untilSucceeds('ss -ltn | grep :7238');
    await assertRefused(`${INSTALL} --yes`, /127.0.0.1:7238, which socat/);
    await output(`${INSTALL} --dry-run --temporal-port 7300; sudo systemctl stop other`);
  });

  it("refuses to give a person's account to a service", async () => {
    await output('sudo useradd cpr');
    await assertRefused(`${INSTALL} --yes`, /user cpr can log in/);
    await output('sudo userdel cpr');
  });

  it('leads from the archive to running services, without a cluster', async (t) => {
    const screen = await output(`umask 077; ${INSTALL} --yes 2>&1`);
    t.diagnostic(screen);
    assert.match(screen, /cpr-admin setup[^]*\/enroll/);
    assert.doesNotMatch(screen, /.{81}/);
    await output(READY);
    assert.equal(await output('pg_lsclusters --no-header'), '');
  });

  it('changes nothing on a second run', async () => {
    const state = await output(`${FILES}; ${PROCESSES}`);
    assert.deepEqual(await changesOf('sudo cpr install'), []);
    await output('sudo systemctl start cpr-certificates');
    assert.equal(await output(`${FILES}; ${PROCESSES}`), state);
  });

  it('keeps an ordinary user out of Temporal and its database', async () => {
    assert.equal(
      await output(`find ${TLS} /etc/cpr -readable -type f -name '*.pem' 2>/dev/null || true`),
      '',
    );
    assert.match(
      (await shell('psql -h /run/cpr-postgresql -U cpr-temporal temporal')).stderr,
      /Permission denied/,
    );
    const addresses = (await output("sudo ss -Hltnp | awk '/temporal|postgres/ { print $4 }' | sort")).split(
      '\n',
    );
    assert.deepEqual([addresses.length, addresses.pop()], [9, '127.0.0.1:7241']);
    for (const address of addresses) {
      const { stderr } = await shell(`timeout 30 openssl s_client -quiet -alpn h2 -connect ${address}`);
      assert.match(stderr, /certificate required/, address);
    }
  });

  it('keeps an open run across a reboot', async () => {
    await output('sudo tee -a /etc/cpr/clusters.yaml', {
      input: `  ${CLUSTER}:\n    simulated: /var/lib/cpr/practice.db\n`,
    });
    await output('sudo systemctl restart cpr-worker cpr-serve');
    await untilSucceeds(READY);
    await output(`sudo cpr-admin practice break ${CLUSTER} kubelet-anonymous`);
    await shell(`sudo cpr-admin recover ${CLUSTER}`);
    runId = await waitingRun();
    const boot = await output('cat /proc/sys/kernel/random/boot_id');
    await shell('sudo systemctl reboot');
    await untilSucceeds(`grep -v ${boot} /proc/sys/kernel/random/boot_id; ${READY}`);
    assert.equal(await waitingRun(), runId);
  });

  it('renews expired certificates when the timer fires', async () => {
    await asRoot(`cd ${TLS}
      for pair in temporal:temporal client:temporal page:page; do
        file=\${pair%:*}.pem
        expired=$(openssl pkey -in $file; openssl x509 -in $file -CA \${pair#*:}-ca.pem -days 0)
        echo "$expired" > $file
      done
      systemctl restart cpr-temporal cpr-worker cpr-serve`);
    await untilSucceeds(`(sudo cpr-admin status ${CLUSTER} 2>&1 || true) | grep expired`);
    // To the timer, the host has been off since before the last midnight.
    await asRoot(`systemctl stop cpr-certificates.timer
      touch -d '2 days ago' /var/lib/systemd/timers/stamp-cpr-certificates.timer
      systemctl daemon-reload
      systemctl start cpr-certificates.timer`);
    await untilSucceeds("sudo journalctl -u cpr-certificates | grep 'current: [0-9] changes made'");
    await untilSucceeds(READY);
    assert.equal(await waitingRun(), runId);
  });

  it('restarts only the worker and the page after an upgrade', async () => {
    const inventory = await output('sudo cat /etc/cpr/clusters.yaml');
    await installArchive();
    assert.deepEqual(await changesOf('sudo cpr install --yes'), [
      'restart cpr-worker.service',
      'restart cpr-serve.service',
    ]);
    assert.equal(await output('sudo cat /etc/cpr/clusters.yaml'), inventory);
  });

  it('completes the run when the first approver approves it on the page', async () => {
    const { publicKey } = new X509Certificate(await output(`sudo openssl x509 -in ${TLS}/page.pem`));
    const pin = createHash('sha256')
      .update(publicKey.export({ type: 'spki', format: 'der' }))
      .digest('base64');
    await using browser = await launchChromium([
      `--ignore-certificate-errors-spki-list=${pin}`,
      `--host-resolver-rules=MAP cpr.lab.test ${hostAddress}`,
    ]);
    const phone = await newPhone(browser);
    await output('sudo tee -a /etc/cpr/allowed_signers', {
      input: `${await phone.enroll(PAGE, 'anna@example.com')}\n`,
    });
    await phone.open(`${PAGE}/clusters/${CLUSTER}/runs/${runId}`);
    await phone.tap('Sign in with a passkey');
    await phone.type('To approve', CLUSTER);
    await phone.tap('Approve');
    await phone.see('Download the report');
    await phone.screenshot('installed');
    await assertRecovered();
  });

  it('is backed up and removed by the commands in the guide', async () => {
    await followGuide('Back up the host');
    await followGuide('Remove the installation');
    assert.equal(
      await output("ss -Hltn; sudo find /etc /opt /var/lib /var/cache -xdev -maxdepth 4 -name 'cpr*'"),
      '',
    );
  });

  it('refuses a manual installation until it is moved away', async () => {
    await asRoot(`cd /usr/local/lib/cpr-*/dist/deploy/systemd
      cp cpr-{worker,serve}.service /etc/systemd/system/
      cp cpr-temporal.service /etc/systemd/system/temporal.service
      for name in sysusers tmpfiles; do install -D $name.conf /etc/$name.d/cpr.conf; done
      install -D ../temporal/temporal.toml /etc/cpr/temporal.toml
      systemctl enable cpr-worker cpr-serve temporal`);
    await assertRefused(`${INSTALL} --yes`, /cpr-worker.service was not created by/);
    await followGuide('Replace a manual installation');
  });

  it('resumes after it is killed, and leaves another PostgreSQL instance alone', async () => {
    await asRoot(`pg_createcluster --start "$(ls /usr/lib/postgresql)" main
      runuser -u postgres -- createdb temporal
      runuser -u postgres -- psql temporal -c 'CREATE TABLE orders AS SELECT 42 AS id'`);
    const other = `sudo -u postgres pg_dumpall | grep -v 'restrict '
      sudo -u postgres psql -c 'SELECT pg_postmaster_start_time(), pg_conf_load_time()'
      sudo find /etc/postgresql* -printf '%p %C@\\n'`;
    const state = await output(other);
    assert.match(state, /CREATE TABLE public.orders/);
    await asRoot(`systemd-run --unit=installer ${INSTALL.replace('sudo ', '')} --yes
      timeout 300 sh -c 'until pgrep -f "[u]pdate-schema"; do sleep 0.02; done'
      systemctl kill --signal=KILL installer`);
    const rest = await changesOf('sudo cpr install --yes');
    assert.match(rest[0] ?? '', /^create database temporal/);
    await output(READY);

    await followGuide('Restore the host');
    await output('sudo cpr install --yes');
    await assertRecovered();
    assert.equal(await output(other), state);
  });
});

function asRoot(script: string): Promise<string> {
  return output('sudo bash -e', { input: script });
}

function followGuide(section: string): Promise<string> {
  const { text } = readManual().find(({ name }) => name === section)!;
  const blocks = [...text.matchAll(/```console\n([^`]*)```/g)].map(([, commands]) => commands);
  assert.notEqual(blocks.length, 0);
  return asRoot(blocks.join('').replaceAll(/^# /gm, ''));
}

async function assertRefused(command: string, reason: RegExp): Promise<void> {
  const files = await output(FILES);
  const { code, stderr } = await shell(command);
  assert.match(stderr.replaceAll(/\s+/g, ' '), reason);
  assert.equal(code, exitCodes.refused);
  assert.equal(await output(FILES), files);
}

async function changesOf(command: string): Promise<string[]> {
  const result = z.object({ steps: z.array(z.object({ change: z.string(), what: z.string() })) });
  const { steps } = result.parse(JSON.parse(await output(`${command} -o json`)));
  return steps.filter(({ change }) => change !== 'already so').map(({ change, what }) => `${change} ${what}`);
}

/** The ID of the run that is waiting for approval. */
async function waitingRun(): Promise<string> {
  await untilSucceeds(`sudo cpr-admin status ${CLUSTER} | grep -i 'waiting for.*approval'`);
  return output(`sudo cpr-admin status ${CLUSTER} -o json | jq -er 'first(.. | .runId? // empty)'`);
}

async function assertRecovered(): Promise<void> {
  assert.match(await output(`sudo cpr-admin runs ${CLUSTER}`), /recovered/i);
}
