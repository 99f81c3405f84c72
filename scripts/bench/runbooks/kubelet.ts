import { setTimeout as sleep } from 'node:timers/promises';
import { mirrorPods, readyNodes } from '../../../lab/cluster/api/health.ts';
import { KUBELET_KUBECONFIG, NODE_KUBECONFIGS } from '../../../lab/cluster/node-files/paths.ts';
import { faultNamed } from '../../../lab/faults/index.ts';
import type { Lab } from '../../../lab/lab.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { requireHealthy } from '../../../test/lab/faults/broken.ts';
import { cpr } from '../../../test/lab/support/cpr.ts';
import {
  approve,
  type LabFixture,
  openLabFixture,
  waitForResult,
} from '../../../test/lab/support/lab-fixture.ts';

const node = 'master-1';
const PODS = 4;
const options = { progress: silentProgress() };
/** Exit code of `cpr diagnose` when it has findings. */
const FINDINGS = 3;

/** How long a master was unavailable, in milliseconds. */
export interface KubeletTimes {
  /** The full `cpr diagnose` command. */
  diagnosis: number;
  /** With a script of the incident's three commands, which leave a cluster-admin credential on the node. */
  bareReady: number;
  bareLastPod: number;
  /** Measured from the approval. */
  ready: number;
  lastPod: number;
  /** Includes the backup, checks, credential finalization and verification. */
  healed: number;
  /** The time of each step of the plan. */
  steps: [id: string, ms: number][];
}

/** Recovers from the incident once with a script and once with the runbook. */
export async function measureKubelet(say: (text: string) => void): Promise<KubeletTimes> {
  await using stage = await openLabFixture();
  const { lab } = stage;
  say('recovering with the three manual commands');
  const bare = await whileNotReady(lab, () => threeCommands(lab));
  say('recovering with the runbook');
  const ours = await whileNotReady(lab, () => byRunbook(stage));
  return { ...ours, bareReady: bare.ready, bareLastPod: bare.lastPod };
}

/** Waits until the Node is not Ready, so that its recovery can be measured. Always force-repairs it afterward. */
async function whileNotReady<T>(lab: Lab, work: () => Promise<T>): Promise<T> {
  const fault = faultNamed('kubelet-anonymous');
  await requireHealthy(lab);
  try {
    await fault.break(lab, node, { ...options, untilNodeNotReady: true });
    return await work();
  } finally {
    await fault.healByForce(lab, node, options);
  }
}

async function threeCommands(lab: Lab): Promise<RecoveryTimes> {
  const copy = `cp ${NODE_KUBECONFIGS}/localhost.kubeconfig ${KUBELET_KUBECONFIG}`;
  const began = Date.now();
  const back = untilRecovered(lab, began);
  const commands = `sudo systemctl stop kubelet && sudo ${copy} && sudo systemctl start kubelet`;
  const { code, stderr } = await lab.ssh(node, ['sh', '-c', `'${commands}'`]);
  if (code !== 0) throw new Error(`the three commands exited with code ${code}: ${stderr}`);
  return back;
}

async function byRunbook(stage: LabFixture): Promise<Omit<KubeletTimes, 'bareReady' | 'bareLastPod'>> {
  await stage.startWorker();
  const asked = Date.now();
  await cpr(stage, ['diagnose', stage.lab.name], FINDINGS);
  const diagnosis = Date.now() - asked;
  const recovery = await stage.recover();
  const voted = (await approve(recovery)) * 1000;
  const back = untilRecovered(stage.lab, voted);
  const { outcome, state } = await waitForResult(recovery);
  const healed = Date.now() - voted;
  if (outcome.status !== 'healed') throw new Error(`not recovered: ${outcome.sentence}`);
  const steps = state.steps.map(({ id, startedAt = '', endedAt = '' }): [string, number] => [
    id,
    Date.parse(endedAt) - Date.parse(startedAt),
  ]);
  return { diagnosis, healed, steps, ...(await back) };
}

interface RecoveryTimes {
  ready: number;
  lastPod: number;
}

/** When the API shows the Node as Ready, and when it has all its mirror pods. */
async function untilRecovered(lab: Lab, since: number): Promise<RecoveryTimes> {
  const back: Partial<RecoveryTimes> = {};
  const deadline = since + 300_000;
  while (Date.now() < deadline) {
    const [ready, pods] = await Promise.all([readyNodes(lab.api), mirrorPods(lab.api)]);
    const now = Date.now() - since;
    if (ready.includes(node)) back.ready ??= now;
    if (pods.filter((pod) => pod.node === node).length >= PODS) back.lastPod ??= now;
    if (back.ready !== undefined && back.lastPod !== undefined)
      return { ready: back.ready, lastPod: back.lastPod };
    await sleep(100);
  }
  throw new Error(`${node} did not recover: ${JSON.stringify(back)}`);
}
