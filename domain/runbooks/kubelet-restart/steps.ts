import { backupDirectory } from '../../cluster/kubelet/names.ts';
import { runRefOf } from '../../run/activities.ts';
import { verificationTitle } from '../../run/prior-faults.ts';
import { recordsOutcome } from '../../run/steps/kubelet.ts';
import type { KubeletRestartContext, KubeletRestartStep } from './context.ts';
import { restarted } from './stall.ts';

/** A restart destroys the evidence of where the kubelet was hung. */
const saveDiagnostics: KubeletRestartStep = {
  id: 'keep-traces',
  title: 'Save diagnostics',
  text: ({ node, pins }) => ({
    sentence: `Save diagnostics on ${node} for root cause analysis`,
    changes: {
      what: `${backupDirectory(pins.runId)}/traces`,
      from: 'absent',
      to: "the kubelet's journal and its process state from /proc; mode 0700",
    },
    undo: 'the run is marked finished in its directory; the copies are harmless and are kept',
    proof: 'the copies exist',
    skipMeans: 'the root cause may never be found',
  }),
  script: 'keep-kubelet-traces.sh',
  run: (context) => context.activities.keepKubeletTraces(runRefOf(context.plan)),
  // Otherwise the directory would look like a leftover from a killed run.
  rollback: (context) => context.activities.concludeRun({ ...runRefOf(context.plan), how: 'put back' }),
  alsoRuns: ['conclude-run.sh'],
};

const undo = 'not needed: a restart stops no containers and is safe to repeat';

/** Stopping a service that ignores signals and starting it again can exceed the default activity timeout. */
const timeouts = { startToCloseTimeout: '4m' } as const;

const restartRuntime: KubeletRestartStep = {
  id: 'restart-runtime',
  title: ({ pins }) => `${pins.stall.runtime?.was === 'stopped' ? 'Start' : 'Restart'} the container runtime`,
  when: ({ pins }) => pins.stall.runtime !== undefined,
  text: ({ node, pins }) => {
    const { unit, was } = pins.stall.runtime!;
    return {
      sentence: `${was === 'stopped' ? 'Start' : 'Restart'} the container runtime (${unit}) on ${node}; its containers keep running`,
      changes: {
        what: `${unit}.service`,
        from: was === 'stopped' ? 'stopped' : 'running but unresponsive',
        to: 'started; the kubelet may restart with it',
      },
      undo,
      proof: `${unit} responds`,
      skipMeans: `${unit} is left unchanged, and no pod can start or stop on ${node} until it responds`,
    };
  },
  script: 'restart-runtime.sh',
  run: (context) => context.activities.restartRuntime(inputOf(context), timeouts),
};

const restart: KubeletRestartStep = {
  id: 'restart',
  title: ({ pins }) => `${pins.stall.kubelet === 'stopped' ? 'Start' : 'Restart'} the kubelet`,
  when: ({ pins }) => pins.stall.kubelet !== undefined,
  text: ({ node, pins }) => ({
    ...(pins.stall.kubelet === 'stopped'
      ? {
          sentence: `Start the kubelet on ${node}`,
          changes: { what: 'kubelet.service', from: 'stopped', to: 'started' },
        }
      : {
          sentence: `Restart the kubelet on ${node}; its containers keep running`,
          changes: {
            what: 'kubelet.service',
            from: 'running but unresponsive',
            to: 'terminated with SIGQUIT, which dumps its stacks to the journal; then started',
          },
        }),
    undo,
    proof: 'the unit is active with a new invocation ID',
    skipMeans: 'the kubelet is left unchanged, unless it was restarted manually',
  }),
  script: 'restart-stalled-kubelet.sh',
  run: (context) => context.activities.restartStalledKubelet(inputOf(context), timeouts),
};

function inputOf(context: KubeletRestartContext) {
  const { failedMasters, cannotReport } = context.plan.pins;
  return {
    ...runRefOf(context.plan),
    failedMasters,
    cannotReport,
    attempt: context.attempt,
    hang: context.hang,
  };
}

/** Time allowed for the Lease, Ready status and mirror pods to appear, before the soak time starts. */
const recoveryTimeMs = 4 * 60_000;

const verify: KubeletRestartStep = {
  id: 'verify',
  title: ({ pins }) => verificationTitle(pins),
  text: ({ node, pins }) => ({
    sentence: `${verificationTitle(pins)}: ${pins.cannotReport ? `the ${restarted(pins.stall)} on ${node} responds again` : `${node} is serving again and stays healthy`}`,
    ...recordsOutcome(pins, '`healed`, once verification passes'),
    proof: pins.cannotReport
      ? 'it keeps responding for the soak time'
      : 'the kubelet and container runtime respond, the Lease is renewed and the Node is Ready, all stable for the soak time',
  }),
  script: 'observe-kubelet.sh',
  alsoRuns: ['conclude-run.sh'],
  verifies: true,
  run: (context) => {
    const { soakMs } = context;
    const { etcdWasUnhealthy, cannotReport, stall } = context.plan.pins;
    const timeoutMs = recoveryTimeMs + soakMs;
    const minutes = Math.ceil(timeoutMs / 60_000);
    return context.activities.proveKubeletServes(
      { ...runRefOf(context.plan), etcdWasUnhealthy, cannotReport, stall, soakMs, timeoutMs },
      // The cpr worker may be unavailable for a while.
      { startToCloseTimeout: `${minutes + 1}m`, scheduleToCloseTimeout: `${minutes + 30}m` },
    );
  },
  // Responsive components are left alone, so a retry restarts only those that are hung again.
  retryFrom: { from: ['restart-runtime', 'restart'], after: ['NotYetHealthy'] },
  advice: ({ target }) =>
    `Check \`journalctl -u kubelet\` on ${target}. If a component in this plan is hung again, a retry restarts it. If a different component is hung, or the etcd member has failed, abort and run \`cpr recover\` again.`,
};

/** All KubeletRestart steps, in order. The runtime comes first: a kubelet cannot do anything while it is hung. */
export const kubeletRestartSteps: readonly KubeletRestartStep[] = [
  saveDiagnostics,
  restartRuntime,
  restart,
  verify,
];
