import assert from 'node:assert/strict';
import { mustRun } from '../../lib/process.ts';
import { poll } from '../../lib/wait.ts';
import { intactFlags, type ManualStep, replaceFlags } from './advice.ts';
import { affectsMachine, type Disrupted } from './disruptions.ts';
import { Violation } from './invariants/violation.ts';
import { MAX_ACTIONS, Operator, RUN_MS } from './operator.ts';
import { currentStepIn, eventIn, refusalIn, type RescueEvent } from './rescue-screen.ts';
import type { Rescue } from './rescue.ts';
import { LOST_MASTER } from './schedule.ts';
import { unwrapped } from './session.ts';

type Plan = Extract<RescueEvent, { kind: 'plan' }>;

/** Runs `cpr rescue` in a terminal, and knows only what that shows. */
export class RescueOperator extends Operator<Rescue> {
  /** What the last screen said to add to the command. */
  #flags: string[] | undefined;
  /** The approved plan, until its run ends. */
  #plan: Plan | undefined;
  #failures = 0;
  #lastScreen = '';

  protected async attempt() {
    const [began, before, flags] = [Date.now(), this.actions.length, this.#flags];
    this.#flags = undefined;
    this.session.start(flags);
    const { code, text } = await this.#attend();
    const screen = (this.#lastScreen = unwrapped(text));
    const refusal = refusalIn(text);
    if (refusal) this.log(unwrapped(refusal.reason));
    // A disruption can hide the outcome of a run.
    if (refusal || code === 0 || screen.includes('To continue after a manual repair'))
      await this.#runEnded(refusal ? 'refused' : 'ended');
    if (code !== 0) await this.#followEnding(refusal, flags === undefined);
    else if (!this.#mayBeOutdated(began) && !screen.includes('Run this command again')) return 'healthy';
    return this.actions.length > before || this.#disruptionSince(began) ? 'progress' : 'nothing';
  }

  #disruptionSince(time: number): Disrupted | undefined {
    const { disrupted } = this.observer;
    return disrupted && disrupted.to > time ? disrupted : undefined;
  }

  /** The command may have diagnosed the cluster just before the disruption. */
  #mayBeOutdated(began: number): boolean {
    const disrupted = this.#disruptionSince(began);
    return disrupted !== undefined && affectsMachine(disrupted);
  }

  protected async lastScreen(): Promise<string> {
    return this.#lastScreen;
  }

  /** Answers the command's questions. Returns its exit code, and what it showed after the last answer or run. */
  async #attend(): Promise<{ code: number; text: string }> {
    for (let events = 0; events < 2 * MAX_ACTIONS; events++) {
      const { code, text, event } = await this.#watch();
      if (!event && code === undefined) break;
      this.session.markRead(event?.text ?? text);
      if (!event) return { code: code!, text };
      if (event.kind === 'outcome') await this.#runEnded(event.status);
      else if (code === undefined) await this.#answer(event);
    }
    throw new Violation('no dead end', this.session.unread());
  }

  /** Waits for an event, the end of the command, or a screen that `until` accepts. */
  #watch(until: (text: string) => boolean = () => false) {
    const { exitCode, unread, signal } = this.session;
    const read = () => {
      const [code, text] = [exitCode(), unread()];
      return { code, text, event: eventIn(text) };
    };
    return poll(read, {
      until: ({ code, text, event }) => code !== undefined || event !== undefined || until(text),
      everyMs: 250,
      timeoutMs: RUN_MS,
      signal,
    });
  }

  async #answer(event: Exclude<RescueEvent, { kind: 'outcome' }>): Promise<void> {
    const { answer } = this.session;
    if (event.kind === 'host key') {
      await this.#compareFingerprint(event.text);
      return answer('yes');
    }
    if (event.kind === 'failed step') {
      const screen = unwrapped(event.text);
      this.session.log(/Stopped at step \d+: .*?(?= The recovery is blocked)/.exec(screen)?.[0] ?? 'blocked');
      return answer(await this.decideOnStep(screen, event.choices, ++this.#failures));
    }
    this.#plan = event;
    this.log(`approving ${event.runbook} for ${event.target || 'the cluster'}`);
    await this.approve(
      unwrapped(event.screen),
      () => answer(event.answer),
      (position) => this.#untilStep(1 + Math.floor(position * event.steps)),
    );
  }

  async #untilStep(number: number): Promise<string | undefined> {
    const hasStarted = (text: string) => currentStepIn(text) >= number;
    const { code, text, event } = await this.#watch(hasStarted);
    return code === undefined && !event && hasStarted(text) ? String(currentStepIn(text)) : undefined;
  }

  async #runEnded(status: string): Promise<void> {
    const plan = this.#plan;
    if (!plan) return;
    [this.#plan, this.#failures] = [undefined, 0];
    this.actions.push(`${plan.runbook} ${status}`);
    this.log(`${plan.runbook} ${status}`);
    await this.observer.runEnded(status === 'recovered' ? plan : undefined);
  }

  /** Only the machine that replaces a lost master may have an unknown key. */
  async #compareFingerprint(screen: string): Promise<void> {
    const lost = this.round.faults.find(({ name }) => name === LOST_MASTER);
    assert.ok(lost, `A known host key must be confirmed again:\n${screen}`);
    const { stdout } = await mustRun(['ssh-keygen', '-lf', `${this.session.lab.dir}/ssh/${lost.node}.pub`]);
    assert.ok(screen.includes(stdout.split(' ')[1]!), `Another machine has responded:\n${screen}`);
  }

  /** Takes the first advice on the last screen, or else in the diagnosis. Options apply to one command. */
  async #followEnding(refusal: ReturnType<typeof refusalIn>, mayAddFlags: boolean): Promise<void> {
    const { lab, nameAnotherMaster } = this.session;
    const screen = this.#lastScreen;
    if (/Cannot log in to .* name another master/.test(screen)) {
      nameAnotherMaster();
      // If there is no other master, the machine is all that is left to check.
      if (lab.masters.length === 1) await this.follow('Check its power');
      return;
    }
    if (await this.do(this.#keyRemovalIn(screen))) return;
    if (await (refusal ? this.followRefusal(unwrapped(refusal.text)) : this.follow(screen))) return;
    if (mayAddFlags) this.#flags = this.#flagsIn(screen, refusal?.reason ?? '');
    if (!this.#flags && !this.#plan) await this.#followDiagnosis();
  }

  #flagsIn(screen: string, reason: string): string[] | undefined {
    if (screen.includes('If nobody has, add `--resolve retry`')) return ['--resolve', 'retry'];
    return intactFlags(screen, reason, this.session.lab) ?? replaceFlags(screen, this.round.faults);
  }

  #keyRemovalIn(screen: string): ManualStep | undefined {
    const command = /remove the old key with `(ssh-keygen [^`]+)`/.exec(screen)?.[1];
    if (command === undefined) return undefined;
    return { what: 'remove the old host key', run: () => this.session.sh(command) };
  }

  /** The rescue shows the advice only for the first cause. */
  async #followDiagnosis(): Promise<void> {
    const { sh, host } = this.session;
    const { stdout } = await sh(`cpr diagnose ssh://${host()} -o json`);
    for (const cause of this.causesIn(stdout).filter(({ remedy }) => 'page' in remedy)) {
      this.#flags = replaceFlags(cause.fix ?? '', this.round.faults);
      if (this.#flags || (await this.followFinding(cause))) return;
    }
  }
}
