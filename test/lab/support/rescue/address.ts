import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { on } from '../../../../lab/faults/shared/node-health.ts';
import { configureEndpoint, powerOff, powerOn } from '../../../../lab/faults/shared/power.ts';
import { adminKubeconfig } from '../../../../lab/handle.ts';
import type { Lab } from '../../../../lab/lab.ts';
import { recordAddress } from '../../../../lab/node/address.ts';
import { readdress } from '../../../../lab/node/network.ts';
import { writeSshConfig } from '../../../../lab/node/ssh.ts';
import { poll } from '../../../../lib/wait.ts';
import type { Person } from './person.ts';

export function replaceIn(file: string, from: string, to: string): void {
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll(from, to));
}

/** Boots the master with another address. Unlike `moveNode`, leaves /etc/hosts as it is. */
export async function rebootAtNewAddress(lab: Lab, node: string) {
  const from = lab.address(node);
  const to = from.replace(/\d+$/, (last) => String(Number(last) + 10));
  const namesInCertificate = async () =>
    new X509Certificate(await on(lab, node, 'cat', '/etc/kubernetes/pki/apiserver.crt')).subjectAltName!;
  const names = await namesInCertificate();
  await powerOff(lab, [node]);
  recordAddress(lab.settings, node, to);
  await readdress(lab.settings, node, to);
  writeSshConfig(lab.settings);
  replaceIn(adminKubeconfig(lab.settings), from, to);
  if (lab.masters.length > 1) await configureEndpoint(lab);
  await powerOn(lab, [node]);

  async function expectOldAddressGone(): Promise<void> {
    const files = ['/etc/kubernetes', '/etc/hosts', '/var/lib/kubelet/kubeadm-flags.env'];
    const { code, stdout } = await lab.sh(node, ['grep', '-rlwF', from, ...files]);
    assert.deepEqual([code, stdout], [1, '']);
    assert.equal(await namesInCertificate(), names.replace(from, to));
    const members = await lab.etcdctl(node, ['member', 'list']);
    const objects = await lab.kubectl(['get', 'configmaps,nodes', '-A', '-o', 'yaml']);
    assert.deepEqual(
      `${members}\n${objects}`.split('\n').filter((line) => line.includes(from)),
      [],
    );
  }
  return { from, to, expectOldAddressGone };
}

export async function expectHealthyAfterReboot(lab: Lab, node: string, person: Person): Promise<void> {
  await powerOff(lab, [node]);
  await powerOn(lab, [node]);
  const { code, text } = await poll(() => person.sh(`cpr diagnose ssh://core@${lab.address(node)}`), {
    until: (result) => result.code === 0,
    everyMs: 5000,
    timeoutMs: 240_000,
  });
  assert.equal(code, 0, text);
}
