import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { NodeScriptName } from '../../../domain/run/node-scripts.ts';
import { member, preparedMaster } from '../../activities/etcd-quorum-restore/master.ts';
import { hung, stalledNode } from '../../activities/kubelet-restart/stalled-node.ts';
import { etcdNode } from '../../activities/support/etcd/node.ts';
import type { FakeNode } from '../../activities/support/fakes/node.ts';
import { apiManifest, manifestOf, recordedMaster } from '../../activities/support/fakes/recorded-master.ts';
import { etcdFiles } from './etcd-member.ts';

export interface ScriptOutput {
  script: NodeScriptName;
  values: Record<string, string>;
}

const path = new URL('script-outputs.json.gz', import.meta.url);

/**
 * What the real scripts reported on healthy and broken fake nodes. It is stored, because the times and keys differ in
 * each run. Delete the file to record it again.
 */
export async function scriptOutputs(t: TestContext): Promise<ScriptOutput[]> {
  if (!existsSync(path)) writeFileSync(path, gzipSync(JSON.stringify(await record(t))));
  return JSON.parse(gunzipSync(readFileSync(path)).toString());
}

async function record(t: TestContext): Promise<ScriptOutput[]> {
  const outputs: ScriptOutput[] = [];
  const run = async ({ transport }: FakeNode, script: NodeScriptName, ...args: string[]) => {
    const call = { node: 'master-1', script, runId: 'observe', args: ['master-1', ...args] };
    outputs.push({ script, values: await transport.run(call) });
  };
  const kubeadm = await recordedMaster(t);
  kubeadm.restart();
  await kubeadm.check();
  const openShift = await etcdNode(t);
  // The real program would report the addresses of this machine.
  openShift.write('bin/ip', kubeadm.read('bin/ip'));
  chmodSync(`${openShift.root}/bin/ip`, 0o755);
  for (const change of [() => {}, breakMaster])
    for (const node of [kubeadm, openShift]) {
      change(node);
      for (const script of ['observe-kubelet.sh', 'observe-host.sh', 'observe-etcd.sh'] as const)
        await run(node, script, ...(script === 'observe-kubelet.sh' ? ['15'] : []));
    }
  await run(await stalledNode(t, hung), 'examine-kubelet.sh');
  const surveyed = preparedMaster(t);
  surveyed.write(`${member}/wal/0.wal`, etcdFiles.wal);
  for (const file of [`${member}/snap/db`, 'home/core/backup/snapshot.db'])
    surveyed.write(file, etcdFiles.database);
  surveyed.responds({ leader: '0', dbSize: '4096' });
  const real = { ...surveyed.transport };
  surveyed.transport.run = async (call) => {
    const values = await real.run(call);
    outputs.push({ script: call.script, values });
    return values;
  };
  await surveyed.survey();
  return outputs;
}

function breakMaster(node: FakeNode): void {
  const labels = {
    'io.kubernetes.pod.name': 'kube-apiserver-master-1',
    'io.kubernetes.pod.namespace': 'kube-system',
  };
  const container = {
    id: 'a',
    labels,
    state: 'CONTAINER_EXITED',
    createdAt: '1',
    metadata: { name: 'kube-apiserver', attempt: 3 },
  };
  const status = { id: 'a', exitCode: 1, reason: 'Error', finishedAt: '2026-11-22T20:00:00Z' };
  const sandbox = {
    metadata: { name: 'kube-apiserver-master-1', namespace: 'default' },
    state: 'SANDBOX_READY',
    createdAt: '1795846828768759472',
    annotations: { 'kubernetes.io/config.source': 'file', 'kubernetes.io/config.hash': 'ab' },
  };
  const files = {
    [apiManifest]: manifestOf('kube-apiserver', ['--v=2', '--client-ca-file=/var/lib/ca.crt']),
    'fake/containers.json': JSON.stringify({ containers: [container] }),
    'fake/pods.json': JSON.stringify({ items: [sandbox] }),
    'fake/inspect/a': JSON.stringify({ status }),
    'fake/logs/a': '2026-11-22T20:00:00Z Error: unknown flag: --x\n',
    'fake/journal': [
      '1795379460.1 master-1 kubelet[7]: E1122 20:31:00.1 7 run.go:74] "command failed" err="bad \\"flag\\""',
      '1795379461.1 master-1 systemd[1]: kubelet.service: Main process exited, code=exited, status=1/FAILURE',
      '1795379462.1 master-1 crio[8]: time="2026-11-22T20:31:02Z" level=error msg="no space left on device"\n',
    ].join('\n'),
    'fake/accepted-certificates': '',
    'fake/hangs-10259': '',
    'fake/hangs-6443': '',
    'var/log/pods/kube-system_etcd-master-1_0/etcd/0.log':
      '2026-11-22T20:00:00Z stderr F {"level":"fatal","msg":"discovery failed","error":"wal: crc mismatch"}\n',
    'var/lib/kubelet-recovery/earlier/aborted': '',
    'var/lib/etcd-quarantine-earlier/member/snap/db': 'old',
    'bin/iptables':
      '#!/bin/bash\nprintf "%s\\n" "-P INPUT ACCEPT" "-A INPUT -j OWN" "-A OWN -p tcp -m tcp --dport 6443 -j DROP"\n',
  };
  for (const [file, text] of Object.entries(files)) node.write(file, text);
  chmodSync(`${node.root}/bin/iptables`, 0o755);
  node.unit({ ActiveState: 'activating', SubState: 'auto-restart', Result: 'exit-code', NRestarts: '12' });
}
