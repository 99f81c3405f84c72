import { runRefOf } from '../../kubelet-auth-recovery/steps/backup.ts';
import type { KubeletRestartContext, KubeletRestartStep } from '../context.ts';

const undo = 'not needed: a restart stops no containers and is safe to repeat';

/** Stopping a service that ignores signals and starting it again can exceed the default activity timeout. */
const timeouts = { startToCloseTimeout: '4m' } as const;

export const restartRuntime: KubeletRestartStep = {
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

export const restart: KubeletRestartStep = {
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
  return { ...runRefOf(context), attempt: context.attempt, hang: context.hang };
}
