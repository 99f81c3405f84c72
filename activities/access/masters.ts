import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Check, good, warning, wrong } from '../../domain/check.ts';
import {
  etcdImageAdvice,
  layoutProblem,
  restoreToolProblem,
  testedEtcdVersions,
  untestedEtcdVersion,
} from '../../domain/cluster/etcd/support.ts';
import { valueOf } from '../../domain/cluster/reading.ts';
import { platformOf } from '../../domain/platform/index.ts';
import { listOf } from '../../domain/text.ts';
import { type MemberObservation, observeMember } from '../cluster/etcd/observe/observe-member.ts';
import type { NodeAccess } from '../cluster/etcd/run-script.ts';
import { observeNodeHealth } from '../cluster/kubelet/observe-kubelet.ts';
import { messageOf } from '../common/failure.ts';
import { redact } from '../common/redact.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { lastLine } from '../connections/bounded-command.ts';
import { type ClusterConnection, masterOf } from '../connections/cluster.ts';
import { type ClassifiedResult, runSsh } from '../connections/node/run-ssh.ts';
import { sshArguments } from '../connections/node/ssh-transport.ts';
import { requiredPrograms } from '../shell/programs.ts';

export interface AccessCheckOptions {
  /** The ssh command; for tests. */
  ssh?: string;
}

const LIMITS = { timeoutMs: 15_000, stdoutBytes: 64 * 1024 };

/** Reports the first problem that prevents node scripts from running on a master. */
export async function checkMaster(
  access: ClusterAccess,
  node: string,
  { ssh = 'ssh' }: AccessCheckOptions,
): Promise<Check> {
  const { cluster, transport, signal } = access;
  const name = `node/${node}`;
  const usesSsh = cluster.nodeAccess !== 'pod';
  const host = usesSsh ? await checkHostOverSsh(cluster, node, ssh, signal) : undefined;
  if (host && 'fault' in host) return wrong(name, `${node}: ${host.fault}`, host.remedy);
  try {
    // Uses the observation script, which also verifies the node name.
    await observeNodeHealth(transport, node, { signal, timeoutMs: LIMITS.timeoutMs });
  } catch (error) {
    signal.throwIfAborted();
    const why = messageOf(error);
    const remedy = usesSsh
      ? 'Compare the node with `masters` in the inventory.'
      : '`cpr explain node-access` lists the requirements for pods on masters.';
    return wrong(name, why.includes(node) ? why : `${node}: ${why}`, remedy);
  }
  if (host?.hasOldJq)
    return warning(
      name,
      `${node}: jq is too old for a restore and for EtcdSpace`,
      'Install jq 1.6 or later on the master.',
    );
  const by = usesSsh ? 'SSH, host key, sudo and required commands' : 'scripts run as root in a pod';
  return good(name, `${node}: ${by}`);
}

type HostCheck = { hasOldJq: boolean } | { fault: string; remedy: string };

/** Opens a new connection, because a shared one that is still open could hide a problem. */
async function checkHostOverSsh(
  cluster: ClusterConnection,
  node: string,
  ssh: string,
  signal: AbortSignal,
): Promise<HostCheck> {
  const { address } = masterOf(cluster, node);
  const what = { command: 'sudo -n -- /bin/bash -s' };
  const argv = [ssh, ...sshArguments(cluster, { name: node, address }, 'none', what)];
  const script = `set -- ${requiredPrograms(platformOf(cluster)).join(' ')}\n${readFileSync(join(import.meta.dirname, 'look-around.sh'), 'utf8')}`;
  const result = await runSsh(argv, script, { ...LIMITS, signal }).catch((error: unknown) => {
    signal.throwIfAborted();
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? undefined : Promise.reject(error);
  });
  if (!result)
    return {
      fault: 'ssh is not installed on the worker',
      remedy: 'Install the OpenSSH client on the worker.',
    };
  const output = new Map(result.stdout.split('\n').map((line) => line.split(' ') as [string, string]));
  if (output.get('cpr-user') !== '0' || !output.has('cpr-done')) return faultOf(result, cluster, address);
  const missing = [...result.stdout.matchAll(/^cpr-missing ([\w-]+)$/gm)].map(([, command]) => command);
  const packageHint = missing.includes('crictl') ? ' The package cri-tools has crictl.' : '';
  if (missing.length > 0)
    return {
      fault: `missing commands: ${missing.join(', ')}`,
      remedy: `Install the missing commands on the master: node scripts need them.${packageHint}`,
    };
  return { hasOldJq: output.has('cpr-old') };
}

function faultOf(result: ClassifiedResult, { name, ssh }: ClusterConnection, address: string): HostCheck {
  const { stderr, code, cut, reason } = result;
  if (reason === 'HostKeyChanged')
    return {
      fault: `the host key at ${address} does not match the known host key`,
      remedy: `Before you accept the key, find out whether the machine was replaced or a different machine is responding. Then run \`cpr setup ${name}\` to compare the keys.`,
    };
  if (reason === 'HostKeyUnknown')
    return {
      fault: `the worker has no host key for this master (${address})`,
      remedy: `\`cpr setup ${name}\` collects the host keys and shows where to compare them.`,
    };
  if (reason === 'LoginDenied')
    return {
      fault: `SSH login as ${ssh.user} was denied`,
      remedy: `Add the worker's public key to the authorized keys of ${ssh.user} on every master, and check \`ssh.config\`. For another user, run \`cpr setup ${name} --user NAME\`.`,
    };
  const lastError = redact(lastLine(stderr), 200);
  const exitCode = `exit code ${code}`;
  if (/sudo/.test(stderr) || reason === undefined)
    return {
      fault: `${ssh.user} cannot run \`sudo -n\`: ${lastError || exitCode}`,
      remedy: `Allow passwordless sudo in /etc/sudoers.d: \`${ssh.user} ALL=(ALL) NOPASSWD: ALL\`.`,
    };
  return {
    fault: `SSH cannot connect to ${address}: ${lastError || (cut ?? exitCode)}`,
    remedy:
      'Check the address in the inventory and the network path from the worker to port 22 on the master.',
  };
}

type Problem = [sentence: string, remedy: string];

/**
 * Checks what backups and a restore need on these masters. Also returns the database size of each member that responds.
 */
export async function checkEtcd(
  access: NodeAccess,
  nodes: string[],
): Promise<{ checks: Check[]; sizes: number[] }> {
  const members = await Promise.all(
    nodes.map(async (node) => ({ node, seen: await observeMember(access, node, true) })),
  );
  const statuses = members.flatMap(({ seen }) => valueOf(seen.view.status) ?? []);
  const checks = members.flatMap(({ node, seen }) => {
    const problem = problemOf(seen);
    return problem ? warning(`restore/${node}`, `${node}: ${problem[0]}`, problem[1]) : [];
  });
  const versions = listOf([...new Set(statuses.map(({ version }) => version))]);
  if (checks.length === 0 && nodes.length > 0)
    checks.push(good('restore', `etcd ${versions}: the tools and data directories allow a restore`));
  return { checks, sizes: statuses.map(({ dbSizeBytes }) => dbSizeBytes) };
}

function problemOf({ host, view: { status } }: MemberObservation): Problem | undefined {
  if (!host.known) return notChecked(host.why);
  const { data, image } = host.value;
  const layout = layoutProblem(data);
  if (layout) return [layout, 'Until this is corrected, its member cannot be replaced or restored.'];
  const tool = restoreToolProblem(image);
  if (tool) return [`no restore is possible: ${tool}`, etcdImageAdvice];
  if (!status.known) return notChecked(status.why);
  if (image && !image.programs) return notChecked(`the programs in ${image.name} could not be listed`);
  const untested = untestedEtcdVersion(status.value.version);
  if (untested === undefined) return undefined;
  return [
    `cpr is tested with etcd ${listOf(testedEtcdVersions)}, not ${untested}`,
    'A quorum restore will not choose the newest data for you: see `cpr explain DataNotComparable`.',
  ];
}

function notChecked(why: string): Problem {
  return [
    `the requirements of a restore were not checked: ${why}`,
    'Run `cpr diagnose` to check etcd there.',
  ];
}
