import { chmodSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { compareMaster } from '../../../../activities/cluster/host/reference/compare-master.ts';
import type { NodeScriptCall } from '../../../../activities/connections/node/transport.ts';
import { stubTransport } from '../stub-transport.ts';
import { fakeNode } from './node.ts';

export const paths = {
  currentConfig: '/etc/machine-config-daemon/currentconfig',
  registries: '/etc/containers/registries.conf',
  kubeletConfig: '/etc/kubernetes/kubelet.conf',
  script: '/usr/local/bin/configure-ovs.sh',
  pullSecret: '/var/lib/kubelet/config.json',
  proxy: '/etc/mco/proxy.env',
  kubeletUnit: '/etc/systemd/system/kubelet.service',
  ovsUnit: '/etc/systemd/system/ovs-configuration.service',
  dropIn: '/etc/systemd/system/crio.service.d/05-mco-ordering.conf',
};

const encodings = {
  percent: (text: string) => ({ source: `data:,${encodeURIComponent(text)}` }),
  base64: (text: string) => ({ source: `data:text/plain;charset=utf-8;base64,${btoa(text)}` }),
  gzip: (text: string) => ({
    compression: 'gzip',
    source: `data:;base64,${gzipSync(text).toString('base64')}`,
  }),
};

const script =
  '#!/bin/bash\nprintf "%41\\c\\n" é+1 >/etc/systemd/system/kubelet.service.d/20-generated.conf\n';

/** Ignition's default mode is 0644. */
const files: [path: string, text: string, encoding: keyof typeof encodings, mode?: number][] = [
  [paths.registries, 'unqualified-search-registries = ["docker.io"]\n', 'base64'],
  [paths.kubeletConfig, 'kind: KubeletConfiguration\nmaxPods: 250\n', 'gzip', 0o644],
  [paths.script, script, 'percent', 0o755],
  [paths.pullSecret, 'hunter2-old', 'percent', 0o600],
  [paths.proxy, 'HTTP_PROXY=http://site:hunter2@proxy.test\n', 'percent'],
  ['/etc/empty', '', 'percent'],
];

const units = {
  [paths.kubeletUnit]: '[Unit]\nRequires=crio.service\n',
  [paths.ovsUnit]: `[Service]\nExecStart=${paths.script}\n`,
  [paths.dropIn]: '[Unit]\nAfter=kubelet-dependencies.target\n',
};

/** The node has none of the files that the daemon does not validate. */
export function machineConfig(version = '3.4.0'): string {
  const unvalidated = [
    { path: '/etc/kubernetes/kubelet-ca.crt', contents: encodings.percent('rotated') },
    { path: '/etc/mco/internal-registry-pull-secret.json', contents: encodings.percent('rotated') },
    { path: '/etc/appended', contents: encodings.percent('a'), append: [encodings.percent('b')] },
  ];
  const validated = files.map(([path, text, encoding, mode]) => ({
    path,
    mode,
    contents: encodings[encoding](text),
  }));
  const dropins = [
    { name: '05-mco-ordering.conf', contents: units[paths.dropIn] },
    { name: '10-mco-default-env.conf', contents: '' },
  ];
  const systemd = {
    units: [
      { name: 'kubelet.service', contents: units[paths.kubeletUnit] },
      { name: 'ovs-configuration.service', contents: units[paths.ovsUnit] },
      { name: 'crio.service', dropins },
      { name: 'masked.service', contents: '[Unit]\n', mask: true },
    ],
  };
  const config = { ignition: { version }, storage: { files: [...validated, ...unvalidated] }, systemd };
  return JSON.stringify({ metadata: { name: 'rendered-master-a' }, spec: { config } });
}

export const manifestPath = (component: string) => `/etc/kubernetes/manifests/${component}-pod.yaml`;
const revisionDirectory = (component: string, revision: number) =>
  `/etc/kubernetes/static-pod-resources/${component}-pod-${revision}`;
export const copyPath = (component: string, revision: number) =>
  `${revisionDirectory(component, revision)}/${component}-pod.yaml`;

/** One line of JSON, as an installer writes it. */
export function manifestOf(component: string, revision: number, flag = '--v=2'): string {
  const name = component === 'kube-scheduler' ? `openshift-${component}` : component;
  const volumes = [revisionDirectory(component, revision), '/var/lib/etcd'].map((path) => ({
    hostPath: { path },
  }));
  const env = [{ name: 'HTTP_PROXY', value: 'hunter2' }];
  return `${JSON.stringify({
    kind: 'Pod',
    metadata: { name, namespace: `openshift-${component}`, labels: { revision: String(revision) } },
    spec: { containers: [{ name: component, args: [flag], env }], volumes },
  })}\n`;
}

/** An OpenShift master whose files are those of its MachineConfig, and whose static pods have revisions 9 and 10. */
export function managedMaster(t: TestContext) {
  const node = fakeNode(t);
  const chmod = (path: string, mode: number) => chmodSync(join(node.root, path), mode);
  const put = (path: string, text: string, mode = 0o644) => {
    node.write(path, text);
    chmod(path, mode);
  };
  const touch = (path: string, seconds: number) => utimesSync(join(node.root, path), seconds, seconds);
  node.write(paths.currentConfig, machineConfig());
  for (const [path, text, , mode] of files) put(path, text, mode);
  for (const [path, text] of Object.entries(units)) put(path, text);
  for (const component of ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler']) {
    for (const revision of [9, 10]) {
      put(copyPath(component, revision), manifestOf(component, revision), 0o600);
      touch(copyPath(component, revision), revision * 1000);
    }
    put(manifestPath(component), manifestOf(component, 10), 0o600);
  }
  node.write('/var/lib/etcd/member/wal/0.wal', 'log');

  /** `sent` is everything that left the node. */
  async function compare(blocker?: string) {
    let sent = '';
    const transport = stubTransport(async (call: NodeScriptCall) => {
      const values = await node.transport.run({ ...call, timeoutMs: 120_000 });
      sent += JSON.stringify(values);
      return values;
    });
    const master = { name: 'master-1', address: '10.0.0.12' };
    const role = { master, healthy: undefined, hasOtherMasters: true, blocker };
    const compared = await compareMaster({ transport, signal: t.signal, ...role });
    const byPath = Object.fromEntries(compared.differences.items.map((one) => [one.path, one]));
    return { ...compared.differences, byPath, compared, sent };
  }
  const modeOf = (path: string) => statSync(join(node.root, path)).mode & 0o777;
  return { ...node, put, chmod, touch, modeOf, compare };
}
