import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { faultNamed } from '../../lab/faults/index.ts';
import { powerOff, switchOn } from '../../lab/faults/shared/power.ts';
import { setLinkState } from '../../lab/node/network.ts';
import { waitForSsh } from '../../lab/node/ssh.ts';
import { nodeDir } from '../../lab/settings.ts';
import { run } from '../../lib/process.ts';
import { silentProgress } from '../../lib/progress.ts';
import { poll, sleep } from '../../lib/wait.ts';
import type { Disruption } from './schedule.ts';
import type { Site } from './site.ts';

export interface Period {
  from: number;
  to: number;
}

/** A disruption as it happened. */
export interface Disrupted extends Period, Pick<Disruption, 'kind'> {
  step: string;
}

/** Starts a disruption, and returns the function that ends it. */
type Start = (site: Site, node: string) => Promise<(() => Promise<unknown>) | undefined>;

const quietly = { progress: silentProgress() };

const starts: Record<Disruption['kind'], Start> = {
  async 'kill-worker'({ workers, startWorker }) {
    await workers.at(-1)!.kill();
    return startWorker;
  },
  async 'second-fault'(site, node) {
    await site.workers.at(-1)!.kill();
    const powerOn = await starts.reboot(site, node);
    // The master stays off while the new worker resumes the run.
    await site.startWorker();
    return powerOn;
  },
  async 'kill-temporal'({ fixture: { temporal } }) {
    await temporal.killServer();
    return () => temporal.startServerAgain();
  },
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
  async abort({ cpr }) {
    await cpr('abort', '--by=ada', '--reason=second thoughts');
    return undefined;
  },
};

/** These can take a master's etcd member and API server down. */
export function affectsMachine({ kind }: Pick<Disruption, 'kind'>): boolean {
  return ['partition', 'reboot', 'fill-disk', 'second-fault'].includes(kind);
}

/** Disrupts the run that is about to be approved. Undefined if it stops before the chosen step. */
export async function disrupt(
  site: Site,
  disruption: Disruption,
  reachable: string[],
): Promise<Disrupted | undefined> {
  const { kind, position, delayMs, seconds } = disruption;
  const { steps, gate } = (await poll(site.state, { everyMs: 500, maxTries: 5 }))!;
  const index = Math.floor(position * steps.length);
  const state = await poll(site.state, {
    until: (now) =>
      Boolean(
        now &&
        (now.steps[index]?.startedAt || now.outcome || now.blocked || (now.gate && now.gate.id !== gate?.id)),
      ),
    everyMs: 250,
    timeoutMs: 600_000,
    signal: site.signal,
  });
  if (!state?.steps[index]?.startedAt || state.outcome) return undefined;
  await sleep(delayMs, site.signal);
  const node = reachable.includes(disruption.node) ? disruption.node : reachable[0]!;
  const [step, from] = [steps[index]!.id, Date.now()];
  site.log(`${kind}${affectsMachine(disruption) || kind === 'cut-ssh' ? ` on ${node}` : ''} at step ${step}`);
  const end = await starts[kind](site, node);
  if (end) {
    await sleep(seconds * 1000, site.signal);
    await end();
    site.log(`${kind} ended`);
  }
  return { kind, step, from, to: Date.now() };
}
