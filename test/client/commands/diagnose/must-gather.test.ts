import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import type { MustGatherResult } from '../../../../client/commands/diagnose/must-gather.ts';
import { writeMustGather } from '../../../../client/must-gather/write/write.ts';
import { known } from '../../../../domain/cluster/reading.ts';
import { incidentOn } from '../../../support/observations.ts';
import {
  fileOf,
  healthyGathering,
  inArchive,
  inDirectory,
  standardFiles,
  tarOf,
  temporaryDirectory,
} from '../../must-gather/support/archives.ts';
import { cpr } from '../../support/console.ts';

function filesWithoutFinding() {
  return standardFiles().filter(([path]) => path === 'timestamp' || path.includes('openshift-etcd'));
}

describe('cpr diagnose of a must-gather', () => {
  it('needs neither Temporal nor a cluster, and shows the archive name and collection time', async (t) => {
    const path = join(temporaryDirectory(t), 'case-1.tar.gz');
    await writeMustGather({ ...healthyGathering(), observation: incidentOn('master-1') }, path);
    const { code, out, err } = await cpr(`diagnose ${path}`);
    assert.equal(code, 3, err);
    assert.match(out, /^case-1\.tar\.gz: master-1's kubelet cannot authenticate/);
    assert.match(out, /cpr recover <cluster>/);
    assert.match(out, /^Collected +13:00 CET, cluster lab\.$/m);
  });

  it('does not report healthy on incomplete data, and shows how to collect the rest', async (t) => {
    const { code, out } = await cpr(`diagnose ${await inArchive(t, filesWithoutFinding())}`);
    assert.equal(code, 3);
    assert.match(out, /inconclusive/);
    assert.doesNotMatch(out, /healthy/);
    assert.match(
      out,
      /^Unknown +The status of the cluster operators\. To find out, run:\n +oc adm must-gather$/m,
    );
  });

  it('prints the same JSON as a live diagnosis, plus what is missing', async (t) => {
    const { out } = await cpr(`diagnose ${inDirectory(t, standardFiles())} -o json`);
    const { findings, at, mustGather } = JSON.parse(out) as MustGatherResult;
    assert.ok(Array.isArray(findings));
    assert.equal(at, '2026-11-22T12:00:00.000Z');
    assert.deepEqual(mustGather.damage, []);
  });

  it('never reports a damaged archive as healthy', async (t) => {
    const tar = await tarOf(filesWithoutFinding());
    const cut = fileOf(t, tar.subarray(0, tar.length - 1024));
    const { code, out } = await cpr(`diagnose ${cut}`);
    assert.equal(code, 1);
    assert.match(out, /^must-gather\.tar\.gz: damaged; no faults found in the readable part/);
    assert.match(out, /^Damaged +archive: the file is truncated/m);
    const { healthy } = JSON.parse((await cpr(`diagnose ${cut} -o json`)).out) as MustGatherResult;
    assert.equal(healthy, false);
  });

  it('keeps the headline on one line, even after a long archive name', async (t) => {
    const path = join(temporaryDirectory(t), `${'long-'.repeat(12)}name.tar.gz`);
    await writeMustGather({ ...healthyGathering(), observation: incidentOn('master-1') }, path);
    assert.match(
      (await cpr(`diagnose ${path}`)).out,
      /name\.tar\.gz:\n {2}master-1's kubelet cannot authenticate\n/,
    );
  });

  it('explains why a file is not a must-gather', async (t) => {
    const cases: [string, RegExp][] = [
      ['', /No must-gather found in .* \(archive: the file is empty\)/],
      ['clusters: {}\n', /No must-gather found in .* \(archive: not a tar or zip archive\)/],
    ];
    for (const [text, message] of cases) {
      const { code, err } = await cpr(`diagnose ${fileOf(t, Buffer.from(text))}`);
      assert.equal(code, 2);
      assert.match(err.replaceAll(/\s+/g, ' '), message);
    }
  });

  it('treats paths and archive names as must-gathers, and other names as clusters', async () => {
    for (const target of ['./none', 'none/', 'none.tar', 'none.tgz', 'none.tar.gz', 'must-gather.local.1'])
      assert.match(
        (await cpr(`diagnose ${target}`)).err,
        /Error: (?:\.\/)?(?:none|must-gather\.local)\S* does not exist/,
      );
    assert.equal(JSON.parse((await cpr('diagnose none -o json')).err).error.code, 'UnknownCluster');
  });
});

describe('cpr gather', () => {
  it('prints the output path, and how to diagnose it', async (t) => {
    const path = join(temporaryDirectory(t), 'look');
    const gateway = {
      gather: async () => ({ ...healthyGathering(), open: known({ runs: [], leaseWatched: false }, '') }),
    };
    const { code, out } = await cpr(`gather lab --out ${path}`, gateway);
    assert.equal(code, 0);
    assert.ok(out.includes(`Saved to ${path}`) && out.includes(`cpr diagnose ${path}`));
    assert.equal((await cpr(`diagnose ${path}`)).code, 0);
    const again = await cpr(`gather lab --out ${path}`, gateway);
    assert.equal(again.code, 1);
    assert.match(again.err, /already exists/);
  });
});
