import { parseArgs } from 'node:util';
import { thisMachine, unsupportedHostReason } from '../lab/host/requirements.ts';
import { labDown, labUp, openLab } from '../lab/lab.ts';
import { terminalProgress } from '../lib/progress.ts';
import { parseDuration } from '../worker/config/schema/duration.ts';
import { resolveTemporalBinary } from '../worker/local-server/binary.ts';
import { approvalsTable, measureApprovals } from './bench/approvals.ts';
import { measureArchives } from './bench/archive.ts';
import { backupTable, measureBackups } from './bench/backup.ts';
import { measureChecks } from './bench/checks.ts';
import { measureDiagnosis } from './bench/diagnosis.ts';
import { measureDrill } from './bench/drills.ts';
import { fleetTable, measureFleet } from './bench/fleet.ts';
import { measureOutages, outageTable } from './bench/outage.ts';
import {
  printArchives,
  printChecks,
  printDiagnosis,
  printEtcd,
  printKubelet,
  printQuorum,
  printRepairs,
  printRescue,
  printRunbook,
} from './bench/print.ts';
import { measureReference, measureRepairs } from './bench/repairs.ts';
import { measureRescue } from './bench/rescue.ts';
import { measureEtcd } from './bench/runbooks/etcd.ts';
import { incidents } from './bench/runbooks/incidents.ts';
import { kubeadmIncidents } from './bench/runbooks/kubeadm-incidents.ts';
import { measureKubelet } from './bench/runbooks/kubelet.ts';
import { outages } from './bench/runbooks/outages.ts';
import { measureQuorum } from './bench/runbooks/quorum.ts';
import { measureResume } from './bench/runbooks/resume.ts';
import { measureRunbook } from './bench/runbooks/runbook.ts';
import { measureService } from './bench/service.ts';
import { measureStart, startTable } from './bench/start.ts';
import { abortOnInterrupt } from './interrupt.ts';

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
    age: { type: 'string', default: '10m' },
    every: { type: 'string', default: '5m' },
  },
});
if (values.help) {
  console.log(`Usage: npm run bench [-- service|restart|certificates|space|etcd|quorum|kubeadm-member|kubeadm-certificates|backup|diagnosis|rescue|outage|repairs|reference|replacement|rebuild|start|approvals|checks|fleet|archive] [-- -o json]

service [RUNBOOK...]: On three kubeadm masters and then on one, time each runbook from its approval until clients
are served again, against a script. Reports the medians of three, and logs the time of each activity. A running lab
limits it to the runbooks for its size.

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

rescue: On one broken kubeadm master, time \`cpr diagnose ssh://\` and \`cpr rescue\` up to its approval prompt,
from the archive of cpr.

outage [--age 10m]: On one kubeadm master, make a bad edit, let the certificates expire, and corrupt etcd's database.
When each fault has the given age, time \`cpr rescue\` with an immediate approval until the API accepts a write. Reports
medians of three, which takes ten times the age.

repairs [RUNBOOK...]: On one rebooted kubeadm master, repair a disabled kubelet, an edited manifest and a new
address, with a script and with a runbook. Time each until the API server is ready. Reports medians of three.
Changes the address of a running lab.

reference: Like repairs, for a misspelled flag of etcd on a master without a record. Also logs the time of each
diagnosis.

replacement, rebuild: Reinstall one of three kubeadm masters, or the only one. Bring it back with a script of the
manual steps and with \`cpr rescue\`, and time each until it serves. Reports medians of three.

approvals: Let 20 runs on practice clusters recheck their plans for the equivalent of an hour, and kill their
worker. Time a new worker until they all answer a query, and its verification of each approval. Needs no lab.

checks: Measure health checks per second for one worker, and the same API calls without the worker. Needs no
lab. The worker and its health check, the Temporal dev server, TLS, and one process per node script are real.
The clusters are fake: one process serves all API servers, and a program with a canned response replaces ssh,
so logins and work on the nodes are not measured.

fleet [--clusters 1000] [--every 5m]: Check practice clusters with two workers for three intervals, on a Temporal
dev server with default limits. 10 % are unreachable and 2 % broken. Exits with 1 if a check is missed, a poller
error is logged, or a fault is not reported exactly once. Also times the worker's start, \`cpr status\`, a
recovery and \`cpr doctor\`. Needs no lab, and takes 20 minutes.

archive: Diagnose generated must-gathers of 375, 750 and 1500 MB as tar.gz files, and report the peak memory
and the time per byte relative to the smallest. Needs no lab.

start: Build the archive of cpr and report its size. Time \`cpr --help\` from it, and compare its CPU time with
that of Node alone. Needs no lab.

Without an argument: Break and recover a lab kubelet three times. In the first run, two workers are killed to
measure the time from approval to the next action, and from each kill until another worker continues. Then
the runbook runs uninterrupted, and so does a bare script with the incident's three commands, to measure the
time to diagnosis, to Ready and to the last mirror pod. Uses a running lab, or starts one and stops it
afterward.`);
  process.exit(0);
}
if (positionals[0] === 'start') {
  const costs = await measureStart();
  console.log(values.output === 'json' ? JSON.stringify(costs, null, 2) : startTable(costs));
  process.exit(0);
}
const progress = terminalProgress();
const log = (text: string) => progress.say(text);
const signal = abortOnInterrupt(() => log('Stopping and cleaning up.'));
// After Ctrl-C, a benchmark cleans up and then throws. That needs no stack trace.
process.on('uncaughtExceptionMonitor', () => signal.aborted && process.exit(130));
if (positionals[0] === 'archive') {
  printArchives(values.output, await measureArchives({ say: log, signal }));
  process.exit(0);
}
if (positionals[0] === 'approvals') {
  const times = await measureApprovals(log, signal);
  console.log(values.output === 'json' ? JSON.stringify(times, null, 2) : `\n${approvalsTable(times)}`);
  process.exit(0);
}
if (positionals[0] === 'checks') {
  printChecks(
    values.output,
    await measureChecks(await resolveTemporalBinary({ progress, signal }), { say: log, signal }),
  );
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
const outageAgeMs = parseDuration(values.age);
if (outageAgeMs === undefined) {
  console.error('Expected a duration for --age, such as 10m.');
  process.exit(2);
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
  if (positionals[0] === 'service') await benchService(positionals.slice(1));
  else if (onKubeadm) {
    const lab = await labUp({ progress, signal, platform: 'kubeadm', masters: 3 });
    printRunbook(values.output, await measureRunbook(onKubeadm, lab, log));
  } else if (positionals[0] === 'backup') {
    const rows = await measureBackups(
      await labUp({ progress, signal, platform: 'kubeadm', masters: 1 }),
      log,
    );
    console.log(values.output === 'json' ? JSON.stringify(rows, null, 2) : `\n${backupTable(rows)}`);
  } else if (positionals[0] === 'rescue') {
    const lab = await labUp({ progress, signal, platform: 'kubeadm', masters: 1 });
    printRescue(values.output, await measureRescue(lab, log));
  } else if (positionals[0] === 'outage') {
    const lab = await labUp({ progress, signal, platform: 'kubeadm', masters: 1 });
    const rows = await measureOutages(lab, { ageMs: outageAgeMs, say: log, signal });
    console.log(values.output === 'json' ? JSON.stringify(rows, null, 2) : `\n${outageTable(rows)}`);
  } else if (positionals[0] === 'repairs' || positionals[0] === 'reference') {
    const measure = positionals[0] === 'repairs' ? measureRepairs : measureReference;
    const lab = await labUp({ progress, signal, platform: 'kubeadm', masters: 1 });
    printRepairs(values.output, await measure(lab, log, positionals.slice(1)));
  } else if (positionals[0] === 'replacement' || positionals[0] === 'rebuild') {
    const masters = positionals[0] === 'rebuild' ? 1 : 3;
    printRepairs(
      values.output,
      await measureDrill(await labUp({ progress, signal, platform: 'kubeadm', masters }), log),
    );
  } else if (incident) {
    const lab = await labUp({ progress, signal, worker: true });
    printRunbook(values.output, await measureRunbook(incident, lab, log));
  } else if (positionals[0] === 'etcd')
    printEtcd(values.output, await measureEtcd(await labUp({ progress, signal, platform: 'main' }), log));
  else if (positionals[0] === 'quorum')
    printQuorum(values.output, await measureQuorum(await labUp({ progress, signal, platform: 'main' }), log));
  else if (positionals[0] === 'diagnosis')
    printDiagnosis(values.output, await measureDiagnosis(await labUp({ progress, signal }), log));
  else {
    await labUp({ progress, signal });
    printKubelet(values.output, await measureResume(log), await measureKubelet(log));
  }
} finally {
  if (!ranBefore) await labDown({ progress });
}

async function benchService(names: string[]): Promise<void> {
  const running = await openLab();
  const rows = [];
  for (const masters of [3, 1] as const) {
    const chosen = outages[masters].filter(({ runbook }) => names.length === 0 || names.includes(runbook));
    if (chosen.length === 0 || (running && running.masters.length !== masters)) continue;
    rows.push(
      ...(await measureService(await labUp({ progress, signal, platform: 'kubeadm', masters }), chosen, {
        say: log,
        signal,
      })),
    );
    if (!running) await labDown({ progress });
  }
  if (rows.length === 0)
    throw new Error(`No benchmark of ${names.join(', ') || 'any runbook'} fits this lab.`);
  printRepairs(values.output, rows);
}
