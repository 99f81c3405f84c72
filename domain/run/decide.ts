import { pauseConfirmation } from '../platform/cluster-api.ts';
import {
  describeMismatch,
  supportedPlatforms,
  systemdEtcdAdvice,
  type WithInstallation,
} from '../platform/installation.ts';
import { describeMissingPrograms, installAdvice, missingProgramFacts } from '../platform/missing-programs.ts';
import type { Plan } from './plan.ts';
import { checkObservationAge } from './preflight/observation.ts';
import { commonRefusals, createRefusers, firstPreflightFailure, type Refusal } from './refusals.ts';
import type { RecoveryRequest } from './run.ts';
import type { AnyDecisionInput, Runbook } from './runbook.ts';
import { findStep, scriptsOf } from './step.ts';
import type { Decision, Refuse, Verdict } from './verdict.ts';

/** Refusals that precede or override the decision of any runbook. */
export const platformRefusals = {
  UnsupportedPlatform: { nextStep: `${supportedPlatforms} Use this platform's own recovery procedures.` },
  WrongPlatform: {
    nextStep:
      'Run `cpr setup` for this cluster again, which corrects `platform` in the inventory and the roles. Then restart the worker.',
  },
  ExternalEtcd: { nextStep: 'Repair etcd on its own machines, with the tools that installed it.' },
  ManifestUnreadable: {
    nextStep:
      'Correct the manifest: it must start the component directly, with its settings as flags. Compare it with a working copy, such as those in /etc/kubernetes/tmp. Then start again.',
  },
  NoRunbookApplies: { nextStep: 'Run `cpr diagnose` for the cause and the next step.' },
  ProgramMissing: { nextStep: 'Then try again.' },
  UpgradeUnfinished: {
    nextStep:
      'Finish the upgrade on every master (`kubeadm upgrade apply`, then `kubeadm upgrade node`), then try again. If this fault prevents that, repair it manually.',
  },
} satisfies Record<string, Refusal>;

const { refuse } = createRefusers({ ...commonRefusals, ...platformRefusals });

/** A runbook's decision, between the checks that apply to all runbooks. `digestOf` is SHA-256 of the canonical JSON. */
export function decideRunbook<P extends Plan, Input extends AnyDecisionInput>(
  runbook: Runbook<P, Input>,
  input: NoInfer<Input>,
  digestOf: (plan: Plan) => string,
): Verdict<P> {
  const { observation, policy } = input;
  const decision =
    checkInstallation(runbook, input) ??
    unlessProgramMissing(runbook, observation, runPreflight(runbook, input) ?? runbook.decide(input));
  // The runbook's own refusal takes precedence over the checks below, because it is more informative: for example, that
  // nothing is broken, or that another runbook is needed.
  if (decision.kind === 'refuse')
    return observation.masters.length === 1 ? forSingleMaster(runbook, decision) : decision;
  const upgrading = checkUpgrade(runbook, input);
  if (decision.kind === 'wait') return upgrading ?? decision;
  const refusal =
    checkScriptHashes(runbook, decision.plan) ??
    checkManifests(runbook, decision.plan, observation) ??
    upgrading;
  if (refusal) return refusal;
  const confirmation = policy.managedBy === undefined ? [] : [pauseConfirmation];
  const plan = { ...decision.plan, residualRisk: [...confirmation, ...decision.plan.residualRisk] };
  return { ...decision, plan, digest: digestOf(plan) };
}

/**
 * Refuses a request whose cause no runbook repairs. The reason of the runbook's own refusal is kept, because users'
 * scripts depend on it, unless it says that nothing is broken.
 */
export function refuseUnrepairable(
  { healthyRefusal }: Runbook,
  own: Verdict,
  { cause, next }: NonNullable<RecoveryRequest['unrepairable']>,
): Refuse {
  const general = refuse('NoRunbookApplies', 'no runbook applies', []);
  const { reason, evidence } = own.kind === 'refuse' && own.reason !== healthyRefusal ? own : general;
  return {
    kind: 'refuse',
    reason,
    because: `${general.because} ${cause}`,
    evidence: [{ fact: cause, source: "the requester's diagnosis" }, ...evidence],
    handOver: next || general.handOver,
  };
}

function forSingleMaster({ refusals }: Runbook, refusal: Refuse): Refuse {
  const table: Record<string, Refusal> = { ...commonRefusals, ...refusals };
  const { nextStep = '', onSingleMaster } = table[refusal.reason] ?? {};
  return onSingleMaster
    ? { ...refusal, handOver: refusal.handOver.replace(nextStep, onSingleMaster) }
    : refusal;
}

function checkInstallation(
  { name, installation: rules }: Runbook,
  { observation }: AnyDecisionInput,
): Refuse | undefined {
  const { mismatch, externalEtcd, systemdEtcd } = observation.installation ?? {};
  if (mismatch) {
    const reason = mismatch.platformName ? 'WrongPlatform' : 'UnsupportedPlatform';
    return refuse(reason, describeMismatch(observation.cluster, observation, mismatch), mismatch.evidence);
  }
  if (!externalEtcd || !rules?.needsLocalEtcd) return undefined;
  const where = systemdEtcd ? 'runs under systemd' : 'does not run on the masters';
  const refusal = refuse('ExternalEtcd', `${name} does not apply, because etcd ${where}`, externalEtcd);
  return systemdEtcd ? { ...refusal, handOver: systemdEtcdAdvice } : refusal;
}

/**
 * Refuses if a master that the plan changes lacks a required program. A refusal or a wait is replaced too, unless it
 * says that nothing is broken, because it may only reflect what could not be read without the program.
 */
function unlessProgramMissing<P extends Plan>(
  { name, healthyRefusal, installation: rules }: Runbook,
  { installation }: WithInstallation,
  decision: Decision<P>,
): Decision<P> {
  const missing = installation?.missingPrograms;
  if (!missing || rules?.ignoresMissingPrograms) return decision;
  const isAffected =
    decision.kind === 'proceed'
      ? missing.some(({ node }) => [node, decision.plan.cluster].includes(decision.plan.target))
      : decision.reason !== healthyRefusal;
  if (!isAffected) return decision;
  const because = `${name} cannot run, because ${describeMissingPrograms(missing)}`;
  const refusal = refuse('ProgramMissing', because, missingProgramFacts(missing));
  return { ...refusal, handOver: `${installAdvice(missing)} ${refusal.handOver}` };
}

function runPreflight<Input extends AnyDecisionInput>(
  { preflight = [], refusals }: Runbook<Plan, Input>,
  { observation, now }: Input,
): Refuse | undefined {
  const failure = checkObservationAge(observation, now) ?? firstPreflightFailure(observation, preflight);
  return failure && createRefusers<string>({ ...commonRefusals, ...refusals }).refuseFor(failure);
}

function checkUpgrade<Input extends AnyDecisionInput>(
  runbook: Runbook<Plan, Input>,
  input: Input,
): Refuse | undefined {
  const upgrade = input.observation.installation?.upgrade;
  if (!upgrade || !runbook.installation?.yieldsToUpgrade?.(input)) return undefined;
  return refuse(
    'UpgradeUnfinished',
    'an upgrade of the control plane is in progress or was interrupted',
    upgrade,
  );
}

/** The plan needs the hash of every script that it runs as root, and a run ID that is safe in directory names. */
function checkScriptHashes(runbook: Runbook, { steps, pins: { scripts, runId } }: Plan): Refuse | undefined {
  const planned = steps.flatMap(({ id }) => findStep(runbook.steps, id)?.step ?? []);
  const needed = new Set([...scriptsOf(planned), ...Object.keys(scripts)]);
  const unhashed = [...needed].filter((name) => !/^[0-9a-f]{64}$/.test(scripts[name] ?? ''));
  if (unhashed.length === 0 && /^[\w-][\w.-]*$/.test(runId)) return undefined;
  const fact = unhashed.length > 0 ? `no hash for ${unhashed.join(', ')}` : `run ID ${runId}`;
  return refuse('EvidenceIncomplete', 'the plan cannot be bound to the scripts that it would run', [
    { fact, source: 'the cpr worker' },
  ]);
}

/** If a master's manifests cannot be read, a plan that changes that master would have to assume the default paths. */
function checkManifests(
  runbook: Runbook,
  plan: Plan,
  { installation }: WithInstallation,
): Refuse | undefined {
  if (runbook.installation?.ignoresManifests) return undefined;
  const error = installation?.manifestErrors?.find(({ node }) => [node, plan.cluster].includes(plan.target));
  return error && refuse('ManifestUnreadable', error.fact, [{ fact: error.fact, source: error.source }]);
}
