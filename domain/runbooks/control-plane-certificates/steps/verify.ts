import type { RenewalStep } from '../context.ts';
import { inputOf } from './renew.ts';

/** Time allowed for the leader elections and the controllers' caches, before the soak time starts. */
const recoveryTimeMs = 4 * 60_000;

/** The API responds and Nodes are Ready long before the controllers work, so neither counts as proof. */
export const verify: RenewalStep = {
  id: 'verify',
  title: 'Verify that the new certificates are in use',
  text: () => ({
    sentence:
      "Verify that the new certificates are in use and that the controllers work, with a master's own admin.conf",
    changes: {
      what: 'an empty ConfigMap in kube-system',
      from: 'absent',
      to: 'created, then deleted by the garbage collector',
    },
    undo: 'not needed: the ConfigMap is deleted within seconds',
    proof:
      'the new certificates are served and the Leases are renewed for the soak time, and a controller acts',
  }),
  script: 'check-renewal.sh',
  alsoRuns: ['read-leases.sh', 'probe-controller.sh'],
  verifies: true,
  run: (context) => {
    const { soakMs, restarted } = context;
    if (restarted.size === 0) throw context.fail('every restart was skipped, so there is nothing to verify');
    const timeoutMs = recoveryTimeMs + soakMs;
    const minutes = Math.ceil(timeoutMs / 60_000);
    return context.activities.proveCertificatesInUse(
      { ...inputOf(context), nodes: [...restarted], soakMs, timeoutMs },
      // The cpr worker may be unavailable for a while.
      { startToCloseTimeout: `${minutes + 2}m`, scheduleToCloseTimeout: `${minutes + 30}m` },
    );
  },
  advice: () =>
    'Check `crictl ps -a` and the logs of the component that the error names, then retry. An abort keeps the new certificates; run `cpr diagnose` afterwards.',
};
