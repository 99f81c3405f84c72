import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { isWorkerError } from '../../worker/errors.ts';
import { freePorts } from '../../worker/local-server/ports.ts';
import { connectToTemporal } from '../../worker/temporal/connect.ts';

describe('a worker that cannot reach Temporal reports the address, the profile and a next step', () => {
  let directory: string;
  let config: string;
  before(async () => {
    directory = await mkdtemp(join(tmpdir(), 'cpr-profile-'));
    config = join(directory, 'temporal.toml');
  });
  after(() => rm(directory, { recursive: true }));

  async function failureOf(toml: string, profile?: string) {
    await writeFile(config, toml);
    const connecting = connectToTemporal({ profile, env: { TEMPORAL_CONFIG_FILE: config } });
    const error = await connecting.then(
      () => assert.fail('connected'),
      (failed: unknown) => failed,
    );
    return isWorkerError(error) ? error : assert.fail(String(error));
  }

  it('the connection is refused', async () => {
    const [port] = await freePorts(1);
    const address = `127.0.0.1:${port}`;
    const { code, message } = await failureOf(
      `[profile.night]\naddress = "${address}"\nnamespace = "oncall"\n`,
      'night',
    );
    assert.equal(code, 'TemporalUnreachable');
    const start = `Temporal is unreachable (${address}, namespace oncall, profile night): connection refused. Check the address`;
    assert.ok(message.startsWith(start), message);
  });

  it('the profile does not exist', async () => {
    const { code, message } = await failureOf('[profile.day]\naddress = "127.0.0.1:1"\n', 'night');
    assert.equal(code, 'BadConfiguration');
    assert.match(message, /profile night .*temporal\.toml .*only day/);
  });

  it('the file is empty', async () => {
    const { code, message } = await failureOf('');
    assert.equal(code, 'BadConfiguration');
    assert.match(message, /temporal\.toml .*no profiles/);
  });

  it('a key in the profile is misspelled', async () => {
    const { code, message } = await failureOf('[profile.default]\nadress = "127.0.0.1:1"\n');
    assert.equal(code, 'BadConfiguration');
    assert.match(message, /adress/);
  });

  it('the client certificate is missing', async () => {
    const tls =
      '[profile.default.tls]\nclient_cert_path = "/nowhere/cert"\nclient_key_path = "/nowhere/key"\n';
    const { code, message } = await failureOf(`[profile.default]\naddress = "127.0.0.1:1"\n${tls}`);
    assert.equal(code, 'BadConfiguration');
    assert.match(message, /\/nowhere\/cert/);
  });
});
