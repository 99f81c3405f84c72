import type { ArchiveCost } from './archive.ts';
import type { CheckRates } from './checks.ts';
import type { DiagnosisCost } from './diagnosis.ts';
import { type RepairTimes, targetMs } from './repair-times.ts';
import type { RescueTimes } from './rescue.ts';
import type { Share } from './runbooks/etcd-shares.ts';
import type { EtcdTimes } from './runbooks/etcd.ts';
import type { KubeletTimes } from './runbooks/kubelet.ts';
import type { QuorumTimes } from './runbooks/quorum.ts';
import type { ResumeTimes } from './runbooks/resume.ts';

/** The value of `-o`. Anything but `json` prints a table. */
type Format = string | undefined;

export function printKubelet(format: Format, { look, ...times }: ResumeTimes, kubelet: KubeletTimes): void {
  const rows = [
    ['one observation of three masters', look],
    ['approval to next action (incl. one observation)', times.voteToAct],
    ['kill -9 to the next attempt, same host', times.sameHost],
    ['kill -9 to the next attempt, another host', times.anotherHost],
    ['diagnosis, from command to output', kubelet.diagnosis],
    ['three commands in a script: to Ready', kubelet.bareReady],
    ['three commands in a script: to the last pod', kubelet.bareLastPod],
    ['approval to Ready', kubelet.ready],
    ['approval to the last mirror pod', kubelet.lastPod],
    ['approval to recovered, finalized and verified', kubelet.healed],
    ...kubelet.steps.map(([id, ms]) => [`  of which ${id}`, ms] as const),
  ] as const;
  if (format === 'json') {
    const { steps, ...phases } = kubelet;
    const milliseconds = { look, ...times, ...phases, steps: Object.fromEntries(steps) };
    console.log(JSON.stringify({ milliseconds }, null, 2));
    return;
  }
  console.log(`\n${'phase'.padEnd(48)}${'seconds'.padStart(8)}${'observations'.padStart(14)}`);
  for (const [what, ms] of rows) {
    const ratio = Number.isNaN(ms) ? '-' : (ms / look).toFixed(2);
    console.log(`${what.padEnd(48)}${secondsOf(ms)}${ratio.padStart(14)}`);
  }
}

export function printRunbook(format: Format, shares: readonly Share[]): void {
  // Excludes the soak time, which is idle.
  const { others, own, bare = 0 } = total(shares);
  const ratio = (others + own) / bare;
  if (format === 'json') {
    console.log(JSON.stringify({ milliseconds: { phases: shares }, ratio }, null, 2));
    return;
  }
  printShares(shares);
  console.log(`The run took ${ratio.toFixed(1)} times as long as the script.`);
}

export function printEtcd(format: Format, { shares, look, lookAtDead }: EtcdTimes): void {
  if (format === 'json') {
    console.log(JSON.stringify({ milliseconds: { look, lookAtDead, phases: shares } }, null, 2));
    return;
  }
  printShares(shares);
  console.log(`${'one observation, all healthy'.padEnd(32)}${secondsOf(look)}`);
  console.log(`${'slowest, one member down'.padEnd(32)}${secondsOf(lookAtDead)}`);
}

export function printQuorum(format: Format, steps: QuorumTimes): void {
  const toApi = steps.slice(0, steps.findIndex(({ step }) => step === 'api') + 1);
  const sum = (of: 'run' | 'bare') => toApi.reduce((all, step) => all + (step[of] ?? 0), 0);
  const ratio = sum('run') / sum('bare');
  if (format === 'json') {
    console.log(JSON.stringify({ milliseconds: { steps }, ratio }, null, 2));
    return;
  }
  row('seconds', 'run', 'bare');
  for (const { step, run, bare } of steps) row(step, secondsOf(run), secondsOf(bare));
  row('from the snapshot to the API', secondsOf(sum('run')), secondsOf(sum('bare')));
  console.log(`Up to that point, the run took ${ratio.toFixed(1)} times as long as the script.`);
}

function printShares(shares: readonly Share[]): void {
  console.log(
    `\n${'seconds'.padEnd(32)}${['run', 'others', 'own', 'bare'].map((head) => head.padStart(8)).join('')}`,
  );
  for (const share of [...shares, total(shares)]) {
    const { phase, run, others, own, bare } = share;
    console.log(`${phase.padEnd(32)}${[run, others, own, bare].map(secondsOf).join('')}`);
  }
}

export function printChecks(
  format: Format,
  { looks, bare, apiCalls, bytes, historyBytes, findings }: CheckRates,
): void {
  if (format === 'json') {
    console.log(JSON.stringify({ looks, bare, apiCalls, bytes, findings }, null, 2));
    return;
  }
  console.log('');
  row('', 'per second', 'CPU time, ms');
  row('health check by one worker', looks.perSecond.toFixed(1), looks.processorMs.toFixed(0));
  row('  of which the fake ssh processes', '', looks.childrenMs.toFixed(0));
  row(`its ${apiCalls} API calls without the worker`, bare.perSecond.toFixed(1), bare.processorMs.toFixed(0));
  const ratios = [bare.perSecond / looks.perSecond, looks.processorMs / bare.processorMs];
  row('ratio', ...(ratios.map((ratio) => ratio.toFixed(1)) as [string, string]));
  row(
    '  without the fake ssh processes',
    '',
    ((looks.processorMs - looks.childrenMs) / bare.processorMs).toFixed(1),
  );
  console.log(`
A check reads ${(bytes / 1000).toFixed(0)} kB, and writes ${(historyBytes / 1000).toFixed(1)} kB of history.${findings.length === 0 ? '' : ` Excludes checks that found ${findings.join(', ')}.`}
Real: the worker and its activities, the Temporal dev server, TLS, one process per node script. All share this machine.
Fake: the clusters. One process serves all API servers, and a canned response replaces ssh and the nodes.`);
}

export function printDiagnosis(format: Format, costs: DiagnosisCost[]): void {
  if (format === 'json') {
    console.log(JSON.stringify({ diagnoses: costs }, null, 2));
    return;
  }
  const rows = costs.map(({ state, commandMs, observationMs, apiCalls, load }) => [
    state,
    secondsOf(commandMs),
    secondsOf(observationMs),
    (commandMs / costs[0]!.commandMs).toFixed(1),
    String(apiCalls),
    load.toFixed(0),
  ]);
  for (const [state = '', ...cells] of [
    ['', 'command, s', 'observing, s', 'ratio', 'API calls', 'load'],
    ...rows,
  ])
    console.log(state.padEnd(18) + cells.map((cell) => cell.padStart(13)).join(''));
}

export function printRescue(format: Format, times: RescueTimes[]): void {
  if (format === 'json') {
    console.log(JSON.stringify({ rescues: times }, null, 2));
    return;
  }
  for (const { fault, loginMs, diagnosisMs, planMs, load } of times) {
    row(`${fault}, load ${load.toFixed(1)}`, 'seconds', 'SSH logins');
    for (const [what, ms] of Object.entries({ 'SSH login': loginMs, diagnosis: diagnosisMs, plan: planMs }))
      row(`  ${what}`, secondsOf(ms), (ms / loginMs).toFixed(0));
  }
}

export function printRepairs(format: Format, times: RepairTimes[]): void {
  if (format === 'json') {
    console.log(JSON.stringify({ repairs: times }, null, 2));
    return;
  }
  for (const { fault, scriptMs, runbookMs, load } of times) {
    row(`${fault}, load ${load.toFixed(1)}`, 'seconds', 'scripts');
    for (const [what, ms] of Object.entries({
      script: scriptMs,
      runbook: runbookMs,
      target: targetMs(scriptMs),
    }))
      row(`  ${what}`, secondsOf(ms), (ms / scriptMs).toFixed(1));
  }
}

export function printArchives(format: Format, costs: ArchiveCost[]): void {
  if (format === 'json') {
    console.log(JSON.stringify({ archives: costs }, null, 2));
    return;
  }
  const rows = costs.map(({ megabytes, peakMegabytes, milliseconds, processorMs, ratio }) => [
    megabytes.toFixed(0),
    peakMegabytes.toFixed(0),
    secondsOf(milliseconds),
    secondsOf(processorMs),
    ratio.toFixed(2),
  ]);
  for (const cells of [['size, MB', 'peak RSS, MB', 'seconds', 'CPU seconds', 'CPU per byte'], ...rows])
    console.log(cells.map((cell) => cell.padStart(14)).join(''));
}

function row(what: string, one: string, other: string): void {
  console.log(`${what.padEnd(48)}${one.padStart(10)}${other.padStart(16)}`);
}

function total(shares: readonly Share[]): Share {
  const sum = (of: 'run' | 'others' | 'own' | 'bare') =>
    shares.reduce((all, share) => all + (share[of] ?? 0), 0);
  return { phase: 'total', run: sum('run'), others: sum('others'), own: sum('own'), bare: sum('bare') };
}

function secondsOf(ms: number | undefined): string {
  if (ms === undefined) return ''.padStart(8);
  return (Number.isNaN(ms) ? '-' : (ms / 1000).toFixed(2)).padStart(8);
}
