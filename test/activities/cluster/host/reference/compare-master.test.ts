import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parse } from 'yaml';
import { drawMistake } from '../../../../../lab/faults/random/mistakes.ts';
import { addFlag, compareWith, healthyFiles, withRecordOf } from './recorded-master.ts';

const manifest = (name: string) => `/etc/kubernetes/manifests/${name}.yaml`;
const [api, etcd, controllers] = ['kube-apiserver', 'etcd', 'kube-controller-manager'].map(manifest) as [
  string,
  string,
  string,
];
const [config, flags] = ['/var/lib/kubelet/config.yaml', '/var/lib/kubelet/kubeadm-flags.env'];
const dropIn = '/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf';

const usual = new Set((await compareWith({})).items.map(({ id }) => id));

/** Returns the differences that the replacements add. */
async function afterEdit(path: string, ...replacements: [string | RegExp, string][]) {
  const original = healthyFiles.get(path)!;
  const text = replacements.reduce((edited, [from, to]) => edited.replace(from, to), original);
  assert.notEqual(text, original);
  const { items, reverted } = await compareWith({ [path]: text });
  return { original, text, items: items.filter(({ id }) => !usual.has(id)), reverted };
}

const settingsIn = (text: string) =>
  text
    .split(/\s+/)
    .filter((word) => word !== '"')
    .toSorted();

it("a healthy master has no defect, and differs from kubeadm's output in nothing", async () => {
  const { items, incomplete } = await compareWith({});
  assert.equal(incomplete, undefined);
  assert.deepEqual(
    items.filter(({ reference, defect }) => reference !== 'defaults' || defect),
    [],
  );
});

it('reverting the differences of a random mistake restores the file', async () => {
  const files = [api, etcd, controllers, config, flags, dropIn].map((path) => ({
    path,
    text: healthyFiles.get(path)!,
  }));
  for (let seed = 0; seed < 25; seed++) {
    const { path, input, description } = drawMistake(files, seed);
    // A line that is commented out stays as a comment.
    if (input === undefined || input.includes('#')) continue;
    const { items, reverted } = await compareWith({ [path]: input });
    const own = items.filter(({ id }) => !usual.has(id));
    assert.deepEqual(new Set(own.map((one) => one.path)), new Set([path]), description);
    assert.deepEqual(settingsIn(reverted(...own)), settingsIn(healthyFiles.get(path)!), description);
  }
});

describe('a defect is traced to its own line, and a harmless edit beside it stays', () => {
  const harmless = addFlag('--v=2');
  const defects: [string, string, [string | RegExp, string], RegExp][] = [
    ['a tab', api, [/^ {4}(- --allow-privileged)/m, '\t$1'], /not valid YAML/],
    [
      'the wrong volume',
      controllers,
      [/( path: \/etc\/kubernetes\/pki)$/m, '$1-old'],
      /pki-old\/ca\.crt, which does not exist/,
    ],
    ['a mistyped file', etcd, ['etcd/server.crt', 'etcd/server.cert'], /--cert-file .* does not exist/],
    ['a mistyped command', api, ['- kube-apiserver', '- kube-apiserverr'], /runs kube-apiserverr instead/],
    ['no host network', etcd, ['hostNetwork: true', 'hostNetwork: false'], /host's network/],
    ['a lost mount', api, [/^ +- mountPath: \/etc\/kubernetes\/pki\n.*\n.*\n/m, ''], /mounts no volume/],
    [
      'an empty data directory',
      etcd,
      ['path: /var/lib/etcd', 'path: /var/lib/etcd2'],
      /cluster's data is in \/var\/lib\/etcd$/,
    ],
  ];
  for (const [name, path, edit, expected] of defects)
    it(name, async () => {
      const { items, reverted, original } = await afterEdit(path, edit, harmless);
      const blamed = items.filter(({ defect }) => defect);
      assert.match(blamed[0]!.defect!, expected);
      assert.deepEqual(
        blamed.map(({ consequence }) => consequence),
        [undefined],
      );
      assert.equal(reverted(...blamed), original.replace(...harmless));
    });
});

it("a kubelet's configuration that was cut off gets back its whole end", async () => {
  const { items, reverted, original } = await afterEdit(config, [/(?<=healthzBin).*/s, '']);
  assert.equal(reverted(...items.filter(({ defect }) => defect)), original);
});

for (const [path, other] of [
  [config, api],
  [controllers, api],
  [api, config],
] as const)
  it(`${path} is written again after it was overwritten with ${other}`, async () => {
    const { items, reverted, original } = await afterEdit(path, [/.*/s, healthyFiles.get(other)!]);
    assert.deepEqual(
      items.map((one) => reverted(one)),
      [original],
    );
  });

it('an added or missing volume is one difference, wherever it is in the list', async () => {
  const volume = '  - hostPath:\n      path: /etc/tuning\n      type: Directory\n    name: tuning\n';
  const added = await afterEdit(controllers, ['  volumes:\n', `$&${volume}`]);
  assert.deepEqual(
    added.items.map((one) => added.reverted(one)),
    [added.original],
  );
  const missing = await afterEdit(controllers, [/(?<= {2}volumes:\n)(.*\n){4}/, '']);
  assert.deepEqual(
    missing.items.map((one) => missing.reverted(one)),
    [missing.original],
  );
});

it("one of a variable's flags is reverted without the others", async () => {
  const { items, reverted } = await afterEdit('/etc/default/kubelet', [
    /=$/m,
    '="--node-labels=a=b --max-pod=9"',
  ]);
  const wrong = items.find(({ setting }) => setting === '--max-pod')!;
  assert.equal(reverted(wrong), 'KUBELET_EXTRA_ARGS="--node-labels=a=b "\n');
});

describe('a mistake is the only difference in a file with', () => {
  const styles: [string, string, [string | RegExp, string]][] = [
    ['a quoted flag', api, [/--allow-privileged=true/, '"$&"']],
    ['a comment after a flag', api, [/--allow-privileged=true/, '$& # for the network plugin']],
    ['a document separator', api, [/^/, '---\n']],
    ['swapped keys', api, [/- (mountPath: .*)\n( +)(name: .*)/, '- $3\n$2$1']],
    ['a list in flow style', config, [/^clusterDNS:\n- (.*)/m, 'clusterDNS: [$1]']],
  ];
  for (const [name, path, style] of styles)
    it(name, async () => {
      const { items, reverted, original } = await afterEdit(path, style, [/(healthzP|secure-p)ort/, '$1rot']);
      assert.equal(items.length, 1);
      assert.equal(reverted(...items), original.replace(...style));
    });
});

it('a tab that only Kubernetes rejects is a difference', async () => {
  const { items } = await afterEdit(api, ['- --allow-privileged', '-\t--allow-privileged']);
  assert.notEqual(items.length, 0);
});

it('a manifest that a tool has reformatted differs only in its settings', async () => {
  const pod = parse(healthyFiles.get(etcd)!.replace('--snapshot-count', '--snapshot-cont'));
  const { items } = await compareWith({ [etcd]: JSON.stringify(pod, null, 2) });
  assert.deepEqual(
    items.filter(({ id }) => !usual.has(id)).map(({ setting }) => setting),
    ['--snapshot-count'],
  );
});

describe("containerd's configuration", () => {
  const path = '/etc/containerd/config.toml';
  const [sandbox] = /[\w./]+\/pause:[\d.]+/.exec(healthyFiles.get(path)!)!;

  it('has a runtime that an error can name by its program', async () => {
    const { items } = await afterEdit(
      path,
      [/^ +snapshotter = .*/m, '$&\n    default_runtime_name = "gpu"'],
      [
        /$/,
        '[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.gpu.options]\nBinaryName = "/opt/gpu-runc"\n',
      ],
    );
    assert.deepEqual(
      items.map(({ found, symptoms }) => [found[0]!.trim(), symptoms]),
      [['default_runtime_name = "gpu"', ['/opt/gpu-runc']]],
    );
  });

  it('gets the sandbox image that the node has', async () => {
    const { items, reverted, original } = await afterEdit(path, [sandbox, 'other.example/pause:1']);
    assert.equal(reverted(...items), original);
  });

  it('keeps its sandbox image if the node has none', async () => {
    const images = JSON.stringify({ images: [{ repoTags: ['etcd:3.6.0'], repoDigests: [] }] });
    const { items } = await compareWith({}, undefined, { images });
    assert.ok(!items.some(({ setting }) => setting === 'sandbox_image'));
  });
});

describe('a person must choose to revert', () => {
  const risky: [string, [string | RegExp, string], RegExp][] = [
    [api, addFlag('--encryption-provider-confg=/etc/a.yaml'), /an encryption setting/],
    [api, addFlag('--audit-log-maxage=x'), /an auditing setting/],
    [api, addFlag('--oidc-issuer-url=https://a.example'), /an authentication setting/],
    [config, ['mode: Webhook', 'mode: AlwaysAllow'], /an authorization setting/],
    [dropIn, ['ExecStart=\n', 'Environment=HTTPS_PROXY=http://proxy:3128\n$&'], /the proxy/],
  ];
  for (const [path, edit, expected] of risky)
    it(edit[1].trim(), async () =>
      assert.match((await afterEdit(path, edit)).items[0]!.consequence!, expected),
    );

  it('a newer image of etcd that may have run', async () => {
    const text = healthyFiles.get(etcd)!.replace(/etcd:\S+/, 'etcd:9.9.9');
    const { items } = await compareWith({ [etcd]: text }, undefined, { images: '' });
    assert.match(items.find(({ setting }) => setting?.endsWith('image'))!.consequence!, /downgrade etcd/);
  });

  it('a data directory that also holds a cluster', async () => {
    const text = healthyFiles.get(etcd)!.replace('--data-dir=/var/lib/etcd', '$&-restored');
    const { items } = await compareWith({ [etcd]: text }, undefined, {
      etcdData: '/var/lib/etcd\n/var/lib/etcd-restored',
    });
    assert.match(
      items[0]!.consequence!,
      /use the data in \/var\/lib\/etcd, and not that in \/var\/lib\/etcd-restored/,
    );
  });
});

async function withAuditPolicy(policy: string) {
  const text = healthyFiles.get(api)!.replace(/(?<=--audit-policy-file=).*/, policy);
  const { items } = await compareWith({ [api]: text }, undefined, withRecordOf(api));
  return items.find(({ reference }) => reference === 'record')!;
}

describe('an auditing setting that differs from the record', () => {
  it('is reverted without a choice if the pod cannot start with it', async () => {
    const { defect, consequence } = await withAuditPolicy(config);
    assert.match(defect!, /mounts no volume/);
    assert.equal(consequence, undefined);
  });

  it('needs a choice if it may have worked', async () => {
    const { defect, consequence } = await withAuditPolicy('/etc/kubernetes/pki/ca.crt');
    assert.equal(defect, undefined);
    assert.match(consequence!, /an auditing setting/);
  });
});

it('a value that may be secret is not shown', async () => {
  const { items } = await afterEdit(api, addFlag('--etcd-prefix=hunter2'), [
    /^ {4}image:/m,
    '    env:\n    - name: A\n      value: hunter2\n$&',
  ]);
  assert.ok(items.length >= 2);
  assert.doesNotMatch(JSON.stringify(items), /hunter2/);
});

it("without kubeadm's stored configuration, a lost manifest is not written from the defaults unless a person chooses that", async () => {
  const { items, incomplete } = await compareWith({ [api]: undefined }, () => '', { kubeadmConfig: '' });
  assert.match(incomplete!, /stored configuration was not found/);
  assert.match(items.find(({ path }) => path === api)!.consequence!, /own settings are unknown/);
});

const missingEtcdManifest = async (values: Record<string, string>) =>
  (await compareWith({ [etcd]: undefined }, undefined, values)).items.find(({ path }) => path === etcd);

describe("etcd's missing manifest", () => {
  it('is written again if the data is there', async () => {
    const { correction, consequence } = (await missingEtcdManifest({}))!;
    assert.deepEqual([typeof correction, consequence], ['string', undefined]);
  });

  it('needs a choice if the data is gone', async () => {
    assert.match((await missingEtcdManifest({ etcdData: '' }))!.consequence!, /empty cluster/);
  });

  it('is no difference if it was set aside to keep etcd stopped', async () => {
    assert.equal(await missingEtcdManifest({ 'changes.etcdStopped': 'yes' }), undefined);
  });
});

describe("if etcd's manifest is missing and the API server uses other addresses", () => {
  const externalEtcd = 'https://192.0.2.1:2379,https://192.0.2.2:2379';
  const nothingStored = { kubeadmConfig: '', etcdData: '' };

  for (const [situation, values, isMissed] of [
    ['etcd runs under systemd', { hasEtcdUnit: 'yes' }, false],
    ['the master has neither etcd data nor a stored configuration', nothingStored, false],
    ['the stored configuration has a local etcd', { etcdData: '' }, true],
    ['the master has etcd data', { kubeadmConfig: '' }, true],
  ] as const)
    it(`the manifest is ${isMissed ? 'a' : 'no'} difference if ${situation}`, async () => {
      const { items, compared } = await compareWith(
        { [etcd]: undefined },
        (objects) => ('kubeadmConfig' in values ? '' : objects),
        { externalEtcd, ...values },
      );
      assert.equal(
        items.some(({ path }) => path === etcd),
        isMissed,
      );
      const { external } = parse(compared.config.split('---\n')[1]!).etcd ?? {};
      assert.equal(external?.endpoints.join(), isMissed ? undefined : externalEtcd);
      assert.equal(external?.caFile, isMissed ? undefined : '/etc/kubernetes/pki/etcd/ca.crt');
    });
});
