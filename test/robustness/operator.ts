import type { Finding } from '../../domain/diagnosis/finding.ts';
import { sleep } from '../../lib/wait.ts';
import { commandsOf, correctionFor, type ManualStep, stepFor } from './advice.ts';
import { disrupt, type UntilStep } from './disruptions.ts';
import type { Fault } from './faults.ts';
import { Violation } from './invariants/violation.ts';
import type { Observer } from './observer.ts';
import { cutsAccess, type Round } from './schedule.ts';
import type { Session } from './session.ts';

/** A kubelet's back-off reaches 160 s after five restarts. */
const PATIENCE_MS = 180_000;
/** Longer than any step's own timeout on a lab. */
export const RUN_MS = 12 * 60_000;
export const MAX_ACTIONS = 12;
const MAX_RETRIES = 2;

export interface InjectedRound extends Round {
  faults: Fault[];
}

/** A person who approves every plan, and does nothing unless one of cpr's screens says so. */
export abstract class Operator<Own extends Session> {
  /** The outcomes of runs, and the manual steps. */
  readonly actions: string[] = [];
  protected readonly session: Own;
  protected readonly observer: Observer;
  protected readonly round: InjectedRound;
  readonly #remaining: Set<Fault>;
  #lastLine = '';

  constructor(session: Own, observer: Observer, round: InjectedRound) {
    this.session = session;
    this.observer = observer;
    this.round = round;
    this.#remaining = new Set(round.faults);
  }

  /** Asks cpr what is wrong, and takes the first advice that leads anywhere. */
  protected abstract attempt(): Promise<'healthy' | 'progress' | 'nothing'>;

  protected abstract lastScreen(): Promise<string>;

  /** Returns once cpr reports a healthy cluster. */
  async restoreHealth(): Promise<void> {
    const { patienceMs = PATIENCE_MS } = this.round;
    let progressAt = Date.now();
    while (Date.now() - progressAt < patienceMs && !this.#isInVain()) {
      const result = await this.attempt();
      if (result === 'healthy') return;
      if (result === 'progress') progressAt = Date.now();
      else await sleep(3000, this.session.signal);
    }
    throw new Violation('no dead end', await this.lastScreen());
  }

  /** A repair that stops halfway takes minutes, so it is not tried until the limit on actions is reached. */
  #isInVain(): boolean {
    const stopped = this.actions.filter((action) => action.includes(' refused'));
    return this.actions.length >= MAX_ACTIONS || stopped.length > MAX_RETRIES;
  }

  /** The causes that need attention, from the output of `cpr diagnose -o json`. */
  protected causesIn(json: string): Finding[] {
    const findings: Finding[] = JSON.parse(json || '{}').findings ?? [];
    const causes = findings.filter(({ cause, severity }) => !cause && severity !== 'info');
    this.log(`diagnosis: ${causes.map((one) => `${one.code} ${one.node ?? ''}`.trim()).join(', ')}`);
    // A round that passes keeps no other evidence of a wrong guess.
    for (const { differences, sentence } of causes) if (differences?.isCertain === false) this.log(sentence);
    return causes;
  }

  /** Approves with `send`. The first run that reaches the chosen step is disrupted there. */
  protected async approve(screen: string, send: () => unknown, untilStep: UntilStep): Promise<void> {
    await this.observer.approving(screen);
    const { disruption } = this.round;
    const down = [...this.#remaining].filter(cutsAccess).map(({ node }) => node);
    const reachable = this.session.lab.masters.filter((node) => !down.includes(node));
    const [disrupted] = await Promise.all([
      this.observer.disrupted ?? (disruption && disrupt(this.session, disruption, reachable, untilStep)),
      send(),
    ]);
    this.observer.disrupted = disrupted;
  }

  /** Follows the advice about a failed step, and returns what to choose. `failures` includes this one. */
  protected async decideOnStep(screen: string, choices: string[], failures: number): Promise<string> {
    const action = failures > MAX_RETRIES ? 'abort' : 'retry';
    if (!choices.includes(action) || failures > 2 * MAX_RETRIES) throw new Violation('no dead end', screen);
    // A master that was just disrupted needs time to return.
    if (!(await this.follow(screen))) await sleep((failures - 1) * 20_000, this.session.signal);
    return action;
  }

  /** Follows the advice about a cause that no runbook repairs. */
  protected async followFinding(cause: Finding): Promise<boolean> {
    const { node, sentence, fix } = cause;
    return (
      (await this.followRefusal(`${node} ${sentence} ${fix}`)) ||
      (await this.do(commandsOf(cause, this.session.lab)))
    );
  }

  /** If cpr does not repair a file that it names, the operator also corrects that file. */
  protected async followRefusal(text: string): Promise<boolean> {
    return (
      (await this.follow(text)) || (await this.do(correctionFor(text, this.session.lab, this.#remaining)))
    );
  }

  protected follow(text: string): Promise<boolean> {
    return this.do(stepFor(text, this.session.lab, this.#remaining));
  }

  /** Advice that has not helped is not followed twice. */
  protected async do(step: ManualStep | undefined): Promise<boolean> {
    const line = `manually: ${step?.what}`;
    if (!step || this.actions.includes(line)) return false;
    this.actions.push(line);
    this.log(line);
    await this.observer.manually(() => step.run());
    return true;
  }

  protected log(line: string): void {
    if (line !== this.#lastLine) this.session.log(line);
    this.#lastLine = line;
  }
}
