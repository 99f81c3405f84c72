import assert from 'node:assert/strict';
import { scriptHashes } from '../../../../activities/shell/scripts.ts';
import type { FileChange } from '../../../../domain/cluster/host/changes.ts';
import { decideRunbook } from '../../../../domain/run/decide.ts';
import { defaultPolicy } from '../../../../domain/run/policy/policy.ts';
import type { ScriptedRunbook } from '../../../../domain/run/scripted/runbook.ts';
import { chooseRunbook } from '../../../../domain/runbooks/choose-runbook.ts';
import { digestOf } from '../../../../lib/digest.ts';
import { type BreakableMaster, diagnoseOutage, observeOutage } from '../../../support/faults/outage.ts';

export type Break = (on: BreakableMaster) => unknown;

export const api = 'kube-apiserver';
export const manifest = '/etc/kubernetes/manifests/kube-apiserver.yaml';
export const flags = '/var/lib/kubelet/kubeadm-flags.env';

export const all =
  (...changes: Break[]): Break =>
  (on) =>
    changes.map((change) => change(on));
export const healthy = all();
export const disabled: Break = (on) => on.stop('kubelet', 'disabled');
export const swap: Break = (on) => on.fail('kubelet', 'running with swap on is not supported');
export const unmounted: Break = (on) => on.exit(api, 'open /etc/audit.yaml: no such file or directory');
export const missingFile: Break = (on) => on.exit(api, 'open /pki/ca.crt: no such file or directory');
export const rejects =
  (flag: string, error = `unknown flag: ${flag}`): Break =>
  (on) => {
    on.config.kubelet.flags = [{ flag, file: flags }];
    on.config.files = { [flags]: 'f1' };
    on.fail('kubelet', error);
  };
const fileChange = (file: Partial<FileChange>): FileChange => ({
  path: manifest,
  readBy: [api],
  role: 'manifest',
  change: 'modified',
  sha256: 'bad',
  isSymbolicLink: false,
  diff: ['-old', '+new'],
  baseline: { origin: 'record', sha256: 'good', copy: '/copy' },
  ...file,
});
export const changed =
  (...files: Partial<FileChange>[]): Break =>
  (on) => {
    const facts = { versions: {} };
    on.host.changes = {
      record: { state: 'present', generation: '1', at: on.observation.at, facts },
      current: facts,
      packages: [],
      files: files.map(fileChange),
    };
  };
export const chosen = (...changes: Break[]) => chooseRunbook(diagnoseOutage(all(...changes)))?.runbook.name;

export function decide(runbook: ScriptedRunbook, masters: Break[], policy = defaultPolicy) {
  const { observation } = observeOutage(...masters);
  const request = { cluster: observation.cluster, requester: 'ada', reason: 'test' };
  return decideRunbook(
    runbook,
    { observation, request, policy, runId: 'r1', scripts: scriptHashes(), now: observation.at } as never,
    digestOf,
  );
}

export function planned(runbook: ScriptedRunbook, ...masters: Break[]) {
  const verdict = decide(runbook, masters);
  assert.equal(verdict.kind, 'proceed', verdict.because);
  return verdict;
}
