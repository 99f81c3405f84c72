import type { AnyCondition, Phase, ScriptCondition, ScriptedDefinition, ScriptedStep } from './definition.ts';

type Structure = Pick<ScriptedDefinition, 'steps' | 'preflight'>;

/** Consecutive steps outside any phase form one phase on each master. */
export function phasesOf({ steps }: Structure): Phase[] {
  const phases: Phase[] = [];
  let loose: ScriptedStep[] | undefined;
  for (const entry of steps) {
    if (entry.kind === 'phase') {
      phases.push(entry);
      loose = undefined;
    } else if (loose) {
      loose.push(entry);
    } else {
      loose = [entry];
      phases.push({ kind: 'phase', on: 'each master', steps: loose });
    }
  }
  return phases;
}

export function stepsOf(definition: Structure): ScriptedStep[] {
  return phasesOf(definition).flatMap(({ steps }) => steps);
}

/** Phases order the work of several masters, so leaving one of them out could break the others. */
export function hasPhases({ steps }: Structure): boolean {
  return steps.some(({ kind }) => kind === 'phase');
}

/** What must hold on the other masters before a step's script or its rollback. */
export function conditionsOnOthers(step: ScriptedStep, mode: 'run' | 'rollback'): readonly AnyCondition[] {
  if (step.kind !== 'script') return [];
  const guarded = mode === 'run' ? step : step.rollback;
  return (typeof guarded === 'object' && guarded.checkOthers) || [];
}

export function isScriptCondition(condition: AnyCondition): condition is ScriptCondition {
  return !('check' in condition);
}

export function scriptConditionsOf(definition: Structure): ScriptCondition[] {
  const ofSteps = stepsOf(definition).flatMap((step) =>
    step.kind === 'verify'
      ? step.until
      : conditionsOnOthers(step, 'run').concat(conditionsOnOthers(step, 'rollback')),
  );
  return [...(definition.preflight ?? []), ...ofSteps].filter(isScriptCondition);
}

/** The files in the runbook's folder that may run on a master. */
export function scriptFilesOf(definition: ScriptedDefinition): string[] {
  const ofSteps = stepsOf(definition).flatMap((step) => {
    if (step.kind !== 'script') return [];
    return typeof step.rollback === 'object' ? [step.script, step.rollback.script] : [step.script];
  });
  const ofConditions = scriptConditionsOf(definition).map(({ script }) => script);
  return [...new Set([...ofSteps, ...ofConditions, ...(definition.library ? [definition.library] : [])])];
}
