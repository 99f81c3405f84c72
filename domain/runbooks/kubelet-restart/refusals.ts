import { commonRefusals, createRefusers, type PreflightFailure, type Refusal } from '../../run/refusals.ts';

export const kubeletRestartRefusals = {
  ...commonRefusals,
  NodeHealthy: {
    nextStep:
      'Nothing to restart. If you still see a problem, run `cpr diagnose`. A connection that was only frozen recovers automatically within a minute.',
  },
  NodeUnreachable: {
    nextStep:
      'Restore SSH access to the node (console, BMC or jump host). If only the host key is unknown, compare it with the key on the node and add it. Then try again.',
    reobserve: 'was-seen',
  },
  NodeCordoned: {
    nextStep:
      'Find out who cordoned the node and why. To restart its kubelet anyway, select the node with `--node`.',
  },
  KubeletMasked: {
    nextStep:
      'Find out who masked the kubelet: masking is a deliberate way to keep it from starting. To allow it again, run `systemctl unmask kubelet` on the node.',
  },
  KubeletNotInstalled: {
    nextStep: 'Find out how the kubelet runs on this node; `cpr` only restarts the kubelet.service unit.',
  },
  KubeletStarting: {
    nextStep:
      'Check `journalctl -u kubelet` on the node. A crash-looping kubelet logs the cause there; another restart would not help.',
    reobserve: 'always',
  },
  CertificateUnusable: {
    nextStep:
      'Run `cpr recover` without options: another runbook gives the kubelet a certificate. On a worker node, first start it with `systemctl start kubelet`.',
  },
  NodeCutOff: {
    nextStep: 'Restore connectivity to the API server, then try again. Until then, a restart would not help.',
    reobserve: 'was-shown',
  },
  DiskReadOnly: {
    nextStep:
      'Find out why the disk is not writable (`dmesg` on the node); often it is failing. Then try again.',
  },
  StuckInKernel: {
    nextStep:
      'Only a reboot can end this process. First find out which disk or mount it is blocked on. Reboot a master only while all other masters are healthy.',
    onSingleMaster:
      'Only a reboot can end this process. First find out which disk or mount it is blocked on. The API is down during the reboot.',
  },
} satisfies Record<string, Refusal>;

export type KubeletRestartPreflightFailure = PreflightFailure<keyof typeof kubeletRestartRefusals>;

export const { refuse, refuseFor } = createRefusers(kubeletRestartRefusals);
