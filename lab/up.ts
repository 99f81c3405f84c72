import { mkdirSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { requireSpace } from '../lib/install/disk.ts';
import { type EtcdOperator, type LabVariant, whyUnsupported } from '../lib/lab-variants.ts';
import { withLock } from '../lib/locks.ts';
import { during, type Progress, type TaskOptions } from '../lib/progress.ts';
import { sleep, succeeds } from '../lib/wait.ts';
import { ensureFoundations } from './base/foundations.ts';
import type { ChooseSource } from './binaries/kubernetes.ts';
import { notReady } from './cluster/api/health.ts';
import { makePki } from './cluster/certificates/cluster-pki.ts';
import { imagesImported, install } from './cluster/install.ts';
import { filesOf } from './cluster/node-files/node-files.ts';
import { clean, isAnythingLeft } from './down.ts';
import {
  type Lab,
  labOf,
  type LabState,
  labStatus,
  mastersOf,
  nodesOf,
  openLab,
  writeAdminKubeconfig,
  writeState,
} from './handle.ts';
import { thisMachine, unsupportedHostReason } from './host/requirements.ts';
import { waitUntil } from './host/wait.ts';
import { customizedFiles, kubeadmFiles } from './kubeadm/files.ts';
import { installWithKubeadm } from './kubeadm/install.ts';
import { minorOf } from './kubeadm/releases.ts';
import { saveAndRaiseLimits } from './node/host-state.ts';
import { networkUp } from './node/network.ts';
import { createNode, foreignLab, mountDisk, startNode } from './node/node.ts';
import { makeSshFiles, waitForSsh } from './node/ssh.ts';
import { untilOperatorSettled } from './operator/install.ts';
import { changeDelays, type Delays } from './platform/delays.ts';
import { installPlatform } from './platform/install.ts';
import { startPlatform } from './platform/process.ts';
import { INFRA, labSettings, type LabSettings } from './settings.ts';
import { withWorker } from './worker.ts';

export interface UpOptions extends LabVariant {
  progress: Progress;
  /** On abort (Ctrl-C), the partial lab is torn down before the promise rejects. */
  signal?: AbortSignal | undefined;
  /** Default: the running lab's etcd operator, or the stand-in for a new lab. */
  etcdOperator?: EtcdOperator | undefined;
  /** Called if Kubernetes is not cached. Default: conda-forge, or a build. */
  chooseSource?: ChooseSource | undefined;
  /** Delays for a new lab, applied from its first rollout. */
  delays?: Partial<Delays> | undefined;
  /** Gives each master of a new lab a /var/lib of this size, which a test can fill. */
  diskBytes?: number;
}

/** Space for containerd's images and etcd's log on three masters, plus headroom. */
const DISK_BYTES = 3e9;

const OVERLAYFS_MAGIC = 0x79_4c_76_30;

/** The TCP ports in "Network connectivity requirements" of OpenShift's installation guide. */
const OPEN_PORTS = ['1936', '2379:2380', '6443', '9000:9999', '10250:10259', '22623', '30000:32767'];

/**
 * Starts Ready masters behind one endpoint, which takes about a minute once the artifacts are cached. Returns a
 * running lab unchanged, and removes a partially started lab first.
 */
export async function labUp(options: UpOptions): Promise<Lab> {
  const { progress, signal, platform, kubernetes, customized, etcdOperator, worker, chooseSource, delays } =
    options;
  const masters = customized ? 1 : options.masters;
  const settings = labSettings();
  const unsupportedReason = whyUnsupported(options)?.what ?? unsupportedHostReason(thisMachine());
  if (unsupportedReason) throw new Error(unsupportedReason);
  return withLock(settings.dir, { what: 'lab up', progress, signal }, async () => {
    const running = await openLab(settings);
    if (running && (await isIntact(running))) {
      requireSameLab(running, options);
      await startPlatform(running);
      const ready = await notReady(running.api, [...running.masters, ...running.workers]);
      progress.say(`The lab is already up${ready === true ? '' : `; ${ready}`}.`);
      return worker ? withWorker(running, { progress, signal }) : running;
    }
    requireUniqueName(settings);
    if (isAnythingLeft(settings)) {
      const what = 'partially started lab removed';
      await during(progress, what, () => clean(settings));
    }
    const foundations = await ensureFoundations({
      progress,
      signal,
      chooseSource,
      platform,
      kubernetes,
      addons: options.addons,
      runtime: options.runtime,
    });
    const state: LabState = {
      phase: 'starting',
      startedAt: new Date().toISOString(),
      platform: platform ?? 'none',
      ...(masters && { masters }),
      ...(customized && { customized }),
      diskBytes: options.diskBytes,
      etcdOperator: etcdOperator ?? 'stand-in',
      foundations,
    };
    const lab = await start(settings, state, { progress, signal, delays });
    return worker ? withWorker(lab, { progress, signal }) : lab;
  });
}

function requireUniqueName(settings: LabSettings): void {
  const other = foreignLab(settings);
  if (other === undefined) return;
  throw new Error(
    `A lab with the same name is already running from ${other}. Run cpr lab down there, or give this lab a different name and ` +
      'subnet: CPR_LAB_NAME=second CPR_LAB_SUBNET=10.79.0',
  );
}

/** A running lab cannot change its installation, because the old objects would remain. */
function requireSameLab(running: Lab, wanted: UpOptions): void {
  requireUnchanged('platform', running.platform, wanted.platform);
  requireUnchanged('the runtime', running.runtime, wanted.runtime);
  requireUnchanged('--masters', String(running.masters.length), wanted.masters?.toString());
  requireUnchanged('Kubernetes', minorOf(running.kubernetesVersion), wanted.kubernetes);
  requireUnchanged('--customized', String(running.customized), wanted.customized?.toString());
  requireUnchanged('--addons', String(running.addons), wanted.addons?.toString());
  requireUnchanged('the etcd operator', running.etcdOperator, wanted.etcdOperator);
  if (running.customized && wanted.worker) throw new Error('A customized lab cannot have a worker node.');
}

function requireUnchanged(what: string, actual: string, wanted: string | undefined): void {
  if (wanted === undefined || wanted === actual) return;
  throw new Error(
    `A lab with ${what} ${actual} is already up, but you asked for ${wanted}. Take it down first: cpr lab down`,
  );
}

/** A lab with a powered-off node or an unresponsive API is rebuilt. */
async function isIntact(lab: Lab): Promise<boolean> {
  const { nodes } = await labStatus(lab.settings);
  return nodes.every(({ running }) => running) && succeeds(lab.api.get('/readyz'));
}

async function start(
  settings: LabSettings,
  state: LabState,
  { progress, signal, delays }: UpOptions,
): Promise<Lab> {
  mkdirSync(settings.dir, { recursive: true, mode: 0o755 });
  await requireRealFileSystem(settings);
  await requireSpace('the lab', settings.dir, DISK_BYTES);
  writeState(settings, state);
  if (delays) changeDelays(settings, delays);
  try {
    await during(progress, 'files for the nodes', () => makeNodes(settings, state));
    await during(progress, 'nodes booted, SSH reachable', () => boot(settings, state, signal), {
      usually: '5 s',
    });
    const installer = state.platform === 'kubeadm' ? installWithKubeadm : installLikeOpenShift;
    const lab = await installer(settings, state, { progress, signal });
    writeState(settings, { ...state, phase: 'up' });
    await startPlatform(lab);
    await untilOperatorSettled(lab, progress, signal);
    return lab;
  } catch (error) {
    // An interrupted command can fail with any error. Only the signal shows that the user interrupted it.
    if (signal?.aborted) await during(progress, 'lab removed', () => clean(settings));
    else
      progress.say(
        `The partial lab is kept in ${settings.dir} for inspection; the next lab up or lab down removes it.`,
      );
    throw error;
  }
}

/** containerd's snapshots are overlays, and an overlay's upper directory cannot be on another overlay. */
async function requireRealFileSystem({ dir }: LabSettings): Promise<void> {
  if ((await statfs(dir)).type !== OVERLAYFS_MAGIC) return;
  throw new Error(
    `${dir} is on overlayfs (a container's own file system), where containerd cannot work. ` +
      'Set XDG_CACHE_HOME to a directory on ext4, xfs or tmpfs.',
  );
}

async function makeNodes(settings: LabSettings, state: LabState): Promise<void> {
  const { foundations, platform, diskBytes } = state;
  const masters = mastersOf(state);
  // kubeadm creates its own certificates.
  const [pki] = await Promise.all([
    platform === 'kubeadm' ? undefined : makePki(settings),
    makeSshFiles(settings),
  ]);
  for (const node of nodesOf(state)) {
    const files = pki
      ? filesOf({ settings, images: foundations, platform, masters }, pki, node)
      : kubeadmFiles(settings, node, masters);
    if (state.customized) files.push(...customizedFiles(settings, node, foundations.pauseImage));
    if (diskBytes && masters.includes(node)) await mountDisk(settings, node, diskBytes);
    createNode(settings, node, foundations, files);
  }
}

async function installLikeOpenShift(
  settings: LabSettings,
  state: LabState,
  { progress, signal }: TaskOptions,
): Promise<Lab> {
  const lab = labOf(settings, state);
  writeAdminKubeconfig(lab);
  await closeUndocumentedPorts(lab);
  await install(lab, progress, signal);
  await installPlatform(lab, progress, signal);
  return lab;
}

async function boot(settings: LabSettings, state: LabState, signal: AbortSignal | undefined): Promise<void> {
  const nodes = nodesOf(state);
  saveAndRaiseLimits(settings);
  await networkUp(settings);
  if (state.foundations.runtime === 'cri-o') {
    // A kubelet that finds the registry empty would back off.
    await startNode(settings, INFRA);
    await waitUntil('images in the registry', () => imagesImported(settings, [INFRA]), {
      withinMs: 300_000,
      signal,
    });
  }
  for (const node of nodes) await startNode(settings, node);
  // A supervisor needs a moment before its node can be queried.
  await sleep(500, signal);
  await Promise.all(nodes.map((node) => waitForSsh(settings, node, signal)));
}

/**
 * Drops connections from other nodes to all other TCP ports of a master. The rules are in the master's network
 * namespace, which survives its reboots. They accept nothing, so the rules that a fault appends still apply.
 */
async function closeUndocumentedPorts(lab: Lab): Promise<void> {
  const rules = [
    '*filter',
    ':LAB-FIREWALL - [0:0]',
    `-A INPUT -i eth0 ! -s ${lab.settings.subnet}.1 -p tcp --syn -j LAB-FIREWALL`,
    ...OPEN_PORTS.map((ports) => `-A LAB-FIREWALL -p tcp --dport ${ports} -j RETURN`),
    '-A LAB-FIREWALL -j DROP',
    'COMMIT\n',
  ];
  for (const master of lab.masters) {
    const { code, stderr } = await lab.sh(master, ['iptables-restore', '--noflush'], {
      input: rules.join('\n'),
    });
    if (code !== 0) throw new Error(`Cannot set up the firewall of ${master}: ${stderr.trim()}`);
  }
}
