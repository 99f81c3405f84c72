import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { constants, gzipSync, zstdCompressSync } from 'node:zlib';
import { dump, load } from 'js-yaml';
import { diagnoseMustGather, renderMustGather } from '../../client/commands/diagnose/must-gather.ts';
import type { Context } from '../../client/context.ts';
import { observationFile } from '../../client/must-gather/gathered-observation.ts';
import { filesOf } from '../../client/must-gather/write/write.ts';
import { plain } from '../../client/render/text.ts';
import {
  type Files,
  healthyGathering,
  standardFiles,
  tarOf,
} from '../client/must-gather/support/archives.ts';
import { ago, condition, gatheredCluster, repeated } from '../client/must-gather/support/gathered-cluster.ts';
import { zipOf } from '../client/must-gather/support/zip.ts';
import { fakeConsole } from '../client/support/console.ts';
import { assertNoInternalError, fuzz, type Random, unlessRefused } from './support/fuzz.ts';
import { mutateText, mutateValue, overwrite, repeatedly, truncate } from './support/mutate.ts';

const directory = mkdtempSync(join(tmpdir(), 'cpr-fuzz-'));
after(() => rmSync(directory, { recursive: true }));

const { io } = fakeConsole();

const pack = (files: Files) => tarOf(files, new Date(ago(0)));

/** What `cpr diagnose` finds and prints. Undefined if it refuses the archive. */
async function diagnose(archive: Buffer, check = assertNoInternalError) {
  const path = join(directory, 'must-gather');
  writeFileSync(path, archive);
  const context = { io, options: { output: 'json' } } as unknown as Context;
  const result = await unlessRefused('MustGatherError', () => diagnoseMustGather(context, path));
  if (result) check([result, renderMustGather(result, { now: 0, wide: true, style: plain })]);
  return result;
}

/** A cluster with a crashing API server, and a file of each kind that has its own parser. */
function brokenCluster(): Files {
  const { crash, log, list, extra, operators, files } = gatheredCluster();
  crash('kube-apiserver', 'm1', 'Error: unknown flag: --x');
  operators.set('kube-apiserver', [
    condition('Degraded', 'True', 30, 'StaticPodsDegraded: pod/kube-apiserver-m1'),
  ]);
  log('kube-apiserver', 'm1', repeated('F0304 09:58:00.000000 1 run.go:74] "command failed" err="no"'));
  log('etcd', 'm0', repeated('{"level":"warn","msg":"slow fdatasync","took":"2.5s"}'));
  const involvedObject = { kind: 'Pod', name: 'etcd-m0', namespace: 'openshift-etcd' };
  const event = {
    type: 'Warning',
    reason: 'Unhealthy',
    message: 'no',
    count: 3,
    lastTimestamp: ago(1),
    involvedObject,
  };
  list('namespaces/openshift-etcd/core/events', [
    { metadata: { name: 'a', namespace: 'openshift-etcd' }, ...event },
  ]);
  const alerts = [{ state: 'firing', labels: { alertname: 'etcdNoLeader', severity: 'critical' } }];
  extra.set(
    'monitoring/prometheus/rules.json',
    JSON.stringify({ data: { groups: [{ rules: [{ alerts }] }] } }),
  );
  extra.set(
    'host_service_logs/masters/kubelet_service.log',
    'Mar 04 09:58:00.000000 m1 kubenswrapper[7]: E0304 09:58:00.000000 7 kubelet.go:1] "Failed" err="User \\"system:anonymous\\" cannot get"\n',
  );
  extra.set('must-gather.logs', 'Error running must-gather collection:\n    timed out\n\nFalling back\n');
  return files();
}

const broken = brokenCluster();
const standard = standardFiles();

function mutateFile(random: Random, files: Files): Files {
  const index = random.below(files.length);
  const [path, content] = files[index]!;
  random.note(path);
  const text = String(content);
  if (random.below(3) === 0 || !/\.(?:json|yaml)$/.test(path))
    return files.with(index, [path, mutateText(random, text)]);
  const mutated = repeatedly(random, load(text), mutateValue) ?? null;
  return files.with(index, [
    path,
    path.endsWith('.json') ? JSON.stringify(mutated) : dump(mutated, { noRefs: true }),
  ]);
}

fuzz(
  'a must-gather with a damaged file is diagnosed or refused, without an internal error',
  40,
  async (random) => {
    await diagnose(await pack(mutateFile(random, random.pick([broken, standard]))));
  },
);

const saved = filesOf(healthyGathering()).filter(([path]) => path === observationFile);

// This file has no schema, so the text of a finding may quote a value of the wrong type.
fuzz('a damaged observation of cpr gather is diagnosed or refused', 10, async (random) => {
  await diagnose(await pack(mutateFile(random, saved)), () => {});
});

const tar = await pack(broken);
const archives = {
  'tar.gz': gzipSync(tar),
  'tar.zst': zstdCompressSync(tar, { params: { [constants.ZSTD_c_checksumFlag]: 1 } }),
  zip: zipOf(broken),
  zip64: zipOf(broken, { zip64: true }),
  'streamed zip': zipOf(broken, { descriptor: true }),
  'streamed zip without compression': zipOf(broken, { descriptor: true, method: 0 }),
  'zip in a tar.gz': gzipSync(await pack([['inner.zip', zipOf(broken)]])),
  tar,
};
const intact = await diagnose(tar);

fuzz('a damaged archive is reported as damaged, or gives the same findings', 50, async (random) => {
  const [format, archive] = random.pick(Object.entries(archives));
  random.note(format);
  const headers = [...archive.toString('latin1').matchAll(/^|PK[^]{2}|ustar|0000644/g)].map(
    ({ index }) => index,
  );
  const isTruncated = random.below(4) === 0;
  const damaged = isTruncated ? truncate(random, archive) : overwrite(random, archive, headers);
  const result = await diagnose(damaged);
  // No checksum covers the contents of a plain tar archive, or the names in a zip archive's local headers.
  const isRenamed = broken.some(([path]) => archive.includes(path) && !damaged.includes(path));
  if (!result || result.mustGather.damage.length > 0 || (!isTruncated && (format === 'tar' || isRenamed)))
    return;
  assert.deepEqual(result.findings, intact?.findings, `the damage to the ${format} went unnoticed`);
});

fuzz('a truncated list is reported as damaged, or gives the same findings', 10, async (random) => {
  const index = broken.findIndex(([path]) => path.endsWith('pods.yaml'));
  const [path, text] = broken[index]!;
  // Like `oc`, this writes `kind` after the items.
  const cut = truncate(random, dump(load(String(text)), { sortKeys: true }));
  const written = random.pick([cut, cut.replace(/.*$/, '')]);
  const result = await diagnose(await pack(broken.with(index, [path, written])));
  // Without any item, the pods are unknown.
  if (result?.mustGather.damage.length === 0 && written.includes('-'))
    assert.deepEqual(result.findings, intact?.findings, 'the truncation went unnoticed');
});
