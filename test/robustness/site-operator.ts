import { join } from 'node:path';
import type { Finding } from '../../domain/diagnosis/finding.ts';
import type { RunState } from '../../domain/run/run.ts';
import { poll } from '../../lib/wait.ts';
import { intactFlags, replaceFlags } from './advice.ts';
import { Violation } from './invariants/violation.ts';
import { MAX_ACTIONS, Operator, RUN_MS } from './operator.ts';
import type { Site } from './site.ts';

/** Uses `cpr diagnose`, `cpr recover`, `cpr approve` and `cpr resolve`. */
export class SiteOperator extends Operator<Site> {
  #recommended: string | undefined;

  protected async attempt() {
    const { code, stdout } = await this.session.cpr('diagnose', '-o', 'json');
    if (code === 0) return 'healthy';
    return (await this.#actOn(this.causesIn(stdout))) ? 'progress' : 'nothing';
  }

  protected async lastScreen(): Promise<string> {
    return (await this.session.cpr('diagnose')).screen;
  }

  async #actOn(causes: Finding[]): Promise<boolean> {
    const tried = new Set<string>();
    for (const cause of causes) {
      const { remedy, fix = '' } = cause;
      if ('runbook' in remedy) {
        this.#recommended = remedy.runbook;
        const command = remedy.runbook === 'Cleanup' ? 'clean' : 'recover';
        if (!tried.has(command) && (await this.#request(command))) return true;
        tried.add(command);
      } else {
        const flags = replaceFlags(fix, this.round.faults);
        if (await (flags ? this.#request('recover', ...flags) : this.followFinding(cause))) return true;
      }
    }
    return false;
  }

  /** Starts a run and follows it to its end. Returns whether anything was done. */
  async #request(command: string, ...flags: string[]): Promise<boolean> {
    const { cpr, lab, state } = this.session;
    const before = await state();
    const started = await cpr(command, '--by=ada', '--timeout=60s', ...flags);
    if ((await state())?.firstRun === before?.firstRun) return await this.#followError(started.screen, flags);
    const { runbook, outcome, steps } = await this.#attend(started.screen);
    const { status, reason = '', sentence, handOver: nextStep, evidence } = outcome!;
    const ending = `${runbook} ${status} ${reason}`.trim();
    this.log(ending);
    const hasActed = steps.some(({ startedAt }) => startedAt);
    if (hasActed) this.actions.push(ending);
    const advice = [sentence, nextStep, ...evidence.map(({ fact }) => fact)].join(' ');
    if (command === 'recover' && advice.includes('cpr snapshots restore'))
      return await this.#request('snapshots restore', '--identity', join(lab.dir, 'snapshots.identity'));
    const intact = flags.length === 0 && intactFlags(advice, sentence, lab);
    if (intact) return await this.#request(command, ...intact);
    return (await (status === 'refused' ? this.followRefusal(advice) : this.follow(advice))) || hasActed;
  }

  /** If slow masters keep `cpr recover` from choosing a runbook, it asks for one, which the diagnosis has named. */
  #followError(screen: string, flags: string[]): Promise<boolean> {
    const asksForRunbook = flags.length === 0 && /select\s+a\s+runbook\s+with/.test(screen);
    return asksForRunbook && this.#recommended
      ? this.#request('recover', `--runbook=${this.#recommended}`)
      : this.follow(screen);
  }

  /** Answers the open run's questions until it ends. */
  async #attend(firstScreen: string): Promise<RunState> {
    const { cpr, signal } = this.session;
    const answered = new Set<string | undefined>([undefined]);
    const needsOperator = (state?: RunState) => Boolean(state?.outcome) || !answered.has(questionOf(state));
    for (let failures = 0; answered.size < MAX_ACTIONS;) {
      const state = await poll(this.session.state, {
        until: needsOperator,
        everyMs: 700,
        timeoutMs: RUN_MS,
        signal,
      });
      if (!state || !needsOperator(state)) break;
      if (state.outcome) {
        await this.observer.runEnded(state.outcome.status === 'healed' ? state.plan : undefined);
        return state;
      }
      answered.add(questionOf(state));
      if (state.blocked) await this.#resolve(state.blocked, ++failures);
      else {
        const isShown = firstScreen.includes(state.digest!.slice(0, 12));
        await this.#approve(state, isShown ? firstScreen : (await cpr('status')).screen);
      }
    }
    throw new Violation('no dead end', (await cpr('status')).screen);
  }

  async #approve(state: RunState, screen: string): Promise<void> {
    const send = (by: string) =>
      this.session.cpr('approve', `--digest=${state.digest}`, `--by=${by}`, '--reason=as planned');
    if (state.gate!.votesNeeded > 1) await send('barbara');
    this.log(`approving ${state.runbook} for ${state.plan!.target}`);
    await this.approve(
      screen,
      () => send('grace'),
      (position) => this.#untilStep(state, position),
    );
  }

  async #untilStep({ steps, gate }: RunState, position: number): Promise<string | undefined> {
    const index = Math.floor(position * steps.length);
    const state = await poll(this.session.state, {
      until: (now) =>
        Boolean(
          now &&
          (now.steps[index]?.startedAt ||
            now.outcome ||
            now.blocked ||
            (now.gate && now.gate.id !== gate?.id)),
        ),
      everyMs: 250,
      timeoutMs: RUN_MS,
      signal: this.session.signal,
    });
    return state?.steps[index]?.startedAt && !state.outcome ? steps[index]!.id : undefined;
  }

  async #resolve(
    { stepId, error, choices }: NonNullable<RunState['blocked']>,
    failures: number,
  ): Promise<void> {
    const { cpr, log } = this.session;
    const { screen } = await cpr('status');
    log(`blocked at ${stepId}: ${error}`);
    await cpr(
      'resolve',
      await this.decideOnStep(screen, choices, failures),
      '--by=ada',
      '--reason=as advised',
    );
  }
}

/** Identifies the decision or approval that the run is waiting for, if any. */
function questionOf(state: RunState | undefined): string | undefined {
  return state?.blocked?.nonce ?? (state?.phase === 'waiting-for-approval' ? state.gate?.id : undefined);
}
