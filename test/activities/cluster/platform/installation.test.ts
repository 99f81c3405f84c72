import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { stringify } from 'yaml';
import { observeNodeHealth } from '../../../../activities/cluster/kubelet/observe-kubelet.ts';
import { askForInstallation } from '../../../../activities/cluster/platform/read-installation.ts';
import { runBounded } from '../../../../activities/connections/bounded-command.ts';
import { createScriptTransport } from '../../../../activities/connections/node/script-transport.ts';
import { inspectReplacement } from '../../../../activities/master-replacement/inspect.ts';
import { healthyObservation } from '../../../../activities/simulator/observations/control-plane.ts';
import type { PlatformName } from '../../../../domain/platform/platform.ts';
import { decideRunbook } from '../../../../domain/run/decide.ts';
import { decisionOn } from '../../../support/decisions.ts';
import { fakeApi } from '../../support/fakes/api.ts';
import { clusterWith, fakeNode } from '../../support/fakes/node.ts';

const kubeadm = { 'var/lib/kubelet/kubeadm-flags.env': '' };

function manifest(name: string, tag: string, ...flags: string[]): Record<string, string> {
  const containers = [
    { image: `registry.k8s.io/${name}:${tag}`, command: [name, ...flags] },
    { image: 'sidecar:v9.9.9' },
  ];
  return { [`etc/kubernetes/manifests/${name}.yaml`]: stringify({ spec: { containers } }) };
}

/** Runs the real script on a master with these files. The API shows only this version and no Nodes. */
async function masterWith(
  t: TestContext,
  platformName: PlatformName,
  files: Record<string, string>,
  gitVersion = 'v1.34.3',
) {
  const node = fakeNode(t);
  for (const [path, text] of Object.entries(files)) node.write(path, text);
  const api = await fakeApi(t, ({ path }) => ({
    body: path === '/version' ? { gitVersion } : { items: [] },
  }));
  const cluster = { ...clusterWith('master-1', api.kubeconfig), platformName };
  const shell = ['env', `CPR_ROOT=${node.root}`, `CPR_BIN=${node.root}/bin`, 'bash', '-s'];
  const transport = {
    ...node.transport,
    ...createScriptTransport(cluster, 'ssh', (_, text, limits) => runBounded(shell, text, limits)),
  };
  const { installation } = await askForInstallation({ cluster, transport, signal: t.signal });
  return { installation, cluster, transport, calls: api.calls };
}

describe('the installation of a master', { concurrency: 2 }, () => {
  const mismatches: [PlatformName, string, object][] = [
    ['openshift', 'var/lib/kubelet/kubeadm-flags.env', { platformName: 'kubeadm' }],
    ['kubeadm', 'etc/machine-config-daemon/currentconfig', { platformName: 'openshift' }],
    ['kubeadm', 'var/lib/rancher/k3s/agent/x', { runs: 'k3s' }],
    ['kubeadm', 'var/lib/rancher/rke2/agent/x', { runs: 'RKE2' }],
    [
      'openshift',
      'etc/kubernetes/static-pod-resources/etcd-certs/configmaps/external-etcd-pod/pod.yaml',
      { runs: 'two-node OpenShift with fencing' },
    ],
    ['openshift', 'var/lib/k0s/x', { runs: 'k0s' }],
    ['openshift', 'var/snap/microk8s/x', { runs: 'MicroK8s' }],
  ];
  for (const [listed, file, mismatch] of mismatches)
    it(`is not ${listed} with /${file}`, async (t) => {
      assert.partialDeepStrictEqual((await masterWith(t, listed, { [file]: '' })).installation, { mismatch });
    });

  it('is known to a replacement that names no master, whose advice would be to power one off', async (t) => {
    const { cluster, transport } = await masterWith(t, 'openshift', kubeadm);
    const access = { cluster, transport, signal: t.signal };
    const { installation } = await inspectReplacement({} as never, access, { cluster: cluster.name });
    assert.equal(installation?.mismatch?.platformName, 'kubeadm');
  });

  it('is read from the API if the files show nothing', async (t) => {
    const { installation } = await masterWith(t, 'kubeadm', {}, 'v1.31.2-eks-7f9249a');
    assert.partialDeepStrictEqual(installation, { mismatch: { runs: 'EKS' } });
  });

  it('costs no request and ignores sidecars if it is as listed', async (t) => {
    const files = {
      ...kubeadm,
      ...manifest('kube-apiserver', 'v1.34.3'),
      ...manifest('kube-scheduler', 'v1.34.3'),
    };
    const { installation, calls } = await masterWith(t, 'kubeadm', files);
    assert.deepEqual([installation, calls], [undefined, []]);
  });

  it('names a manifest that is not understood, which refuses a plan that changes this master', async (t) => {
    const files = { ...kubeadm, 'etc/kubernetes/manifests/kube-apiserver.yaml': 'spec: [' };
    const { installation = {} } = await masterWith(t, 'kubeadm', files);
    const decide = (target: string, more = {}) => {
      const plan = {
        cluster: 'fake',
        target,
        steps: [],
        residualRisk: [],
        pins: { runId: 'r1', scripts: {} },
      };
      const runbook = { decide: () => ({ kind: 'proceed', plan }), ...more };
      const input = decisionOn({ ...healthyObservation(), installation });
      return decideRunbook(runbook as never, input, () => '');
    };
    assert.match(decide('master-1').because, /master-1, .*kube-apiserver.yaml is not valid YAML/);
    assert.deepEqual(
      [
        decide('fake'),
        decide('master-2'),
        decide('master-1', { installation: { ignoresManifests: true } }),
      ].map(({ kind }) => kind),
      ['refuse', 'proceed', 'proceed'],
    );
  });

  it('shows an upgrade by its images', async (t) => {
    const files = {
      ...kubeadm,
      ...manifest('kube-apiserver', 'v1.34.3'),
      ...manifest('kube-scheduler', 'v1.33.7'),
    };
    const { installation } = await masterWith(t, 'kubeadm', files);
    assert.equal(installation?.upgrade?.[0]?.fact, 'the manifests on master-1 name v1.33.7 and v1.34.3');
  });

  for (const [command, expected] of [
    ['upgrade apply v1.35.0', true],
    ['upgrade --v=5 node', true],
    ['upgrade plan', false],
  ] as const)
    it(`${expected ? 'shows' : 'shows no'} upgrade during kubeadm ${command}`, async (t) => {
      const cmdline = `kubeadm ${command} `.replaceAll(' ', '\0');
      const files = {
        ...kubeadm,
        'etc/kubernetes/tmp/x': '',
        'proc/71/comm': 'kubeadm\n',
        'proc/71/cmdline': cmdline,
      };
      assert.equal((await masterWith(t, 'kubeadm', files)).installation?.upgrade !== undefined, expected);
    });

  it("shows external etcd, whose health is then the API server's", async (t) => {
    const files = {
      ...kubeadm,
      ...manifest('kube-apiserver', 'v1.34.3', '--etcd-servers=https://10.0.0.5:2379'),
    };
    const { installation, transport } = await masterWith(t, 'kubeadm', files);
    assert.match(installation?.externalEtcd?.[0]?.fact ?? '', /uses https:\/\/10\.0\.0\.5:2379/);
    const { etcd, apiServer } = await observeNodeHealth(transport, 'master-1', {});
    assert.equal(etcd.healthy, apiServer.healthy);
    assert.match(etcd.detail, /^external/);
  });
});

describe('etcd under systemd', { concurrency: 2 }, () => {
  const unit = 'etc/systemd/system/etcd.service';
  const own = 'https://192.0.2.1:2379';
  const env = `ETCD_DATA_DIR=/data\nETCD_ADVERTISE_CLIENT_URLS="${own}"\nETCD_INITIAL_CLUSTER=etcd1=a`;
  const files = {
    ...kubeadm,
    ...manifest('kube-apiserver', 'v1.34.3', `--etcd-servers=${own}`),
    [unit]: '[Service]\nExecStart=/usr/local/bin/etcd\n',
    'etc/etcd.env': env,
  };
  const cases: [string, Record<string, string>, boolean | undefined][] = [
    ['is recognized', {}, true],
    ['may have members that are not masters', { 'etc/etcd.env': `${env},etcd2=b,etcd3=c` }, false],
    [
      'is ignored if the API server uses another',
      manifest('kube-apiserver', 'v1.34.3', '--etcd-servers=https://192.0.2.9:2379'),
      undefined,
    ],
    ['is ignored behind a wrapper', { 'usr/local/bin/etcd': '#!/bin/bash\n' }, undefined],
    [
      'is ignored if flags override its settings',
      { [`${unit}.d/own.conf`]: 'ExecStart=\nExecStart=/usr/local/bin/etcd --data-dir /srv/etcd' },
      undefined,
    ],
    [
      'is ignored if a file overrides its settings',
      { 'etc/etcd.env': `${env}\nETCD_CONFIG_FILE=/etc/etcd.yaml` },
      undefined,
    ],
  ];
  for (const [name, more, membersAreMasters] of cases)
    it(name, async (t) => {
      const { installation } = await masterWith(t, 'kubeadm', { ...files, ...more });
      assert.ok(installation?.externalEtcd, 'its repair is refused');
      assert.equal(installation.systemdEtcd?.membersAreMasters, membersAreMasters);
    });
});
