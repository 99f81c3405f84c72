import {
  inOneProcess,
  inParallel,
  inVirtualMachine,
  onLab,
  onProductionTemporal,
  onTemporal,
  runChecks,
  type Runner,
} from './runners.ts';
import { apart, inShard, type Shard, suite, type Suite } from './suite.ts';

export interface Tier {
  name: string;
  description: string;
  /** Not part of `npm test`: runs only when it is named. */
  onRequest?: true;
  suites: readonly Suite[];
  run: Runner;
}

/** The main test file of each runbook, which `npm test` runs. The tier `runbooks` has the others. */
const OUTCOMES = 'outcomes|renewal|etcd-space|kubelet-restart';

const EXAMPLE = 'rotate-encryption-key*';

/** In the order in which they run. A test checks that every test file is in one of them. */
export const TIERS: readonly Tier[] = [
  {
    name: 'check',
    description: 'format, lint, ShellCheck, shfmt, types and unused code',
    suites: [],
    run: runChecks,
  },
  {
    name: 'fast',
    description: 'decisions, text, the command line and replay',
    suites: [
      suite('workflows/**/*'),
      suite('domain/**/*', 'client/*', 'client/!(must-gather|rescue|setup)/**/*'),
      suite(
        '*',
        '{deploy,lab-code,lib,robustness,scripts,worker}/**/*',
        'client/{must-gather,setup}/**/*',
        'activities/simulator/*',
      ),
    ],
    run: inParallel,
  },
  {
    name: 'temporal',
    description: 'the engine and the runbooks on a Temporal server',
    suites: [suite('temporal/engine/**/*', `temporal/runbooks/*/@(${OUTCOMES})`)],
    run: onTemporal,
  },
  {
    name: 'smoke',
    description: 'a real recovery and backups on a single kubeadm master',
    suites: [suite('smoke/*')],
    run: onLab,
  },
  {
    name: 'activities',
    description: 'activities on fake APIs and fake nodes, and fuzzed parsers',
    onRequest: true,
    suites: [
      suite('activities/{cluster/etcd,etcd-quorum-restore,etcd-recovery}/**/*', 'client/rescue/*'),
      suite(
        'activities/*',
        'activities/cluster/!(etcd|kubelet)/**/*',
        'activities/!(access|cluster|shell|simulator|etcd-*|kubelet-*)/**/*',
      ),
      suite('fuzz/*'),
    ],
    run: inParallel,
  },
  {
    name: 'installed',
    description: 'the archive and the npm package, outside the checkout',
    onRequest: true,
    suites: [suite('installed/**/*')],
    run: inOneProcess,
  },
  {
    name: 'tutorial',
    description: 'the example runbook from the package, on a kubeadm master',
    onRequest: true,
    suites: [suite('tutorial/*')],
    run: onLab,
  },
  {
    name: 'node-scripts',
    description: 'node scripts and the slower activities on fake nodes',
    onRequest: true,
    suites: [
      suite('activities/{etcd-space,shell}/**/*'),
      suite('activities/{access,cluster/kubelet,kubelet-*}/**/*'),
    ],
    run: inParallel,
  },
  {
    name: 'runbooks',
    description: 'approvals, refusals and aborts on a Temporal server',
    onRequest: true,
    suites: [suite('temporal/approvals/**/*', `temporal/runbooks/*/!(${OUTCOMES}|${EXAMPLE})`)],
    run: onTemporal,
  },
  {
    name: 'crashes',
    description: 'killed activities, node scripts, workers and servers',
    onRequest: true,
    suites: [suite('crashes/*')],
    run: onTemporal,
  },
  {
    name: 'worker',
    description: 'the CLI, the worker and upgrades on a Temporal server',
    onRequest: true,
    suites: [suite('temporal/{client,health-check,overrides,worker}/**/!(practice*)')],
    run: onTemporal,
  },
  {
    name: 'e2e-openshift',
    description: 'two recoveries and a backup on the OpenShift-like lab',
    onRequest: true,
    suites: [suite('e2e/recoveries', 'e2e/crictl-contract')],
    run: onLab,
  },
  {
    name: 'e2e-restore',
    description: 'a quorum restore on the OpenShift-like lab',
    onRequest: true,
    suites: [suite('e2e/quorum-restore')],
    run: onLab,
  },
  {
    name: 'integrations',
    description: 'the page, triggers, alerts, backups, practice and the example',
    onRequest: true,
    suites: [
      suite(
        'temporal/{backups,lab,notification,page,reports,triggers}/**/*',
        'temporal/{client,worker}/practice*',
        `temporal/runbooks/custom/${EXAMPLE}`,
      ),
    ],
    run: onTemporal,
  },
  {
    name: 'generated',
    description: 'random messages, pairs of faults and other cluster sizes',
    onRequest: true,
    suites: [suite('temporal/generated/*')],
    run: onTemporal,
  },
  {
    name: 'e2e-kubeadm',
    description: 'backups and two recoveries on three kubeadm masters',
    onRequest: true,
    suites: [suite('e2e/kubeadm')],
    run: onLab,
  },
  {
    name: 'lab',
    description: 'all runbooks, faults and interruptions on shared labs',
    onRequest: true,
    suites: [suite('lab/!(campaigns|hosts|self)/**/*'), ...apart(suite('lab/hosts/*'))],
    run: onLab,
  },
  {
    name: 'lab-self',
    description: "the lab's faults and stand-in operators, after a change to lab/",
    onRequest: true,
    suites: apart(suite('lab/self/*')),
    run: onLab,
  },
  {
    name: 'campaigns',
    description: 'random and reported outages, real delays and large databases',
    onRequest: true,
    suites: apart(suite('lab/campaigns/*')),
    run: onLab,
  },
  {
    name: 'vm',
    description: "the lab and two recoveries on Debian's kernel, with cgroup v2",
    onRequest: true,
    suites: [suite('vm/*')],
    run: inVirtualMachine,
  },
  {
    name: 'cluster',
    description: 'a production Temporal server, and Prometheus',
    onRequest: true,
    suites: [suite('cluster/**/*')],
    run: onProductionTemporal,
  },
];

/** The first shard also gets the tier without files. */
export function tiersInShard(tiers: readonly Tier[], shard: Shard): Tier[] {
  return tiers.flatMap((tier) => {
    const suites = inShard(tier.suites, shard);
    return suites.length > 0 || shard.index === 1 ? { ...tier, suites } : [];
  });
}
