import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { parse, stringify } from 'yaml';
import type { GatheredObservation } from '../../../client/must-gather/gathered-observation.ts';
import { writeMustGather } from '../../../client/must-gather/write/write.ts';
import { known, valueOf } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { addressChanged, memberDown } from '../../support/etcd/faults.ts';
import { healthyCluster } from '../../support/etcd/observations.ts';
import { apiUnreachable, incidentOn, kubeletCsr } from '../../support/observations.ts';
import {
  healthyGathering,
  inDirectory,
  readGathered,
  standardFiles,
  temporaryDirectory,
} from './support/archives.ts';

describe('the output of cpr gather', () => {
  const observations: Record<string, GatheredObservation> = {
    'a healthy cluster': healthyGathering(),
    'the incident': { ...healthyGathering(), observation: incidentOn('master-1') },
    'an etcd member that is down': { ...healthyGathering(), etcd: memberDown(healthyCluster(), 'master-2') },
    'an unreachable API': {
      ...healthyGathering(),
      observation: apiUnreachable(healthyGathering().observation),
    },
  };

  for (const [name, seen] of Object.entries(observations))
    it(`yields the same findings as the live observation: ${name}`, async (t) => {
      const live = diagnose(seen.observation, seen.open, seen.etcd);
      const directory = temporaryDirectory(t);
      for (const path of ['look', 'look.tar.gz', 'look.tgz', 'look.tar'].map((one) => join(directory, one))) {
        await writeMustGather(seen, path);
        const { observation, open, etcd, damage } = await readGathered(path);
        assert.deepEqual(damage, []);
        assert.deepEqual(diagnose(observation, open, etcd), live);
      }
    });

  it('contains no secrets, whichever field held them', async (t) => {
    const token = `eyJhbGciOiJSUzI1NiJ9.${'c2VjcmV0'.repeat(8)}.c2lnbmF0dXJl`;
    const key = '-----BEGIN PRIVATE KEY-----\nc2VjcmV0\n-----END PRIVATE KEY-----';
    const isText = /^(?:message|reason|error|phase|value|version|username)$/;
    const withSecrets = (name: unknown, value: unknown) =>
      isText.test(String(name)) && typeof value === 'string' ? `${value} Bearer ${token} ${key}` : value;
    const files = standardFiles({ ...healthyGathering(), observation: incidentOn('master-1') }).map(
      ([path, text]): [string, string] => [
        path,
        path.endsWith('.yaml') ? stringify(parse(String(text), withSecrets)) : String(text),
      ],
    );
    const path = join(temporaryDirectory(t), 'look');
    await writeMustGather(await readGathered(inDirectory(t, files)), path);
    const written = readdirSync(path, { recursive: true, withFileTypes: true })
      .filter((file) => file.isFile())
      .map((file) => readFileSync(join(file.parentPath, file.name), 'utf8'))
      .join('\n');
    assert.match(written, /\[redacted\]/);
    assert.doesNotMatch(written, /eyJ|c2VjcmV0/);
  });

  it("keeps a kubeadm cluster's platform, and lists its etcd pods in kube-system", async (t) => {
    const seen = { ...healthyGathering(), etcd: memberDown(healthyCluster(), 'master-2') };
    seen.observation.platformName = 'kubeadm';
    const path = join(temporaryDirectory(t), 'look');
    await writeMustGather(seen, path);
    assert.equal((await readGathered(path)).observation.platformName, 'kubeadm');
    assert.match(
      readFileSync(join(path, 'namespaces/kube-system/core/pods.yaml'), 'utf8'),
      /name: etcd-master-2/,
    );
  });

  it('overwrites nothing', async (t) => {
    const directory = temporaryDirectory(t);
    for (const path of [directory, join(directory, 'look.tar.gz')]) {
      if (path !== directory) await writeMustGather(healthyGathering(), path);
      const before = statSync(path);
      await assert.rejects(writeMustGather(healthyGathering(), path), { code: 'EEXIST' });
      assert.deepEqual(statSync(path).mtimeMs, before.mtimeMs);
    }
  });

  it('can only be read by its owner', async (t) => {
    const directory = join(temporaryDirectory(t), 'look');
    await writeMustGather(healthyGathering(), directory);
    await writeMustGather(healthyGathering(), `${directory}.tar.gz`);
    const files = readdirSync(directory, { recursive: true, withFileTypes: true });
    for (const file of files) {
      const { mode } = statSync(join(file.parentPath, file.name));
      assert.equal(mode & 0o777, file.isDirectory() ? 0o700 : 0o600, file.name);
    }
    assert.equal(statSync(`${directory}.tar.gz`).mode & 0o777, 0o600);
  });

  it('stays inside its directory, regardless of object names', async (t) => {
    const seen = healthyGathering();
    seen.observation.csrs = known([kubeletCsr('master-1', { name: '../../../escaped' })], '');
    for (const [path] of standardFiles(seen)) assert.ok(!path.split('/').includes('..'), path);
    const directory = join(temporaryDirectory(t), 'look');
    await writeMustGather(seen, directory);
    assert.equal((await readGathered(directory)).damage.length, 0);
  });
});

describe('the files for other tools', () => {
  it('contain the same members, with IDs at full precision', async (t) => {
    const { etcd } = await readGathered(inDirectory(t, standardFiles()));
    const live = healthyCluster();
    assert.deepEqual(
      etcd?.masters.map(({ view }) => valueOf(view.members)),
      live.masters.map(({ view }) => valueOf(view.members)),
    );
    assert.deepEqual(
      etcd?.masters.map(({ view }) => valueOf(view.status)),
      live.masters.map(({ view }) => valueOf(view.status)),
    );
  });

  it('show a master with a new address as the cause, like the live observation', async (t) => {
    const { observation, open, etcd } = await readGathered(
      inDirectory(t, standardFiles({ ...healthyGathering(), etcd: addressChanged() })),
    );
    const [first] = diagnose(observation, open, etcd);
    assert.deepEqual([first?.code, first?.node], ['EtcdMemberAddressChanged', 'master-2']);
  });

  it('contain an alarm once, even if every member reports it', async (t) => {
    const seen = healthyGathering();
    const alarm = { memberId: '8e9e05c52164694d', type: 'NOSPACE' as const };
    for (const { view } of seen.etcd!.masters) view.alarms = known([alarm], '');
    const { observation } = await readGathered(inDirectory(t, standardFiles(seen)));
    for (const { member } of observation.masters) assert.deepEqual(member && valueOf(member.alarms), [alarm]);
  });
});
