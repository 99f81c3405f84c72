import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type PracticeFault,
  type PracticeFaultName,
  practiceFaults,
} from '../../../activities/simulator/faults.ts';
import { approvalLink } from '../../../domain/pages/run-link.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { messageOf } from '../../../domain/text.ts';
import type { Lab } from '../../../lab/lab.ts';
import { cacheDirectory } from '../../../lib/files.ts';
import { sleepUnlessAborted } from '../../../lib/wait.ts';
import { root } from '../../../worker/version.ts';
import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { CommandFailure, failure } from '../../failure.ts';
import type { Gateway, RunRef } from '../../gateway.ts';
import { wrap } from '../../render/text.ts';
import { SHORT_DIGEST } from '../../render/view.ts';
import { outcomeExitCode } from '../../runs/run-outcome.ts';
import { runPage } from '../../runs/run-view.ts';
import { watchRun } from '../../runs/watch-run.ts';
import { openGateway } from '../../temporal/gateway.ts';
import { cancelled } from '../../terminal/interruptible.ts';
import { isText, printResult } from '../../terminal/output.ts';
import { progressOf } from '../../terminal/show-progress.ts';
import { chooseSource, type SourceOptions } from '../lab/kubernetes-source.ts';
import { loadLab, requireLabSupport } from '../lab/lab-work.ts';
import { type DemoEnvironment, withLabEnvironment, withSimulatedEnvironment } from './environment.ts';
import { createNarrator, type Narrator, textsOf } from './narrator.ts';
import { demoContext, runDemoCommand, waitForDecision } from './run-command.ts';
import { chooseScenario, type Scenario, type ScenarioOptions } from './scenario.ts';

export interface DemoOptions extends SourceOptions, ScenarioOptions {
  yes?: boolean;
  keep?: boolean;
}

/** A kubectl command that shows a fault's effect on the lab, before and after the recovery. */
const evidence: Partial<Record<PracticeFaultName, (node: string) => string>> = {
  'kubelet-anonymous': (node) => `get pods -A --field-selector spec.nodeName=${node}`,
  'certificates-expired': () => 'get nodes',
};

/** Runs a complete recovery on this machine, from the incident to the report. */
export async function demo(context: Context, options: DemoOptions): Promise<ExitCode> {
  const { io } = context;
  const { signal } = io;
  const narrator = createNarrator(context);
  const whyNoLab = options.simulated ? undefined : await findWhyNoLab(options);
  const simulated = options.simulated || whyNoLab !== undefined;
  const withEnvironment = simulated ? withSimulatedEnvironment : withLabEnvironment;
  const scenario = await chooseScenario({ ...options, simulated });
  const texts = textsOf(scenario);
  if (whyNoLab) narrator.show(wrap(`${whyNoLab} This demo is simulated.`));
  narrator.show(`${texts.title}\n`);
  for (const sentence of texts.introduction) narrator.say(sentence);
  const progress = progressOf(context);
  signal.addEventListener('abort', () =>
    // Print through `progress`, whose live lines would otherwise overwrite this.
    progress.say('\nShutting down. Press Ctrl-C again to exit immediately.'),
  );
  narrator.chapter(texts.opening);
  const source = chooseSource(io, options);
  try {
    return await withEnvironment(
      { progress, signal, chooseSource: source, scenario },
      async (environment) => {
        const code = await runScenario(context, options, narrator, environment, scenario);
        if (options.keep) await keepRunning(context, narrator, environment, scenario);
        narrator.chapter('Shutting down');
        narrator.say(
          environment.labWasRunning
            ? 'Stopping Temporal and the worker. The lab was already running and stays up.'
            : texts.ending,
        );
        return code;
      },
    );
  } catch (error) {
    if (signal.aborted) throw cancelled('Stopped. Everything that the demo started has been removed.');
    if (error instanceof CommandFailure) throw error;
    throw failure('DemoFailed', {
      what: messageOf(error),
      next: 'Everything that the demo started has been removed. Run the same command to try again.',
      cause: error,
    });
  }
}

async function findWhyNoLab({ platform }: DemoOptions): Promise<string | undefined> {
  // Fail instead of falling back to the simulation, which cannot install a cluster with kubeadm.
  if (platform) await requireLabSupport('DemoFailed');
  const { hostProblem, thisMachine } = await loadLab();
  return hostProblem(thisMachine())?.what;
}

/** The running demo and its own Temporal connection. */
interface DemoSession {
  /** Context for the commands that the demo runs. */
  inner: Context;
  narrator: Narrator;
  gateway: Gateway;
  approvalPage: string;
  cluster: string;
  scenario: Scenario;
}

async function runScenario(
  context: Context,
  options: DemoOptions,
  narrator: Narrator,
  environment: DemoEnvironment,
  scenario: Scenario,
): Promise<ExitCode> {
  const { cluster, temporal, approvalPage } = environment;
  const inner = demoContext(context, environment);
  const gateway = await openGateway({ address: temporal.address, env: inner.io.env });
  const session: DemoSession = { inner, narrator, gateway, approvalPage, cluster, scenario };
  try {
    await injectFault(context, narrator, environment, scenario);
    if (environment.labWasRunning)
      narrator.say(
        `The lab was already running and stays up. If the demo exits early, repair the lab with \`cpr lab heal ${scenario.fault} ${scenario.node}\`.`,
      );
    narrator.chapter('Diagnosis: cpr inspects the cluster without changing it');
    await runExpecting(session, `diagnose ${cluster}`, exitCodes.findings);
    narrator.chapter('Planning: the recovery makes a plan and waits for approval');
    await runExpecting(session, `recover ${cluster}`, exitCodes.waiting);
    const run = await gateway.newestRun(cluster);
    if (!run) throw failure('DemoFailed', { what: 'Cannot find the recovery that was just started.' });
    const planned = await gateway.state(run);
    await obtainApproval(session, options, run, planned);
    const last = await followRecovery(session, run, planned);
    return await showOutcome(context, session, environment, run, last);
  } finally {
    await gateway.close();
  }
}

async function runExpecting(
  { inner, narrator }: DemoSession,
  line: string,
  expected: ExitCode,
): Promise<void> {
  const code = await runDemoCommand(inner, narrator, line);
  if (code !== expected)
    throw failure('DemoFailed', { what: `cpr ${line} exited with code ${code} instead of ${expected}.` });
}

async function obtainApproval(
  session: DemoSession,
  { yes }: DemoOptions,
  run: RunRef,
  state: RunState,
): Promise<void> {
  const { inner, narrator, gateway, cluster, approvalPage } = session;
  const page = `   ${approvalLink(approvalPage, run)}\nOr in the Temporal Web UI:\n   ${runPage(gateway.place, run) ?? ''}`;
  narrator.chapter('Approval');
  await approveAsColleague(session, state);
  if (yes) {
    narrator.say('With --yes, the demo approves the plan automatically. Normally a person reviews it first.');
  } else if (inner.io.interactive) {
    narrator.say(
      'Nothing has been repaired yet. Press a to approve the plan or q to quit, or review the details and respond in the browser:',
    );
    narrator.show(page);
    if ((await waitForDecision(inner, gateway, run)) === 'elsewhere') return;
  } else {
    narrator.say(
      'Without a terminal, the demo approves the plan automatically. Normally a person reviews it first, here or in the browser:',
    );
    narrator.show(page);
  }
  await runExpecting(session, approveCommand(cluster, state), exitCodes.done);
}

/** If the plan needs two approvals, the demo gives the first one, because only one person is running it. */
async function approveAsColleague(session: DemoSession, state: RunState): Promise<void> {
  if ((state.gate?.votesNeeded ?? 1) < 2) return;
  session.narrator.say('This plan needs the approval of two people. The demo acts as the first one.');
  await runExpecting(
    session,
    `${approveCommand(session.cluster, state)} --by demo-colleague`,
    exitCodes.done,
  );
}

function approveCommand(cluster: string, { digest = '' }: RunState): string {
  return `approve ${cluster} --digest ${digest.slice(0, SHORT_DIGEST)}`;
}

async function followRecovery(
  { inner, narrator, gateway }: DemoSession,
  run: RunRef,
  from: RunState,
): Promise<RunState> {
  narrator.chapter('Recovery: each step is verified before the next starts');
  narrator.showCommand(`cpr watch ${run.cluster}`);
  const last = await watchRun(inner, gateway, run, { from, until: ({ phase }) => phase === 'blocked' });
  if (last.outcome) return last;
  const { stepId = '', error = '', errorType } = last.blocked ?? {};
  throw failure('DemoFailed', { what: `Step ${stepId} failed: ${error}`, reason: errorType });
}

async function showOutcome(
  context: Context,
  { inner, narrator, gateway, cluster, scenario }: DemoSession,
  { lab, workerLog }: DemoEnvironment,
  run: RunRef,
  { outcome }: RunState,
): Promise<ExitCode> {
  if (!outcome) throw failure('DemoFailed', { what: 'The recovery has no outcome.', where: workerLog });
  narrator.chapter(outcome.status === 'healed' ? 'Recovered' : `Recovery finished: ${outcome.status}`);
  narrator.say(outcome.sentence);
  if (!lab || !(await showEvidence(narrator, lab, scenario)))
    await runDemoCommand(inner, narrator, `diagnose ${cluster}`);
  narrator.chapter('Incident report');
  const { report } = await gateway.result(run);
  const path = await saveReport(report, new Date(context.io.now()));
  // Show only the summary: the tables would fill three screens. A terminal needs no Markdown escapes.
  const [summary = ''] = report.split('\n## ');
  narrator.show(summary.replaceAll(/\\(\p{P}|\p{S})/gu, '$1'));
  narrator.say(`Full report with plan, approvals and timeline: ${path}`);
  if (!isText(context)) await printResult(context, { data: { outcome, report: path }, text: () => '' });
  return outcomeExitCode(outcome);
}

async function injectFault(
  context: Context,
  narrator: Narrator,
  { lab }: DemoEnvironment,
  scenario: Scenario,
): Promise<void> {
  const { fault, node } = scenario;
  const { sentence, onAllMasters }: PracticeFault = practiceFaults[fault];
  const where = onAllMasters ? '' : ` on ${node}`;
  narrator.chapter(`The incident: ${fault}${where}`);
  narrator.say(`${sentence} cpr has to diagnose this on its own.`);
  // A simulated control plane has its fault from the start.
  if (!lab) return;
  const { faultNamed } = await loadLab();
  await faultNamed(fault).break(lab, node, { progress: progressOf(context), signal: context.io.signal });
  await showEvidence(narrator, lab, scenario);
}

/** Returns false if only a diagnosis shows this fault. */
async function showEvidence(narrator: Narrator, lab: Lab, { fault, node }: Scenario): Promise<boolean> {
  const command = evidence[fault]?.(node);
  if (command === undefined) return false;
  narrator.showCommand(`kubectl ${command}`);
  const output = await lab
    .kubectl(command.split(' '), { timeoutMs: 30_000 })
    .catch((error: unknown) => messageOf(error).split('\n').at(-1) ?? '');
  narrator.show((output.trim() || 'No resources found').replaceAll(/^/gm, '     '));
  return true;
}

async function keepRunning(
  context: Context,
  narrator: Narrator,
  stage: DemoEnvironment,
  { fault }: Scenario,
): Promise<void> {
  const { cluster, inventory, temporal, approvalPage, lab } = stage;
  narrator.chapter('Running until you press Ctrl-C');
  narrator.say('To continue in another terminal:');
  const breakAgain = lab ? `cpr lab break ${fault}` : `cpr practice break ${cluster} ${fault}`;
  narrator.show(
    [
      `   export PATH=${join(root, 'bin')}:$PATH`,
      `   export TEMPORAL_ADDRESS=${temporal.address} CPR_WEB_UI=${temporal.uiUrl} CPR_CONFIG=${inventory}`,
      `   ${breakAgain}`,
      `   cpr diagnose ${cluster}`,
      '',
      `   Approval page    ${approvalPage}`,
      `   Temporal Web UI  ${temporal.uiUrl}`,
      ...(lab ? ['   If this process is killed, run `cpr lab down` to remove the lab.'] : []),
    ].join('\n'),
  );
  while (!context.io.signal.aborted) await sleepUnlessAborted(3_600_000, context.io.signal);
}

export async function saveReport(report: string, at: Date): Promise<string> {
  const directory = join(cacheDirectory(), 'demo');
  const path = join(directory, `incident-${at.toISOString().slice(0, 19).replaceAll(':', '')}Z.md`);
  await mkdir(directory, { recursive: true });
  await writeFile(path, report);
  return path;
}
