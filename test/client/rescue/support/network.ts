import { chmodSync, copyFileSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { kubeconfigText } from '../../../../client/rescue/discovery/credential.ts';
import { discover } from '../../../../client/rescue/discovery/discover.ts';
import { certificate } from '../../../activities/support/certificates.ts';
import { databaseWithKey, revisionKey } from '../../../activities/support/etcd/files.ts';
import { fakeNode } from '../../../activities/support/fakes/node.ts';

export const addressOf = (index: number) => `192.0.2.${10 + index}`;

export async function newKubeconfig(server = 'https://api.test:6443'): Promise<string> {
  const { pem, key } = await certificate('CN=kubernetes', { notAfter: new Date('9999-01-01') });
  const tls = { ca: Buffer.from(pem), cert: Buffer.from(pem), key: Buffer.from(key) };
  return kubeconfigText(
    'prod',
    { clusterName: '', server: new URL(server), tls, expiresAt: 0 },
    addressOf(0),
  );
}

export const ownKubeconfig = await newKubeconfig();

export function databaseOf(members: [name: string, host: string][], revision = 100): Buffer {
  const listed = members.map(([name, host], id): [Buffer, string] => [
    Buffer.from(`a${id}`),
    JSON.stringify({ id, peerURLs: [`https://${host}:2380`], name }),
  ]);
  return databaseWithKey(revisionKey(revision), { buckets: { members: listed } });
}

export const membersOf = (...indexes: number[]) =>
  indexes.map((index): [string, string] => [`master-${index}`, addressOf(index)]);

/** Fake kubeadm masters with a dead API, behind a fake ssh. */
export function fakeNetwork(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-network-'));
  copyFileSync(join(import.meta.dirname, 'ssh'), join(directory, 'ssh'));
  const path = process.env['PATH'];
  process.env['PATH'] = `${directory}:${path}`;
  t.after(() => {
    process.env['PATH'] = path;
    rmSync(directory, { recursive: true });
  });
  return {
    env: { XDG_STATE_HOME: join(directory, 'state') },
    master(
      index: number,
      { name = `master-${index}`, kubeconfig = ownKubeconfig, members = membersOf(0, 1, 2) } = {},
    ) {
      const node = fakeNode(t, name);
      const prints = (program: string, output: string) => {
        node.write(`bin/${program}`, `#!/bin/sh\necho '${output}'\n`);
        chmodSync(join(node.root, 'bin', program), 0o755);
      };
      node.write('var/lib/kubelet/kubeadm-flags.env', '');
      node.write('etc/kubernetes/admin.conf', kubeconfig);
      node.write('etc/ssh/ssh_host_ed25519_key.pub', node.root);
      node.write('var/lib/etcd/member/snap/db', databaseOf(members));
      prints('ip', `2: eth0    inet ${addressOf(index)}/24 scope global eth0`);
      prints('ss', '');
      symlinkSync(node.root, join(directory, addressOf(index)));
      return { ...node, prints, powerOff: () => rmSync(join(directory, addressOf(index))) };
    },
    discover: (...indexes: number[]) =>
      discover(
        indexes.map((index) => ({ host: addressOf(index) })),
        { signal: t.signal, sudo: {} },
      ),
    contacted: () => new Set(readFileSync(join(directory, 'contacted'), 'utf8').trim().split('\n')),
  };
}
