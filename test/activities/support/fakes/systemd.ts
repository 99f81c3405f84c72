import { fakeCommand } from '../refused-script.ts';
import type { FakeNode } from './node.ts';

export interface FakeUnit {
  After?: string;
  Requires?: string;
  Requisite?: string;
  BindsTo?: string;
  LoadState?: string;
  ActiveState?: string;
  /** The type and the state of its queued job: `start waiting`. */
  job?: string;
}

/**
 * Adds `list-jobs` and `show --value` to the fake systemctl, and records `start` and `stop`. Like the real one, it prints
 * properties in systemd's order instead of the requested one, and an empty line for an empty list.
 */
export function fakeUnits(node: FakeNode, units: Record<string, FakeUnit> = {}): void {
  const defaults = { Requires: '', Requisite: '', BindsTo: '', After: '', LoadState: 'loaded' };
  const jobs = Object.entries(units).flatMap(([name, { job, ...properties }], index) => {
    const lines = Object.entries({ ...defaults, ActiveState: 'inactive', ...properties });
    node.write(`fake/units/${name}`, lines.map(([key, value]) => `${key}=${value}\n`).join(''));
    return job ? `${String(98 + index).padEnd(3)} ${name.padEnd(32)} ${job}\n` : [];
  });
  node.write('fake/jobs', jobs.join(''));
  if (!node.has('fake/systemctl')) node.write('fake/systemctl', node.read('bin/systemctl'));
  fakeCommand(
    node,
    'systemctl',
    `case $* in
    list-jobs*) cat "$CPR_ROOT/fake/jobs" ;;
    'show -p '*' --value -- '*)
        while IFS== read -r key value; do [[ ,$3, != *",$key,"* ]] || echo "$value"; done <"$CPR_ROOT/fake/units/$6" ;;
    'start '* | 'stop '*) echo "systemctl $*" >>"$CPR_ROOT/fake/calls" ;;
    *) . "$CPR_ROOT/fake/systemctl" ;;
    esac`,
  );
}

/** RHCOS's units while the kubelet waits for this one. */
export function waitingFor(name: string): Record<string, FakeUnit> {
  const target = 'kubelet-dependencies.target';
  return {
    'kubelet.service': { After: `basic.target crio.service ${target}`, job: 'start waiting' },
    'crio.service': { After: target, job: 'start waiting' },
    [target]: { After: `basic.target ${name}`, job: 'start waiting' },
    'unrelated.service': { ActiveState: 'activating', job: 'start running' },
    [name]: { ActiveState: 'activating', job: 'start running' },
  };
}
