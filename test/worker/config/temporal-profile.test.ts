import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { readTemporalProfile } from '../../../worker/config/temporal-profile.ts';

const directory = mkdtempSync(join(tmpdir(), 'cpr-profile-'));
const file = join(directory, 'temporal.toml');
after(() => rmSync(directory, { recursive: true }));

function read(toml: string | Buffer, env: NodeJS.ProcessEnv = {}) {
  writeFileSync(file, toml);
  return readTemporalProfile({ env: { TEMPORAL_CONFIG_FILE: file, ...env } });
}

const ours = '[profile.default]\naddress = "temporal.test:7233"\nnamespace = "recovery"\n';

describe('a profile in temporal.toml', () => {
  it('is read as the `temporal` CLI reads it, ignoring other profiles', () => {
    const { connectionOptions, namespace, ignored } = read(
      `${ours}[profile.other]\nadress = "x"\n[profile.other.oauth]\nclient_id = "x"\n`,
    );
    assert.deepEqual([connectionOptions.address, namespace, ignored], ['temporal.test:7233', 'recovery', []]);
  });

  it('can have CLI-only settings, which are reported as having no effect', () => {
    const more = 'authority = "a"\n[profile.default.tls]\ndisable_host_verification = true\n';
    const tables =
      '[profile.default.oauth]\nclient_id = "x"\n[profile.default.codec]\nendpoint = "http://codec"\n';
    const { connectionOptions, ignored } = read(ours + more + tables);
    assert.equal(connectionOptions.address, 'temporal.test:7233');
    const settings = ignored.map((sentence) => sentence.split(' ')[0]);
    assert.deepEqual(settings, ['disable_host_verification', 'oauth', 'authority', 'codec']);
  });

  it('supports the namespace in the address, and legacy certificate variables', () => {
    const template = ours.replace('temporal.test', '${namespace}.tmprl.test');
    const { connectionOptions } = read(template, { TEMPORAL_TLS_CA_DATA: 'PEM' });
    assert.equal(connectionOptions.address, 'recovery.tmprl.test:7233');
    const { tls } = connectionOptions;
    assert.ok(typeof tls === 'object');
    assert.equal(Buffer.from(tls?.serverRootCACertificate ?? '').toString(), 'PEM');
  });

  it('can be saved in UTF-16 and with non-breaking spaces', () => {
    const text = `\uFEFF${ours.replaceAll(' ', '\u00A0').replaceAll('\n', '\r\n')}`;
    assert.equal(read(Buffer.from(text, 'utf16le')).namespace, 'recovery');
  });

  const refused: [what: string, toml: string | Buffer, env: NodeJS.ProcessEnv, message: RegExp][] = [
    [
      'a misspelled key',
      ours.replace('address', 'adress'),
      {},
      /temporal\.toml:2: unknown key 'adress' in profile\.default; did you mean 'address'\?/,
    ],
    [
      'a misspelled TLS key',
      `${ours}[profile.default.tls]\nserver_nam = "x"\n`,
      {},
      /:5: unknown key 'server_nam' in profile\.default\.tls; did you mean 'server_name'/,
    ],
    ['credentials and no address', '[profile.default]\napi_key = "x"\n', {}, /but no address/],
    ['Latin-1 encoding', Buffer.from(ours.replace('temporal', 'zürich'), 'latin1'), {}, /is not valid UTF-8/],
    ['curly quotes', ours.replaceAll('"', '”'), {}, /temporal\.toml:2: expected straight quotes/],
    [
      'no default profile in an explicitly set file',
      ours.replace('default', 'night'),
      {},
      /temporal\.toml .*only night/,
    ],
    ['an unknown profile name', ours, { TEMPORAL_PROFILE: 'night' }, /only default/],
    ['a file that does not exist', ours, { TEMPORAL_CONFIG_FILE: `${file}.old` }, /old does not exist/],
  ];
  for (const [what, toml, env, message] of refused) {
    it(`does not fall back to localhost with ${what}`, () => {
      assert.throws(() => read(toml, env), message);
    });
  }

  it('explains the fallback to localhost if profiles exist but none is selected', () => {
    mkdirSync(join(directory, 'temporalio'));
    writeFileSync(join(directory, 'temporalio/temporal.toml'), ours.replace('default', 'night'));
    const { connectionOptions, assumed } = readTemporalProfile({ env: { XDG_CONFIG_HOME: directory } });
    assert.equal(connectionOptions.address, undefined);
    assert.match(assumed ?? '', /no profile .*temporal\.toml .*only night/);
  });

  it('is selected by the inventory, unless the user selects another', () => {
    const toml = ['default', 'site', 'shell'].map((name) =>
      ours.replace('default', name).replace('recovery', name),
    );
    writeFileSync(file, toml.join(''));
    const search = { inventoryProfile: 'site', env: { TEMPORAL_CONFIG_FILE: file } };
    const chosen = { ...search, env: { ...search.env, TEMPORAL_PROFILE: 'shell' } };
    const all = [search, chosen, { ...chosen, profile: 'default' }].map(readTemporalProfile);
    assert.deepEqual(
      all.map(({ namespace, label, cli }) => [namespace, label, cli]),
      [
        ['site', 'profile site from the inventory', 'temporal --profile site'],
        ['shell', 'profile shell from TEMPORAL_PROFILE', 'temporal'],
        ['default', 'profile default', 'temporal --profile default'],
      ],
    );
  });

  it('does not fall back to another server if the profile from the inventory is missing', () => {
    writeFileSync(file, ours);
    const env = { TEMPORAL_CONFIG_FILE: file };
    assert.throws(() => readTemporalProfile({ inventoryProfile: 'site', env }), /only default/);
    const { label } = readTemporalProfile({ inventoryProfile: 'site', address: 'named.test:7233', env });
    assert.equal(label, 'no profile');
  });

  it('reports that no server is configured', () => {
    const { assumed } = readTemporalProfile({ env: { HOME: join(directory, 'nobody') } });
    assert.equal(assumed, 'no server is configured');
    const env = { HOME: join(directory, 'nobody'), TEMPORAL_ADDRESS: 'named.test:7233' };
    assert.equal(readTemporalProfile({ env }).assumed, undefined);
  });

  it('is not needed if the address is set', () => {
    const env = { TEMPORAL_ADDRESS: 'named.test:7233' };
    const { connectionOptions } = read(ours.replace('default', 'night'), env);
    assert.equal(connectionOptions.address, 'named.test:7233');
  });
});
