import { X509Certificate } from 'node:crypto';
import { symlinkSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { observeNode } from '../../../activities/cluster/kubelet/observe-kubelet.ts';
import { certificate, type KeyedCertificate } from './certificates.ts';
import { type FakeNode, kubeconfigText, nodeServer } from './fakes/node.ts';

/** Helpers that give the kubelet of a fake node credentials, and make the fake API accept them. */

export const pki = 'var/lib/kubelet/pki';
export const admins = 'etc/kubernetes/static-pod-resources/kube-apiserver-certs/secrets/node-kubeconfigs';
export const nodeSubject = 'O=system:nodes, CN=system:node:master-1';
export const adminSubject = 'O=system:masters, CN=system:admin';

export async function observeKubelet(node: FakeNode) {
  return (await observeNode(node.transport, 'master-1', {})).kubelet;
}

/** Writes a file to the kubelet PKI directory, backdated by `minutesAgo`. */
export function put(node: FakeNode, name: string, content: string, minutesAgo = 0): void {
  node.write(`${pki}/${name}`, content);
  const at = new Date(Date.now() - minutesAgo * 60_000);
  utimesSync(join(node.root, pki, name), at, at);
}

/** Installs the certificate that the kubelet kubeconfig refers to. */
export async function giveCertificate(node: FakeNode, subject = nodeSubject): Promise<KeyedCertificate> {
  const given = await certificate(subject);
  put(node, 'kubelet-client-2026-11-20.pem', pemOf(given));
  symlinkSync('kubelet-client-2026-11-20.pem', join(node.root, pki, 'kubelet-client-current.pem'));
  return given;
}

export function pemOf({ pem, key }: KeyedCertificate): string {
  return pem + key;
}

export function accept(node: FakeNode, ...certificates: KeyedCertificate[]): void {
  const serials = certificates.map(({ pem }) => `${new X509Certificate(pem).serialNumber}\n`);
  node.write('fake/accepted-certificates', serials.join(''));
  node.write('fake/http-6443', 'ok');
}

export async function withAdminKubeconfigs(node: FakeNode): Promise<KeyedCertificate> {
  const admin = await certificate(adminSubject);
  const user = {
    'client-certificate-data': Buffer.from(admin.pem).toString('base64'),
    'client-key-data': Buffer.from(admin.key).toString('base64'),
  };
  for (const name of ['localhost', 'localhost-recovery', 'lb-int', 'lb-ext']) {
    const server = name.startsWith('lb') ? nodeServer : 'https://localhost:6443';
    node.write(`${admins}/${name}.kubeconfig`, kubeconfigText(server, user));
  }
  return admin;
}
