import type { RunbookName } from '../domain/run/plan.ts';
import { scriptedRunbook } from '../domain/run/scripted/runbook.ts';
import { runbookNamed } from '../domain/runbooks/index.ts';
import { observeLeftovers } from './cleanup/checks.ts';
import { observeMachine } from './control-plane-rebuild/workflow.ts';
import { observeMasters } from './engine/observe/observe-masters.ts';
import type { Observe } from './engine/observe/observer.ts';
import { observeQuorum } from './etcd-quorum-restore/observe.ts';
import { observeAndDecide } from './etcd-recovery/observe.ts';
import { examineNodes } from './kubelet-restart/workflow.ts';
import { observeReplacement } from './master-replacement/observe.ts';

const observers: Partial<Record<string, Observe>> = {
  Cleanup: observeLeftovers,
  ControlPlaneRebuild: observeMachine,
  EtcdQuorumRestore: observeQuorum,
  EtcdRecovery: observeAndDecide,
  KubeletRestart: examineNodes,
  MasterReplacement: observeReplacement,
} satisfies Partial<Record<RunbookName, Observe>>;

/** How a runbook's workflow observes, for code outside workflows. Those not listed above use the standard observation. */
export function observerFor(name: string): Observe {
  const own = Object.hasOwn(observers, name) ? observers[name] : undefined;
  // The registry does not know each runbook's input type, which its workflow has checked.
  return own ?? observeMasters((runbookNamed(name) ?? scriptedRunbook(name)) as never);
}
