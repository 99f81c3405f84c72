import type { Lab } from '../../lab/lab.ts';
import type { Writer } from '../lab/support/writer.ts';
import { affectsMachine, type Disrupted } from './disruptions.ts';
import type { Fault } from './faults.ts';
import { watchForChanges } from './invariants/approval.ts';
import { checkEditsKept, type Edit } from './invariants/edits.ts';
import { checkHealthy, checkRecovered, checkWorksAgain } from './invariants/health.ts';
import {
  type ApprovedPlan,
  checkNoWriteLost,
  checkOneCluster,
  checkQuorumKept,
} from './invariants/writes.ts';

/** Knows what the operator has allowed, and checks the invariants when they are due. */
export class Observer {
  disrupted: Disrupted | undefined;
  readonly #plans: ApprovedPlan[] = [];
  readonly #lab: Lab;
  readonly #writer: Writer;
  readonly #faults: Fault[];
  readonly #edits: Edit[];
  /** Set while no plan is approved. */
  #checkUnchanged: (() => Promise<void>) | undefined;
  /** A restore's plan also covers fencing a master that returns after the run. */
  #isGuarded = false;

  constructor(lab: Lab, writer: Writer, faults: Fault[], edits: Edit[]) {
    this.#lab = lab;
    this.#writer = writer;
    this.#faults = faults;
    this.#edits = edits;
  }

  async forbidChanges(): Promise<void> {
    this.#checkUnchanged = this.#isGuarded ? undefined : await watchForChanges(this.#lab);
  }

  async approving(screen: string): Promise<void> {
    await this.#checkUnchanged?.();
    this.#checkUnchanged = undefined;
    this.#plans.push({ screen, from: Date.now(), to: Infinity });
  }

  async manually(work: () => Promise<unknown>): Promise<void> {
    await this.#checkUnchanged?.();
    // Undoing a mistake by hand also brings back the edits that a run has lost.
    if (this.#faults.some(({ mistake }) => mistake)) await checkEditsKept(this.#lab, this.#edits);
    await work();
    if (this.#checkUnchanged) await this.forbidChanges();
  }

  /** `recovered` is the run's plan, if it reports a recovery. */
  async runEnded(recovered?: { runbook: string; target: string }): Promise<void> {
    const open = this.#plans.filter(({ to }) => to === Infinity);
    if (open.length === 0) return;
    for (const one of open) one.to = Date.now();
    const outage = this.disrupted && affectsMachine(this.disrupted) ? this.disrupted : undefined;
    checkOneCluster(this.#writer.writes, this.#faults);
    checkQuorumKept(this.#writer.writes, open.at(-1)!, outage);
    // The verification may have passed just before the disruption.
    const withinMs = outage && outage.to > open[0]!.from ? 180_000 : 5000;
    if (recovered) await checkRecovered(this.#lab, recovered, open.at(-1)!.screen, withinMs);
    this.#isGuarded ||= open.some(({ screen }) => /Fence .+? when reachable/.test(screen));
    await this.forbidChanges();
  }

  /** Returns the numbers of acknowledged writes, and of those that a plan gave up. */
  async reportedHealthy(): Promise<{ acknowledged: number; lost: number }> {
    await this.#checkUnchanged?.();
    await checkHealthy(this.#lab);
    for (const { node, mistake } of this.#faults) if (mistake) await checkWorksAgain(this.#lab, node);
    await checkEditsKept(this.#lab, this.#edits);
    const { writes, lost, acknowledged } = await this.#writer.finish();
    checkOneCluster(writes, this.#faults);
    checkNoWriteLost(
      writes.filter(({ key }) => lost.includes(key)),
      this.#plans,
    );
    return { acknowledged, lost: writes.filter(({ key, hasData }) => hasData && lost.includes(key)).length };
  }
}
