import { backupDirectory } from '../../cluster/kubelet/names.ts';
import { verificationTitle } from '../../run/prior-faults.ts';
import type { Step } from '../../run/step.ts';
import { recordsOutcome } from '../../run/steps/kubelet.ts';
import type { KubeletRestartPlanInput } from './parameters.ts';
import { restarted } from './stall.ts';

export type KubeletRestartStepId = 'keep-traces' | 'restart-runtime' | 'restart' | 'verify';

type KubeletRestartStep = Step<KubeletRestartPlanInput, KubeletRestartStepId>;

/** A restart destroys the evidence of where the kubelet was hung. */
const saveDiagnostics: KubeletRestartStep = {
  id: 'keep-traces',
  title: 'Save diagnostics',
  text: ({ node, pins: params }) => ({
    sentence: `Save diagnostics on ${node} for root cause analysis`,
    changes: {
      what: `${backupDirectory(params.runId)}/traces`,
      from: 'absent',
      to: "the kubelet's journal and its process state from /proc; mode 0700",
    },
    undo: 'the run is marked finished in its directory; the copies are harmless and are kept',
    proof: 'the copies exist',
    skipMeans: 'the root cause may never be found',
  }),
  script: 'keep-kubelet-traces.sh',
  alsoRuns: ['conclude-run.sh'],
};

const undo = 'not needed: a restart stops no containers and is safe to repeat';

const restartRuntime: KubeletRestartStep = {
  id: 'restart-runtime',
  title: ({ pins: params }) =>
    `${params.stall.runtime?.was === 'stopped' ? 'Start' : 'Restart'} the container runtime`,
  when: ({ pins: params }) => params.stall.runtime !== undefined,
  text: ({ node, pins: params }) => {
    const { unit, was } = params.stall.runtime!;
    const verb = was === 'stopped' ? 'Start' : 'Restart';
    return {
      sentence: `${verb} the container runtime (${unit}) on ${node}; its containers keep running`,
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
};

const restart: KubeletRestartStep = {
  id: 'restart',
  title: ({ pins: params }) => `${params.stall.kubelet === 'stopped' ? 'Start' : 'Restart'} the kubelet`,
  when: ({ pins: params }) => params.stall.kubelet !== undefined,
  text: ({ node, pins: params }) => ({
    ...(params.stall.kubelet === 'stopped'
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
};

const verify: KubeletRestartStep = {
  id: 'verify',
  title: ({ pins: params }) => verificationTitle(params),
  text: ({ node, pins: params }) => ({
    sentence: `${verificationTitle(params)}: ${expectedResult(node, params)}`,
    ...recordsOutcome(params, '`healed`, once verification passes'),
    proof: params.cannotReport
      ? 'it keeps responding for the soak time'
      : 'the kubelet and container runtime respond, the Lease is renewed and the Node is Ready, all stable for the soak time',
  }),
  script: 'observe-kubelet.sh',
  alsoRuns: ['conclude-run.sh'],
  verifies: true,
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

function expectedResult(node: string, { cannotReport, stall }: KubeletRestartPlanInput['pins']): string {
  return cannotReport
    ? `the ${restarted(stall)} on ${node} responds again`
    : `${node} is serving again and stays healthy`;
}
