import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { issue, makeSigner } from '../../../lab/cluster/certificates/issue.ts';
import { isWorkerError } from '../../../worker/errors.ts';
import { connectToTemporal } from '../../../worker/temporal/connect.ts';
import type { CommandResult } from '../../client/support/console.ts';
import { typeCommand } from '../support/approvals/command-line.ts';
import { startTestTemporal, type TestTemporal } from '../support/temporal.ts';
import { startTlsFront } from '../support/tls-front.ts';

type Front = Awaited<ReturnType<typeof startTlsFront>>;

const client = (commonName: string) => ({ commonName, use: ['client'] }) as const;

async function workerConnectionError(env: NodeJS.ProcessEnv) {
  const error: unknown = await connectToTemporal({ env }).then(
    ({ connection }) => connection.close(),
    (failed: unknown) => failed,
  );
  return isWorkerError(error) ? error : undefined;
}

describe('a connection to Temporal with TLS', { timeout: 300_000, concurrency: true }, () => {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-tls-'));
  let temporal: TestTemporal;
  let mutual: Front;
  let expired: Front;
  /** The TLS settings of a working profile. */
  let good: Record<string, string>;

  before(async () => {
    temporal = await startTestTemporal();
    const notAfter = new Date(Date.now() - 60_000);
    const notBefore = new Date(Date.now() - 3_600_000);
    const [site, strange] = [await makeSigner('site-ca'), await makeSigner('strange-ca')];
    const server = { commonName: 'temporal', use: ['server'], dnsNames: ['temporal.site'] } as const;
    const own = await issue(site, server);
    const old = await issue(site, { ...server, notBefore, notAfter });
    const made = {
      site,
      strange,
      worker: await issue(site, client('worker')),
      late: await issue(site, { ...client('late'), notBefore, notAfter }),
      stranger: await issue(strange, client('stranger')),
    };
    for (const [name, { cert, key }] of Object.entries(made)) {
      writeFileSync(file(`${name}.pem`), cert);
      writeFileSync(file(`${name}.key`), key, { mode: 0o600 });
    }
    const { address } = temporal.server;
    mutual = await startTlsFront(address, {
      ...own,
      ca: site.cert,
      requestCert: true,
    });
    expired = await startTlsFront(address, old);
    good = {
      client_cert_path: file('worker.pem'),
      client_key_path: file('worker.key'),
      server_ca_cert_path: file('site.pem'),
      server_name: 'temporal.site',
    };
  });
  after(async () => {
    await Promise.all([mutual.close(), expired.close()]);
    await temporal.close();
    rmSync(directory, { recursive: true });
  });

  const file = (name: string) => join(directory, name);
  let profiles = 0;
  /** The environment of a shell in which this profile is selected. */
  function profile(address: string, tls: Record<string, string> = {}): NodeJS.ProcessEnv {
    const lines = Object.entries(tls).map(([key, value]) => `${key} = "${value}"`);
    const table = lines.length === 0 ? [] : ['[profile.night.tls]', ...lines];
    const written = file(`${(profiles += 1)}.toml`);
    writeFileSync(written, ['[profile.night]', `address = "${address}"`, ...table, ''].join('\n'));
    return { TEMPORAL_CONFIG_FILE: written, TEMPORAL_PROFILE: 'night' };
  }

  const without = (...keys: string[]) =>
    Object.fromEntries(Object.entries(good).filter(([key]) => !keys.includes(key)));

  it('works with the right certificates, and reports when they expire', async () => {
    const env = profile(mutual.address, good);
    const { out, err, code } = await typeCommand('doctor', env);
    assert.match(out, /✗ Workers: none running/, err);
    assert.equal(code, 3);
    assert.match(out, /✓ TLS: temporal\.site, signed by site-ca, valid until \d{4}-/);
    assert.match(out, /namespace default, profile\s+night\s+from\s+TEMPORAL_PROFILE/);
    assert.equal(await workerConnectionError(env), undefined);
  });

  const faults: [what: string, env: () => NodeJS.ProcessEnv, pattern: RegExp, code: number][] = [
    [
      'a missing client certificate',
      () => profile(mutual.address, without('client_cert_path', 'client_key_path')),
      /requires a client certificate, but the profile has none/,
      4,
    ],
    [
      'an expired client certificate',
      () =>
        profile(mutual.address, {
          ...good,
          client_cert_path: file('late.pem'),
          client_key_path: file('late.key'),
        }),
      /the profile's client certificate expired on \d{4}-/,
      4,
    ],
    [
      'a client certificate that the server does not trust',
      () =>
        profile(mutual.address, {
          ...good,
          client_cert_path: file('stranger.pem'),
          client_key_path: file('stranger.key'),
        }),
      /rejects the profile's client certificate \(CN=stranger/,
      4,
    ],
    [
      'a missing CA',
      () => profile(mutual.address, without('server_ca_cert_path')),
      /signed by CN=site-ca, which this host does not trust/,
      1,
    ],
    [
      'a wrong CA',
      () => profile(mutual.address, { ...good, server_ca_cert_path: file('strange.pem') }),
      /signed by CN=site-ca, which is not the CA in the profile/,
      1,
    ],
    [
      'a wrong server name',
      () => profile(mutual.address, { ...good, server_name: 'temporal.other' }),
      /certificate is for temporal\.site, not for temporal\.other/,
      1,
    ],
    [
      'an expired server certificate',
      () => profile(expired.address, { server_ca_cert_path: file('site.pem'), server_name: 'temporal.site' }),
      /the server's certificate expired on \d{4}-/,
      1,
    ],
    [
      'a profile without TLS for a server with it',
      () => profile(mutual.address),
      /the server uses TLS, but the profile has no TLS settings/,
      1,
    ],
    [
      'a profile with TLS for a server without it',
      () => profile(temporal.server.address, good),
      /the server does not use TLS, but the profile requires it/,
      1,
    ],
  ];
  for (const [what, env, pattern, code] of faults) {
    it(`reports ${what} and the profile that was used`, async () => {
      const used = env();
      const result: CommandResult = await typeCommand('status', used);
      assert.equal(result.code, code, result.err);
      assert.match(result.err, pattern);
      assert.match(result.err, /profile night from TEMPORAL_PROFILE/);
      const worker = await workerConnectionError(used);
      assert.match(worker?.message ?? 'connected', pattern);
      assert.match(worker?.message ?? '', /profile night from TEMPORAL_PROFILE/);
      assert.equal(worker?.code, code === 4 ? 'NotAuthenticated' : 'TemporalUnreachable');
    });
  }
});
