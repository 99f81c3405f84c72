import { parseArgs } from 'node:util';
import { abortOnInterrupt } from '../lab/host/interrupt.ts';
import { terminalProgress } from '../lab/host/progress.ts';
import { thisMachine, unsupportedHostReason } from '../lab/host/requirements.ts';
import { labDown, labUp, openLab } from '../lab/lab.ts';
import { resolveTemporalBinary } from '../lab/temporal/binary.ts';
import { parseDuration } from '../worker/config/duration.ts';
import { type ArchiveCost, measureArchives } from './bench/archive.ts';
import { backupTable, measureBackups } from './bench/backup.ts';
import { type CheckRates, measureChecks } from './bench/checks.ts';
import { type DiagnosisCost, measureDiagnosis } from './bench/diagnosis.ts';
import type { Share } from './bench/etcd-shares.ts';
import { type EtcdTimes, measureEtcd } from './bench/etcd.ts';
import { fleetTable, measureFleet } from './bench/fleet.ts';
import { incidents } from './bench/incidents.ts';
import { kubeadmIncidents } from './bench/kubeadm-incidents.ts';
import { type KubeletTimes, measureKubelet } from './bench/kubelet.ts';
import { measureQuorum, type QuorumTimes } from './bench/quorum.ts';
import { measureResume, type ResumeTimes } from './bench/resume.ts';
import { measureRunbook } from './bench/runbook.ts';
import { measureStart } from './bench/start.ts';

/**
 * Benchmarks in the lab: `npm run bench`. Times depend on the machine and its load, so each is also reported as a
 * multiple of one control plane observation from the same run.
 */
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    help: { type: 'boolean', short: 'h' },
    output: { type: 'string', short: 'o' },
    clusters: { type: 'string', default: '1000' },
    every: { type: 'string', default: '5m' },
  },
});
if (values.help) {
  console.log(`Usage: npm run bench [-- restart|certificates|space|etcd|quorum|kubeadm-member|kubeadm-certificates|backup|diagnosis|start|checks|fleet|archive] [-- -o json]

restart, certificates, space: Inject a hung kubelet, a cluster that was off for weeks, or a full etcd. Recover
once with a bare script that checks nothing and once with the runbook, and compare each phase from approval
to completion.

etcd: Replace a member that lost its data, once with a bare script and once with the runbook, and compare
each phase from approval to completion. An independent watcher and the script's times separate the run's own
overhead from the time that etcd, the operator and the kubelet need. Uses a running lab with platform main,
or starts one and stops it afterward.

quorum: Restore lost quorum from the surviving member, once with a bare script and once with the runbook, and
compare the steps. Uses the same lab as etcd.

kubeadm-member, kubeadm-certificates: On three kubeadm masters, replace a member that lost its data, or renew
certificates that expire soon, one master at a time. Recover once with a bare script that waits for the same
end state and once with the runbook. Uses a running kubeadm lab, or starts one and stops it afterward.

backup: On one kubeadm master with 200 MB and then 2 GB in etcd, compare EtcdBackup with \`etcdctl snapshot save\`
and \`ssh cat | age\`. Also reports the worker's memory and a client's write latency. Needs 15 GB of disk.

diagnosis: Time \`cpr diagnose\` on the healthy lab and with three faults, five times each.

checks: Measure health checks per second for one worker, and the same API calls without the worker. Needs no
lab. The worker and its health check, the Temporal dev server, TLS, and one process per node script are real.
The clusters are fake: one process serves all API servers, and a program with a canned response replaces ssh,
so logins and work on the nodes are not measured.

fleet [--clusters 1000] [--every 5m]: Check practice clusters with two workers for three intervals, on a Temporal
dev server with default limits. 10 % are unreachable and 2 % broken. Exits with 1 if a check is missed, a poller
error is logged, or a fault is not reported exactly once. Also times the worker's start, \`cpr status\` and a
recovery. Needs no lab, and takes 18 minutes.

archive: Diagnose generated must-gathers of 375, 750 and 1500 MB as tar.gz files, and report the peak memory
and the time per byte relative to the smallest. Needs no lab.

start: Compare the CPU time of \`cpr --help\` from an installed package with that of Node alone. Needs no lab.

Without an argument: Break and recover a lab kubelet three times. In the first run, two workers are killed to
measure the time from approval to the next action, and from each kill until another worker continues. Then
the runbook runs uninterrupted, and so does a bare script with the incident's three commands, to measure the
time to diagnosis, to Ready and to the last mirror pod. Uses a running lab, or starts one and stops it
afterward.`);
  process.exit(0);
}
if (positionals[0] === 'start') {
  const { help, bareNode } = await measureStart();
  if (values.output === 'json') console.log(JSON.stringify({ milliseconds: { help, bareNode } }, null, 2));
  else
    console.log(
      `cpr --help ${help.toFixed(0)} ms, bare node ${bareNode.toFixed(0)} ms: ${(help / bareNode).toFixed(1)} x`,
    );
  process.exit(0);
}
const progress = terminalProgress();
const log = (text: string) => progress.say(text);
const signal = abortOnInterrupt(() => log('Stopping and cleaning up.'));
if (positionals[0] === 'archive') {
  printArchives(await measureArchives({ say: log, signal }));
  process.exit(0);
}
if (positionals[0] === 'checks') {
  printChecks(await measureChecks(await resolveTemporalBinary({ progress, signal }), { say: log, signal }));
  process.exit(0);
}
if (positionals[0] === 'fleet') {
  const [clusters, everyMs = 0] = [Number(values.clusters), parseDuration(values.every)];
  if (!Number.isInteger(clusters) || clusters < 1 || everyMs < 20_000) {
    console.error('Expected a number for --clusters, and at least 20s for --every.');
    process.exit(2);
  }
  const binary = await resolveTemporalBinary({ progress, signal });
  const result = await measureFleet(binary, { clusters, everyMs, say: log, signal });
  console.log(values.output === 'json' ? JSON.stringify(result, null, 2) : `\n${fleetTable(result)}`);
  process.exit(result.problems.length === 0 ? 0 : 1);
}
const reason = unsupportedHostReason(thisMachine());
if (reason) {
  console.error(reason);
  process.exit(1);
}

const ranBefore = (await openLab()) !== undefined;
try {
  process.env['TEMPORAL_CLI_PATH'] = await resolveTemporalBinary({ progress, signal });
  const incident = incidents[positionals[0] ?? ''];
  const onKubeadm = kubeadmIncidents[positionals[0] ?? ''];
  if (onKubeadm) {
    const lab = await labUp({ progress, signal, platform: 'kubeadm', masters: 3 });
    printRunbook(await measureRunbook(onKubeadm, lab, log));
  } else if (positionals[0] === 'backup') {
    const rows = await measureBackups(
      await labUp({ progress, signal, platform: 'kubeadm', masters: 1 }),
      log,
    );
    console.log(values.output === 'json' ? JSON.stringify(rows, null, 2) : `\n${backupTable(rows)}`);
  } else if (incident) {
    const lab = await labUp({ progress, signal, worker: true });
    printRunbook(await measureRunbook(incident, lab, log));
  } else if (positionals[0] === 'etcd')
    printEtcd(await measureEtcd(await labUp({ progress, signal, platform: 'main' }), log));
  else if (positionals[0] === 'quorum')
    printQuorum(await measureQuorum(await labUp({ progress, signal, platform: 'main' }), log));
  else if (positionals[0] === 'diagnosis')
    printDiagnosis(await measureDiagnosis(await labUp({ progress, signal }), log));
  else {
    await labUp({ progress, signal });
    print(await measureResume(log), await measureKubelet(log));
  }
} finally {
  if (!ranBefore) await labDown({ progress });
}

function print({ look, ...times }: ResumeTimes, kubelet: KubeletTimes): void {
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
  if (values.output === 'json') {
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

function printRunbook(shares: readonly Share[]): void {
  // Excludes the soak time, which is idle.
  const { others, own, bare = 0 } = total(shares);
  const ratio = (others + own) / bare;
  if (values.output === 'json') {
    console.log(JSON.stringify({ milliseconds: { phases: shares }, ratio }, null, 2));
    return;
  }
  printShares(shares);
  console.log(`The run took ${ratio.toFixed(1)} times as long as the script.`);
}

function printEtcd({ shares, look, lookAtDead }: EtcdTimes): void {
  if (values.output === 'json') {
    console.log(JSON.stringify({ milliseconds: { look, lookAtDead, phases: shares } }, null, 2));
    return;
  }
  printShares(shares);
  console.log(`${'one observation, all healthy'.padEnd(32)}${secondsOf(look)}`);
  console.log(`${'slowest, one member down'.padEnd(32)}${secondsOf(lookAtDead)}`);
}

function printQuorum(steps: QuorumTimes): void {
  const toApi = steps.slice(0, steps.findIndex(({ step }) => step === 'api') + 1);
  const sum = (of: 'run' | 'bare') => toApi.reduce((all, step) => all + (step[of] ?? 0), 0);
  const ratio = sum('run') / sum('bare');
  if (values.output === 'json') {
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

function printChecks({ looks, bare, apiCalls, bytes, findings }: CheckRates): void {
  if (values.output === 'json') {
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
  console.log(`
${(bytes / 1000).toFixed(0)} kB per check.${findings.length === 0 ? '' : ` Excludes checks that found ${findings.join(', ')}.`}
Real: the worker and its activities, the Temporal dev server, TLS, one process per node script. All share this machine.
Fake: the clusters. One process serves all API servers, and a canned response replaces ssh and the nodes.`);
}

function printDiagnosis(costs: DiagnosisCost[]): void {
  if (values.output === 'json') {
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

function printArchives(costs: ArchiveCost[]): void {
  if (values.output === 'json') {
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
