import type { FindingCode } from '../../../domain/diagnosis/finding.ts';
import { type Api, create, remove } from '../../../lab/cluster/api/client.ts';
import { missingMirrorPods, notReady } from '../../../lab/cluster/api/health.ts';
import { MANIFESTS } from '../../../lab/cluster/node-files/paths.ts';
import { overwrite } from '../../../lab/faults/shared/node-files.ts';
import { crictl, leaseOf, on } from '../../../lab/faults/shared/node-health.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import type { Lab } from '../../../lab/lab.ts';

/** A fault that `cpr lab break` does not have, for testing the diagnosis. */
export interface ScriptedFault {
  name: string;
  /** The cause that `cpr diagnose` must name. */
  cause: FindingCode;
  /** The symptom appears within 45 s after this returns. */
  inject(lab: Lab): Promise<void>;
  /** Removes the cause. Follow it with `waitUntilRecovered`. */
  revert(lab: Lab): Promise<void>;
  /**
   * The failing component's own error or, where no program prints one, the plain fact. Test it against the diagnosis
   * with whitespace collapsed.
   */
  error: RegExp;
  /** The broken node, if the fault affects only one. */
  node?: string;
}

/** The main container of each static pod. The pod's manifest is named after it. */
const COMPONENTS = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;
type Component = (typeof COMPONENTS)[number];

/** On the lab node, outside the manifest directory, where the kubelet would run a backup as another pod. */
const BACKUPS = '/var/lib/scripted-faults';
const RECOVERY_MS = 240_000;

/** Runs a script as root on the node, with `args` as `$1`, `$2` and so on. Throws if a command fails. */
export function shell(lab: Lab, node: string, script: string, ...args: string[]): Promise<string> {
  return on(lab, node, 'sh', '-ec', script, 'sh', ...args);
}

export async function onEveryMaster(lab: Lab, work: (node: string) => Promise<unknown>): Promise<void> {
  await Promise.all(lab.masters.map(work));
}

export function manifestOf(component: Component): string {
  return `${MANIFESTS}/${component}-pod.yaml`;
}

/** Keeps an existing backup, so that a repeated injection cannot replace the original. */
async function backUp(lab: Lab, node: string, path: string): Promise<void> {
  await shell(lab, node, 'mkdir -p "${2%/*}"; [ -e "$2" ] || cp -p "$1" "$2"', path, BACKUPS + path);
}

/** Restores the file byte for byte. Does nothing without a backup. */
export async function restoreFile(lab: Lab, node: string, path: string): Promise<void> {
  await shell(lab, node, '[ ! -e "$2" ] || mv -f "$2" "$1"', path, BACKUPS + path);
}

/** Changes a file, such as a static pod's manifest, after backing it up. */
export async function editFile(
  lab: Lab,
  node: string,
  path: string,
  edit: (text: string) => string,
): Promise<void> {
  await backUp(lab, node, path);
  const original = await on(lab, node, 'cat', BACKUPS + path);
  const edited = edit(original);
  if (edited === original) throw new Error(`${node}: the edit does not change ${path}`);
  await overwrite(lab, node, path, edited);
}

/** Removes a file after backing it up. */
export async function removeFile(lab: Lab, node: string, path: string): Promise<void> {
  await backUp(lab, node, path);
  await on(lab, node, 'rm', '-f', path);
}

/** Also clears the kubelet's crash-loop backoff, which would delay a recovery by minutes. */
export async function restartKubelet(lab: Lab, node: string): Promise<void> {
  await on(lab, node, 'systemctl', 'restart', 'kubelet');
}

/** Stops the containers with these names. A running kubelet starts them again. */
async function stopContainers(lab: Lab, node: string, ...names: string[]): Promise<void> {
  const running = (await lab.containers(node)).filter(({ name }) => names.includes(name));
  await Promise.all(running.map(({ id }) => crictl(lab, node, 'stop', '--timeout=3', id)));
}

/** Keeps the containers stopped during `work`, then lets the kubelet start them without a backoff. */
export async function restartContainers(
  lab: Lab,
  node: string,
  names: readonly string[],
  work?: () => Promise<unknown>,
): Promise<void> {
  await on(lab, node, 'systemctl', 'stop', 'kubelet');
  try {
    await stopContainers(lab, node, ...names);
    await work?.();
  } finally {
    await on(lab, node, 'systemctl', 'start', 'kubelet');
  }
}

type Steps = Pick<ScriptedFault, 'inject' | 'revert'>;

/** Edits a static pod's manifest on one node. */
export function editedManifest(node: string, component: Component, edit: (text: string) => string): Steps {
  return {
    inject: (lab) => editFile(lab, node, manifestOf(component), edit),
    revert: (lab) => restoreFile(lab, node, manifestOf(component)),
  };
}

/** Adds iptables rules, each starting with its chain, in the node's network namespace. */
export function firewallRules(node: string, ...rules: string[]): Steps {
  return {
    inject: async (lab) => {
      for (const rule of rules) await on(lab, node, 'iptables', '-I', ...rule.split(' '));
    },
    revert: async (lab) => {
      for (const rule of rules) await lab.sh(node, ['iptables', '-D', ...rule.split(' ')]);
    },
  };
}

/** An API object, and the path of its collection. */
export type Placed = [collection: string, object: { metadata: { name: string }; [field: string]: unknown }];

export async function createAll(api: Api, ...objects: Placed[]): Promise<void> {
  for (const [collection, object] of objects) await create(api, collection, object);
}

export async function removeAll(api: Api, ...objects: Placed[]): Promise<void> {
  for (const [collection, { metadata }] of objects) await remove(api, `${collection}/${metadata.name}`);
}

/**
 * Waits until all nodes are Ready, every API server's /readyz passes, all static pods run, and the kubelets, the
 * scheduler and the controller manager have renewed their leases since this call.
 */
export async function waitUntilRecovered(lab: Lab): Promise<void> {
  const since = new Date();
  const nodes = [...lab.masters, ...lab.workers];
  const checks = [
    ...lab.masters.map((node) => () => isServing(lab, node)),
    ...nodes.map((node) => () => isRenewed(lab, 'kube-node-lease', node, since)),
    () => isRenewed(lab, 'kube-system', 'kube-scheduler', since),
    () => isRenewed(lab, 'kube-system', 'kube-controller-manager', since),
    () => notReady(lab.api, nodes),
    () => missingMirrorPods(lab.api, lab.masters.length * COMPONENTS.length),
  ];
  const probe = async () => {
    for (const check of checks) {
      const result = await check();
      if (result !== true) return result;
    }
    return true;
  };
  await waitUntil('the control plane recovered', probe, { withinMs: RECOVERY_MS, everyMs: 1000 });
}

async function isServing(lab: Lab, node: string): Promise<true | string> {
  const running = (await lab.containers(node)).map(({ name }) => name);
  const missing = COMPONENTS.filter((name) => !running.includes(name));
  if (missing.length > 0) return `${node}: not running: ${missing.join(', ')}`;
  const { stdout } = await lab.sh(node, ['curl', '-sk', '--max-time', '5', 'https://localhost:6443/readyz']);
  return stdout === 'ok' || `${node}: the API server is not ready`;
}

async function isRenewed(lab: Lab, namespace: string, name: string, since: Date): Promise<true | string> {
  const { holderIdentity, renewTime = '' } = await leaseOf(lab, namespace, name);
  return (Boolean(holderIdentity) && new Date(renewTime) >= since) || `the lease ${name} is not renewed`;
}
