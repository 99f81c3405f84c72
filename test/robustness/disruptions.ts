import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { faultNamed } from '../../lab/faults/index.ts';
import { powerOff, switchOn } from '../../lab/faults/shared/power.ts';
import { setLinkState } from '../../lab/node/network.ts';
import { waitForSsh } from '../../lab/node/ssh.ts';
import { nodeDir } from '../../lab/settings.ts';
import { run } from '../../lib/process.ts';
import { silentProgress } from '../../lib/progress.ts';
import { sleep } from '../../lib/wait.ts';
import type { Disruption } from './schedule.ts';
import type { Session } from './session.ts';

export interface Period {
  from: number;
  to: number;
}

/** A disruption as it happened. */
export interface Disrupted extends Period, Pick<Disruption, 'kind'> {
  step: string;
}

/** Starts a disruption, and returns the function that ends it. */
type Start = (session: Session, node: string) => Promise<(() => Promise<unknown>) | undefined>;

const quietly = { progress: silentProgress() };

const starts: Record<Disruption['kind'], Start> = {
  async 'kill-worker'({ killWorker, startWorker }) {
    await killWorker();
    return startWorker;
  },
  async 'interrupt-worker'({ interruptWorker, startWorker }) {
    await interruptWorker();
    return startWorker;
  },
  async 'second-fault'(session, node) {
    await session.killWorker();
    const powerOn = await starts.reboot(session, node);
    // The master stays off while the new worker resumes the run.
    await session.startWorker(node);
    return powerOn;
  },
  'kill-temporal': ({ killTemporal }) => killTemporal(),
  async 'cut-ssh'({ lab }, node) {
    await faultNamed('ssh-closed').break(lab, node, quietly);
    return () => faultNamed('ssh-closed').healByForce(lab, node, quietly);
  },
  async partition({ lab }, node) {
    await setLinkState(lab.settings, node, 'down');
    return () => setLinkState(lab.settings, node, 'up');
  },
  async reboot({ lab }, node) {
    await powerOff(lab, [node]);
    return async () => {
      await switchOn(lab, node);
      await waitForSsh(lab.settings, node);
    };
  },
  async 'fill-disk'({ lab }, node) {
    const disk = join(nodeDir(lab.settings, node), 'data');
    if ((await run(['mountpoint', '-q', disk])).code !== 0)
      throw new Error(`${node} has no disk of its own to fill. Take the lab down first.`);
    // ext4 keeps what it has allocated when it runs out of space.
    await run(['fallocate', '--length=100G', `${disk}/filler`]);
    return async () => {
      await rm(`${disk}/filler`);
      // Under disk pressure, the kubelet deletes unused images. The lab has no registry to pull them from.
      await lab.sh(node, ['systemctl', 'restart', '--no-block', 'lab-images']);
    };
  },
  async abort({ abort }) {
    await abort();
    return undefined;
  },
};

/** These can take a master's etcd member and API server down. */
export function affectsMachine({ kind }: Pick<Disruption, 'kind'>): boolean {
  return ['partition', 'reboot', 'fill-disk', 'second-fault'].includes(kind);
}

/** Waits until the step at this position has started, and names it. Undefined if the run stops before that. */
export type UntilStep = (position: number) => Promise<string | undefined>;

/** Disrupts the run that is about to be approved. Undefined if it stops before the chosen step. */
export async function disrupt(
  session: Session,
  disruption: Disruption,
  reachable: string[],
  untilStep: UntilStep,
): Promise<Disrupted | undefined> {
  const { kind, position, delayMs, seconds } = disruption;
  const { log, signal } = session;
  const step = await untilStep(position);
  if (step === undefined) return undefined;
  await sleep(delayMs, signal);
  const node = reachable.includes(disruption.node) ? disruption.node : reachable[0]!;
  const from = Date.now();
  log(`${kind}${affectsMachine(disruption) || kind === 'cut-ssh' ? ` on ${node}` : ''} at step ${step}`);
  const end = await starts[kind](session, node);
  if (end) {
    await sleep(seconds * 1000, signal);
    await end();
    log(`${kind} ended`);
  }
  return { kind, step, from, to: Date.now() };
}
