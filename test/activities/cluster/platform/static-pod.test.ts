import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse, stringify } from 'yaml';
import { parseStaticPod } from '../../../../activities/cluster/platform/static-pod.ts';

const written = readFileSync(new URL('../../support/kubeadm/etcd.yaml', import.meta.url), 'utf8');
const dataDir = '    - --data-dir=/var/lib/etcd\n';
const withEnv = (text: string, variable: string) =>
  text.replace('    image:', `    env:\n    - ${variable}\n$&`);

const equivalents = {
  JSON: JSON.stringify(parse(written)),
  'flow style': `---\n${stringify(parse(written), { collectionStyle: 'flow' })}`,
  'values as separate items': written.replaceAll(/- (--[\w-]+)=(?!true)(.*)/g, '- $1\n    - "$2"'),
  'flags in args': written.replace('    - etcd\n', '$&    args:\n'),
  'single dashes': written.replaceAll('- --', '- -'),
  'CRLF and a byte order mark': `\uFEFF${written.replaceAll('\n', '\r\n')}`,
  'a repeated flag': written.replace(dataDir, `    - --data-dir=/old\n$&    # - --data-dir=/older\n`),
  'redundant slashes': written.replaceAll('/var/lib/etcd\n', '/var//lib/etcd/\n'),
  'an etcd variable': withEnv(written.replace(dataDir, ''), '{name: ETCD_DATA_DIR, value: /var/lib/etcd}'),
  'a variable reference': withEnv(
    written.replace('dir=/var/lib', 'dir=$(BASE)'),
    '{name: BASE, value: /var/lib}',
  ),
  'a subPath': written
    .replace(' path: /var/lib/etcd', ' path: /var/lib')
    .replace('mountPath: /var/lib/etcd\n', '$&      subPath: etcd\n'),
  'a sidecar': written.replace(
    '  containers:\n',
    '$&  - {name: backup, command: [backup, --data-dir=/backup]}\n',
  ),
  'a second document': `${written}---\n`,
};

for (const [title, text] of Object.entries(equivalents))
  test(`a manifest with ${title} has the same settings, and can be edited to join`, () => {
    const expected = parseStaticPod('etcd', written);
    const { flags, mounts, joinTemplate = '' } = parseStaticPod('etcd', text);
    assert.equal(mounts.get(flags.get('data-dir')!), '/var/lib/etcd');
    assert.deepEqual([flags, mounts], [expected.flags, expected.mounts]);

    const members = 'a=https://[fd00::1]:2380,b=https://[fd00::2]:2380';
    const joining = joinTemplate.replace('@CPR,MEMBERS@', members);
    if (joining.startsWith('{')) JSON.parse(joining);
    assert.deepEqual(
      parseStaticPod('etcd', joining).flags,
      flags.set('initial-cluster', members).set('initial-cluster-state', 'existing'),
    );
  });

for (const [error, text] of [
  [/is empty/, ''],
  [/not valid YAML or JSON \(line \d+\)$/, written.replace('    image:', '\timage:')],
  [/not valid YAML/, `${written}spec: {}\n`],
  [/unsupported spec.containers.0.command.1/, written.replace('    - etcd\n', '$&    - --name: a\n')],
  [/no container named etcd/, 'spec: {containers: [{name: a}, {name: b}]}'],
  [/through another program/, written.replace('    - etcd\n', '    - sh\n    - -c\n')],
  [/--config-file/, written.replace(dataDir, '$&    - --config-file=/etc/etcd.yaml\n')],
  [/no --data-dir on a hostPath/, written.replace(dataDir, '')],
  [/no --data-dir on a/, written.replace('dir=/var/lib/etcd', '$&2')],
  [/no --data-dir/, written.replace('dir=/var', 'dir=var')],
  [/no --wal-dir on a hostPath/, written.replace(dataDir, '$&    - --wal-dir=/wal\n')],
  [/--wal-dir from a variable/, withEnv(written, '{name: ETCD_WAL_DIR, valueFrom: {fieldRef: {}}}')],
] as const)
  test(`a manifest is rejected instead of guessed: ${error.source}`, () => {
    assert.throws(() => parseStaticPod('etcd', text), error);
  });

test('a manifest cannot be edited to join if it lacks the members, or sets the state in a variable', () => {
  for (const text of [
    written.replace(/ +- --initial-cluster=.*\n/, ''),
    withEnv(written, '{name: ETCD_INITIAL_CLUSTER_STATE, value: new}'),
  ])
    assert.equal(parseStaticPod('etcd', text).joinTemplate, undefined);
});
