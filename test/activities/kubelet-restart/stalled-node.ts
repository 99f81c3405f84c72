import { X509Certificate } from 'node:crypto';
import { chmodSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { NodeScriptName } from '../../../domain/run/node-scripts.ts';
import { certificate } from '../support/certificates.ts';
import { fakeNode, type FakeNode } from '../support/fakes/node.ts';

export const node = 'master-1';
export const runDirectory = 'var/lib/kubelet-recovery/kr-1';
export const PID = '77';

/**
 * A fake systemctl for several units, whose properties are in `fake/units/`. Starting a unit makes it respond.
 * SIGQUIT makes the kubelet dump its stacks and exit, unless `fake/ignores-sigquit` exists.
 */
const systemctl = `#!/bin/bash
fake=$CPR_ROOT/fake
unit=\${!#}
[ "$1" != show ] || unit=$2
state=$fake/units/$unit
set_to() { sed -i "s/^$1=.*/$1=$2/" "$state"; }
case $1 in
show)
    [ -e "$state" ] || { echo LoadState=not-found; exit 0; }
    while IFS= read -r line; do
        [[ ,$4, == *",\${line%%=*},"* ]] || continue
        if [ "\${5:-}" = --value ]; then echo "\${line#*=}"; else echo "$line"; fi
    done <"$state" ;;
kill)
    echo "systemctl $*" >>"$fake/calls"
    if [[ $* = *SIGQUIT* ]] && [ ! -e "$fake/ignores-sigquit" ]; then
        echo 'goroutine 1 [running]:' >>"$fake/journal"
        set_to ActiveState activating
        set_to MainPID 0
    fi ;;
start | restart)
    echo "systemctl $*" >>"$fake/calls"
    [ ! -e "$fake/start-fails" ] || exit 0
    [ "$1 $(grep ActiveState= "$state")" != 'start ActiveState=active' ] || exit 0
    set_to InvocationID "invocation-$RANDOM$RANDOM"
    set_to ActiveState active
    set_to SubState running
    set_to MainPID 78
    if [ "$unit" = kubelet ]; then rm -f "$fake/hangs-10248"; echo ok >"$fake/http-10248"; else rm -f "$fake/runtime"; fi ;;
esac
`;

export interface StalledNode extends FakeNode {
  run: (script: NodeScriptName, ...args: string[]) => Promise<Record<string, string>>;
  /** Sets properties of a systemd unit. */
  set: (unit: string, change: Record<string, string>) => void;
  /** The mutating systemctl calls, in order. */
  systemctlCalls: () => string[];
  /** Sets shell code to run during the ten seconds between two probes. */
  betweenProbes: (shell: string) => void;
}

/** A healthy master, modified by `change`. */
export async function stalledNode(
  t: TestContext,
  change: (on: StalledNode) => void = () => {},
): Promise<StalledNode> {
  const fake = fakeNode(t, node);
  const units: Record<string, Record<string, string>> = {};
  const command = (name: string, text: string) => {
    fake.write(`bin/${name}`, text);
    chmodSync(join(fake.root, 'bin', name), 0o755);
  };
  const on: StalledNode = {
    ...fake,
    run: (script, ...args) =>
      fake.transport.run({ node, script, runId: 'kr-1', args: [node, ...args], timeoutMs: 30_000 }),
    set: (unit, properties) => {
      units[unit] = { ...units[unit], ...properties };
      const lines = Object.entries(units[unit]).map(([key, value]) => `${key}=${value}\n`);
      fake.write(`fake/units/${unit}`, lines.join(''));
    },
    systemctlCalls: () => fake.calls().filter((call) => call.startsWith('systemctl')),
    betweenProbes: (shell) => command('sleep', `#!/bin/bash\n[ "$1" != 10 ] || { ${shell}; }\n`),
  };
  command('systemctl', systemctl);
  const running = {
    LoadState: 'loaded',
    ActiveState: 'active',
    SubState: 'running',
    Result: 'success',
    NRestarts: '0',
    InvocationID: 'invocation-0',
    ExecMainStartTimestamp: 'Sun 2026-11-22 20:31:08 UTC',
    KillMode: 'process',
    ControlGroup: '/system.slice/crio.service',
  };
  on.set('kubelet', { ...running, MainPID: PID, Environment: `KUBELET_NODE_NAME=${node}` });
  useEndpoint(on, 'crio');
  on.set('crio', { ...running, MainPID: '70' });
  for (const path of ['var/log', 'sys/fs/cgroup/system.slice/crio.service'])
    mkdirSync(join(fake.root, path), { recursive: true });
  const process = `proc/${PID}`;
  on.write(`${process}/status`, 'Name:\tkubelet\nState:\tS (sleeping)\nThreads:\t2\n');
  on.write(`${process}/cmdline`, 'kubelet\0');
  on.write(`${process}/task/${PID}/status`, 'State:\tS (sleeping)\n');
  on.write(`${process}/task/${PID}/wchan`, 'futex_wait_queue');
  on.write('fake/http-10248', 'ok');
  on.write('fake/http-6443', 'ok');
  on.write('fake/journal', 'I1122 kubelet.go:1] "SyncLoop"\n');
  const { pem, key } = await certificate(`O=system:nodes, CN=system:node:${node}`);
  on.write('var/lib/kubelet/pki/kubelet-client-1.pem', pem + key);
  symlinkSync('kubelet-client-1.pem', join(on.root, 'var/lib/kubelet/pki/kubelet-client-current.pem'));
  on.write('fake/accepted-certificates', `${new X509Certificate(pem).serialNumber}\n`);
  change(on);
  return on;
}

export const hung = (on: FakeNode): void => on.write('fake/hangs-10248', '');

export const stopped = (on: StalledNode): void => {
  on.set('kubelet', { ActiveState: 'inactive', SubState: 'dead', MainPID: '0' });
  on.remove('fake/http-10248');
};

/** The runtime takes longer than any crictl timeout. */
export const runtimeHung = (on: FakeNode): void => on.write('fake/runtime', '3600');

export function useEndpoint(on: StalledNode, socket: string): void {
  const command = `/usr/bin/kubelet --container-runtime-endpoint=/run/${socket}.sock`;
  on.set('kubelet', { ExecStart: `{ path=/usr/bin/kubelet ; argv[]=${command} ; ignore_errors=no }` });
}
