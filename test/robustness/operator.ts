import { join } from 'node:path';
import type { Finding } from '../../domain/diagnosis/finding.ts';
import type { RunState } from '../../domain/run/run.ts';
import { poll, sleep } from '../../lib/wait.ts';
import { commandsOf, type ManualStep, stepFor } from './advice.ts';
import { disrupt } from './disruptions.ts';
import { Violation } from './invariants/violation.ts';
import type { Observer } from './observer.ts';
import { cutsAccess, type InjectedFault, type Round } from './schedule.ts';
import type { Site } from './site.ts';

/** A kubelet's back-off reaches 160 s after five restarts. */
const PATIENCE_MS = 180_000;
/** Longer than any step's own timeout on a lab. */
const RUN_MS = 12 * 60_000;
const MAX_ACTIONS = 12;
const MAX_RETRIES = 2;

/** A person who approves every plan, and does nothing unless one of cpr's screens says so. */
export class Operator {
  /** The outcomes of runs, and the manual steps. */
  readonly actions: string[] = [];
  readonly #site: Site;
  readonly #observer: Observer;
  readonly #round: Round;
  readonly #remaining: Set<InjectedFault>;
  #lastLine = '';

  constructor(site: Site, observer: Observer, round: Round) {
    this.#site = site;
    this.#observer = observer;
    this.#round = round;
    this.#remaining = new Set(round.faults);
  }

  /** Returns once `cpr diagnose` reports a healthy cluster. */
  async restoreHealth(): Promise<void> {
    const { patienceMs = PATIENCE_MS } = this.#round;
    let progressAt = Date.now();
    while (Date.now() - progressAt < patienceMs && this.actions.length < MAX_ACTIONS) {
      const { code, stdout } = await this.#site.cpr('diagnose', '-o', 'json');
      if (code === 0) return;
      const findings: Finding[] = JSON.parse(stdout || '{}').findings ?? [];
      const causes = findings.filter(({ cause, severity }) => !cause && severity !== 'info');
      this.#log(`diagnosis: ${causes.map((one) => `${one.code} ${one.node ?? ''}`.trim()).join(', ')}`);
      if (await this.#actOn(causes)) progressAt = Date.now();
      else await sleep(3000, this.#site.signal);
    }
    throw new Violation('no dead end', (await this.#site.cpr('diagnose')).screen);
  }

  /** Takes the first advice that leads anywhere. */
  async #actOn(causes: Finding[]): Promise<boolean> {
    const tried = new Set<string>();
    for (const cause of causes) {
      const { remedy, sentence, fix, node } = cause;
      if ('runbook' in remedy) {
        const command = remedy.runbook === 'Cleanup' ? 'clean' : 'recover';
        if (!tried.has(command) && (await this.#request(command))) return true;
        tried.add(command);
      } else if (
        (await this.#follow(`${node} ${sentence} ${fix}`)) ||
        (await this.#do(commandsOf(cause, this.#site.lab)))
      )
        return true;
    }
    return false;
  }

  /** Starts a run and follows it to its end. Returns whether anything was done. */
  async #request(command: string, ...flags: string[]): Promise<boolean> {
    const { cpr, lab } = this.#site;
    const before = await this.#site.state();
    const started = await cpr(command, '--by=ada', '--timeout=60s', ...flags);
    if ((await this.#site.state())?.firstRun === before?.firstRun) return await this.#follow(started.screen);
    const { runbook, outcome, steps } = await this.#attend(started.screen);
    const { status, reason = '', sentence, handOver, evidence } = outcome!;
    const ending = `${runbook} ${status} ${reason}`.trim();
    this.#log(ending);
    const hasActed = steps.some(({ startedAt }) => startedAt);
    if (hasActed) this.actions.push(ending);
    const advice = [sentence, handOver, ...evidence.map(({ fact }) => fact)].join(' ');
    if (command === 'recover' && advice.includes('cpr snapshots restore'))
      return await this.#request('snapshots restore', '--identity', join(lab.dir, 'snapshots.identity'));
    // No fault of the lab reverts a disk.
    if (flags.length === 0 && advice.includes('`--intact <master>`'))
      return await this.#request(
        command,
        '--intact',
        lab.masters.filter((name) => sentence.includes(name)).join(),
      );
    return (await this.#follow(advice)) || hasActed;
  }

  /** Answers the open run's questions until it ends. */
  async #attend(firstScreen: string): Promise<RunState> {
    const { cpr, signal } = this.#site;
    const answered = new Set<string | undefined>([undefined]);
    const needsOperator = (state?: RunState) => Boolean(state?.outcome) || !answered.has(questionOf(state));
    for (let failures = 0; answered.size < MAX_ACTIONS;) {
      const state = await poll(this.#site.state, {
        until: needsOperator,
        everyMs: 700,
        timeoutMs: RUN_MS,
        signal,
      });
      if (!state || !needsOperator(state)) break;
      if (state.outcome) {
        await this.#observer.runEnded(state);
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
    const { cpr, lab } = this.#site;
    const approve = (by: string) =>
      cpr('approve', `--digest=${state.digest}`, `--by=${by}`, '--reason=as planned');
    if (state.gate!.votesNeeded > 1) await approve('barbara');
    await this.#observer.approving(screen);
    this.#log(`approving ${state.runbook} for ${state.plan!.target}`);
    const { disruption } = this.#round;
    const down = [...this.#remaining].filter(cutsAccess).map(({ node }) => node);
    const reachable = lab.masters.filter((node) => !down.includes(node));
    const [disrupted] = await Promise.all([
      this.#observer.disrupted ?? (disruption && disrupt(this.#site, disruption, reachable)),
      approve('grace'),
    ]);
    this.#observer.disrupted = disrupted;
  }

  async #resolve(
    { stepId, error, choices }: NonNullable<RunState['blocked']>,
    failures: number,
  ): Promise<void> {
    const { cpr, log, signal } = this.#site;
    const { screen } = await cpr('status');
    log(`blocked at ${stepId}: ${error}`);
    const action = failures > MAX_RETRIES ? 'abort' : 'retry';
    if (!choices.includes(action) || failures > 2 * MAX_RETRIES) throw new Violation('no dead end', screen);
    // A master that was just disrupted needs time to return.
    if (!(await this.#follow(screen))) await sleep((failures - 1) * 20_000, signal);
    await cpr('resolve', action, '--by=ada', '--reason=as advised');
  }

  #follow(text: string): Promise<boolean> {
    return this.#do(stepFor(text, this.#site.lab, this.#remaining));
  }

  /** Advice that has not helped is not followed twice. */
  async #do(step: ManualStep | undefined): Promise<boolean> {
    const line = `manually: ${step?.what}`;
    if (!step || this.actions.includes(line)) return false;
    this.actions.push(line);
    this.#log(line);
    await this.#observer.manually(() => step.run());
    return true;
  }

  #log(line: string): void {
    if (line !== this.#lastLine) this.#site.log(line);
    this.#lastLine = line;
  }
}

/** Identifies the decision or approval that the run is waiting for, if any. */
function questionOf(state: RunState | undefined): string | undefined {
  return state?.blocked?.nonce ?? (state?.phase === 'waiting-for-approval' ? state.gate?.id : undefined);
}
