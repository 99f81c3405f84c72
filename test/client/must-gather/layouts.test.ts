import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parse, stringify } from 'yaml';
import type { MustGatherResult } from '../../../client/must-gather/read-must-gather.ts';
import {
  dropUnusedFields,
  keepNewest,
  type ObjectsByKind,
} from '../../../client/must-gather/read/collect.ts';
import { maxFileBytes, maxObjectsPerKind } from '../../../client/must-gather/read/limits.ts';
import { valueOf } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import {
  type Files,
  inArchive,
  inDirectory,
  readGathered,
  standardFiles,
  summaryOf,
} from './support/archives.ts';

const codesOf = ({ observation, open, etcd }: MustGatherResult) =>
  diagnose(observation, open, etcd).flatMap(({ code, node, severity }) =>
    severity === 'info' ? [] : `${code} ${node}`,
  );

const readyOf = ({ observation }: MustGatherResult) =>
  observation.masters.map(({ node }) => valueOf(node)?.ready);

const edited = (files: Files, edit: (text: string, path: string) => string): Files =>
  files.map(([path, text]) => [path, edit(String(text), path)]);

it('the outputs of several runs of oc adm inspect are read together', async (t) => {
  const files = standardFiles()
    .filter(([path]) => !path.startsWith('etcd_info'))
    .map(([path, text]): Files[0] => [`inspect.local.${path.includes('/nodes/') ? 1 : 2}/${path}`, text]);
  const read = await readGathered(inDirectory(t, files));
  assert.deepEqual([readyOf(read), codesOf(read), read.damage], [['True', 'True', 'True'], [], []]);
});

it('the collection time may be in any time zone', async (t) => {
  for (const timestamp of [
    '2026-11-22 06:59:00.1 -0500 EST m=+0.17\n2026-11-22 07:00:00.900439 -0500 EST m=+60.17\n',
    '2026-11-22 17:30:00.9 +0530 IST m=+0.17\n',
    '2026-11-23 01:00:00 +1300 +13\n',
  ]) {
    const files = edited(standardFiles(), (text, path) => (path === 'timestamp' ? timestamp : text));
    assert.equal((await readGathered(inDirectory(t, files))).observation.at, '2026-11-22T12:00:00.000Z');
  }
});

describe('an Insights archive', () => {
  /** As the Insights operator writes them: on one line, and without a kind. */
  const insights = standardFiles().flatMap(([path, text]): Files => {
    const [, resource, name] = /\/(nodes|clusteroperators|clusterversions)\/(.+)\.yaml$/.exec(path) ?? [];
    if (resource === undefined) return [];
    const json = JSON.stringify({
      ...(parse(String(text)) as object),
      apiVersion: undefined,
      kind: undefined,
    });
    return [
      [
        resource === 'clusterversions'
          ? 'config/version.json'
          : `config/${resource.slice(0, -1)}/${name}.json`,
        json,
      ],
    ];
  });
  const notReady = edited(insights, (text, path) =>
    path.endsWith('node/master-1.json') ? text.replace('"status":"True"', '"status":"False"') : text,
  );

  it('of a healthy cluster has no findings, although it has only some of the pods', async (t) => {
    const pod = {
      metadata: { name: 'installer-7-master-0', namespace: 'openshift-etcd' },
      spec: { nodeName: 'master-0' },
    };
    const files: Files = [
      ...insights,
      ['config/pod/openshift-etcd/installer-7-master-0.json', JSON.stringify(pod)],
    ];
    const read = await readGathered(await inArchive(t, files));
    assert.deepEqual([readyOf(read), codesOf(read), read.damage], [['True', 'True', 'True'], [], []]);
  });

  it('shows a master that is not Ready', async (t) => {
    assert.deepEqual(codesOf(await readGathered(await inArchive(t, notReady))), ['NodeNotReady master-1']);
  });

  it('inside a must-gather is ignored, because it shows an earlier state', async (t) => {
    const earlier = notReady.map(([path, text]): Files[0] => [`insights-data/a/${path}`, text]);
    assert.deepEqual(codesOf(await readGathered(await inArchive(t, [...earlier, ...standardFiles()]))), []);
  });
});

function withCrashLoop(pods: string): string {
  const list = parse(pods) as { items: { metadata: { name: string }; status: object }[] };
  const lastState = { terminated: { exitCode: 1, reason: 'Error' } };
  const state = { waiting: { reason: 'CrashLoopBackOff' } };
  Object.assign(list.items.find(({ metadata }) => metadata.name === 'etcd-master-1')!.status, {
    conditions: [{ status: 'False', type: 'Ready' }],
    containerStatuses: [{ lastState, name: 'etcd', ready: false, restartCount: 9, state }],
  });
  return stringify(list);
}

describe('an obfuscated must-gather', () => {
  type Result = { health: boolean };
  /** The member on master-1 has lost its data. Its failure is listed last, as etcdctl does after a timeout. */
  const broken: Files = [
    ...edited(standardFiles(), (text, path) => {
      if (path.endsWith('openshift-etcd/core/pods.yaml')) return withCrashLoop(text);
      if (path.endsWith('endpoint_status.json'))
        return text.replace(/\{"Endpoint":"[^"]*\.12:2379".*?\},(?=\{"Endpoint")/, '');
      if (!path.endsWith('endpoint_health.json')) return text;
      const [first, second, third] = JSON.parse(text) as Result[];
      return JSON.stringify([first, third, { ...second, health: false, error: 'context deadline exceeded' }]);
    }),
    [
      'namespaces/openshift-etcd/pods/etcd-master-1/etcd/etcd/logs/current.log',
      'dataDir has been destroyed\n',
    ],
  ];
  const obfuscated = (files: Files, replace: (host: string) => string) =>
    edited(files, (text) =>
      text.replaceAll(/(\/\/)?10\.78\.0\.(\d+)/g, (_, url: string | undefined, host: string) => {
        const name = replace(host);
        return url ? `//${/ipv6|:/.test(name) ? `[${name}]` : name}` : name;
      }),
    );
  const types: Record<string, (host: string) => string> = {
    'Consistent IPv4': (host) => `x-ipv4-0000${host}-x`,
    'Consistent IPv6': (host) => `xxxxxxxxxxxxx-ipv6-0000${host}-xxxxxxxxxxxxx`,
    'Static IPv4': () => 'xxx.xxx.xxx.xxx',
    'Static IPv6': () => 'xxxx:xxxx:xxxx:xxxx:xxxx:xxxx:xxxx:xxxx',
  };

  for (const [type, replace] of Object.entries(types))
    it(`gives the same findings as the original: ${type}`, async (t) => {
      for (const [files, codes] of [
        [standardFiles(), []],
        [broken, ['EtcdMemberDataLost master-1']],
      ] as const) {
        const original = await readGathered(inDirectory(t, files));
        const read = await readGathered(inDirectory(t, obfuscated(files, replace)));
        assert.deepEqual(
          [codesOf(original), codesOf(read), summaryOf(read)],
          [codes, codes, summaryOf(original)],
        );
      }
    });

  it('blames no member if a failed health check could belong to any', async (t) => {
    const files = obfuscated(broken, types['Static IPv4']!).filter(([path]) => !path.endsWith('status.json'));
    const { observation } = await readGathered(inDirectory(t, files));
    assert.ok(observation.masters.every(({ member }) => member?.read.known === false));
  });

  it('is reported as damaged if all nodes have the same name', async (t) => {
    const files = edited(standardFiles(), (text) =>
      text.replaceAll(/master-\d/g, 'ip-xxx.xxx.xxx.xxx.internal'),
    );
    assert.match((await readGathered(inDirectory(t, files))).damage.join(), /Consistent/);
  });
});

describe('a large list', () => {
  it('is read to its end', async (t) => {
    const pod = { metadata: { name: 'installer' }, spec: { containers: [{ args: ['x'.repeat(200_000)] }] } };
    const item = stringify([pod]);
    const files = edited(standardFiles(), (text, path) =>
      path.endsWith('openshift-etcd/core/pods.yaml')
        ? text.replace('items:\n', `items:\n${item.repeat(maxFileBytes / item.length + 1)}`)
        : text,
    );
    const { etcd, damage } = await readGathered(await inArchive(t, files));
    assert.deepEqual(damage, []);
    assert.deepEqual(
      etcd?.masters.map(({ pod: own }) => valueOf(own)?.state),
      ['present', 'present', 'present'],
    );
  });

  it('keeps the metadata, node and status of each pod, but not its containers', () => {
    const kept = { kind: 'Pod', metadata: { name: 'a', labels: { app: 'a' } }, status: { phase: 'Failed' } };
    const pod = {
      ...structuredClone(kept),
      spec: { nodeName: 'n', containers: [{ name: 'a' }], volumes: [] },
    };
    dropUnusedFields(pod);
    assert.deepEqual(pod, { ...kept, spec: { nodeName: 'n' } });
  });

  it('is cut off at the limit for its kind, without affecting other kinds', () => {
    const objects: ObjectsByKind = new Map();
    const add = (kind: string, index: number) =>
      keepNewest(objects, { kind, metadata: { name: `n${index}` } });
    for (let index = 0; index < maxObjectsPerKind; index += 1) add('Pod', index);
    assert.throws(() => add('Pod', -1), /only the first 25000/);
    add('Node', 0);
  });
});
