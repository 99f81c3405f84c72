import type { RenewalStep } from '../context.ts';
import { backUp, renew, renewKubelets } from './renew.ts';
import { restart } from './restart.ts';
import { verify } from './verify.ts';

/**
 * All ControlPlaneCertificates steps, in order. Every master gets its certificates before the first restart, because a
 * restarted etcd member cannot connect to peers whose certificates have expired.
 */
export const renewalSteps: readonly RenewalStep[] = [backUp, renew, renewKubelets, restart, verify];
