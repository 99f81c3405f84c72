import { z } from 'zod';
import { findingCodes } from '../domain/diagnosis/finding.ts';
import { didYouMean } from '../domain/did-you-mean.ts';
import { platformNames } from '../domain/platform/platform.ts';
import type { ScriptedDefinition } from '../domain/run/scripted/definition.ts';
import { accepts, type Parameter, parameterName } from '../domain/run/scripted/parameters.ts';
import { phasesOf, stepsOf } from '../domain/run/scripted/structure.ts';
import { runSeverities } from '../domain/run/verdict.ts';

/** Node does not check types, and a misspelt `preflight` must not be ignored. Returns one line for each error. */
export function errorsIn(definition: ScriptedDefinition): string[] {
  const issues = definitionSchema.safeParse(definition).error?.issues;
  const errors = issues?.map(
    ({ path, message }) => `${path.map((key) => `.${String(key)}`).join('')}: ${message}`,
  ) ?? [
    ...errorsInSteps(definition).map((error) => `.steps: ${error}`),
    ...errorsInParameters(definition).map((error) => `.parameters.${error}`),
  ];
  return errors.map((error) => `${definition.name}${error}`);
}

function errorsInSteps(definition: ScriptedDefinition): string[] {
  const steps = stepsOf(definition);
  if (new Set(steps.map(({ id }) => id)).size !== steps.length) return ['expected unique IDs'];
  if (steps.at(-1)?.kind !== 'verify') return ['expected a verifyStep as the last step'];
  return phasesOf(definition).flatMap((phase) => {
    const { id, kind } = phase.steps.at(-1)!;
    if (phase.on === 'first master' && phase.steps.some((step) => step.kind === 'copy'))
      return 'expected a copyStep only within onEachMaster';
    // Otherwise the next master would be changed before this one is known to work.
    return kind !== 'verify' && phase.steps.some((step) => step.kind === 'script')
      ? `expected a verifyStep after ${id}, as the last step of its phase`
      : [];
  });
}

function errorsInParameters({ parameters = {}, proposeFor }: ScriptedDefinition): string[] {
  const errorIn = (parameter: Parameter) => {
    const choices = parameter.type === 'choice' ? parameter.choices : [];
    if (!choices.every((choice) => accepts(parameter, choice)))
      return 'expected choices that are plain words';
    if (parameter.default === undefined) return proposeFor && 'expected a default, because proposeFor is set';
    return accepts(parameter, parameter.default) ? undefined : 'expected a default that is a valid value';
  };
  return Object.entries(parameters).flatMap(([name, parameter]) => {
    const error = parameterName.test(name) ? errorIn(parameter) : 'expected a name such as keyName';
    return error === undefined ? [] : `${name}: ${error}`;
  });
}

function isPattern(source: string): boolean {
  try {
    return new RegExp(source) instanceof RegExp;
  } catch {
    return false;
  }
}

const words = z.string().min(1);
const callback = z.custom((value) => typeof value === 'function', 'expected a function');
const script = z.string().regex(/^\w[\w.-]*\.sh$/, "expected the name of a .sh file in the runbook's folder");

const scriptCondition = z.strictObject({
  description: words,
  advice: words.optional(),
  script,
  args: z.array(z.string().regex(/^[^\0]+$/, 'expected a non-empty string')).optional(),
  timeoutSeconds: z.int().min(1).max(120).optional(),
});
const functionCondition = z.object({ description: words, check: callback });

/** A union would not say what is wrong with a condition. */
const conditions = z.array(
  z.looseObject({}).superRefine((condition, context) => {
    const schema = 'script' in condition ? scriptCondition : functionCondition;
    for (const issue of schema.safeParse(condition).error?.issues ?? []) context.addIssue({ ...issue });
  }),
);

const common = {
  id: z.string().regex(/^[a-z][a-z0-9-]{0,39}$/, 'expected up to 40 lowercase letters, digits and dashes'),
  title: words,
  timeoutSeconds: z.int().min(1).max(3600).optional(),
};
const guardedScript = { script, checkOthers: conditions.optional() };
const verifyStep = z.strictObject({ ...common, kind: z.literal('verify'), until: conditions.min(1) });
const scriptStep = z.strictObject({
  ...common,
  ...guardedScript,
  kind: z.literal('script'),
  args: callback.optional(),
  changes: z.strictObject({ what: words, from: words, to: words, diff: z.array(z.string()).optional() }),
  rollback: z.union(
    [z.strictObject({ ...guardedScript, description: words }), z.enum(['not needed', 'impossible'])],
    "expected { script, description }, 'not needed' or 'impossible'",
  ),
});
const copyStep = z.strictObject({
  ...common,
  kind: z.literal('copy'),
  file: z.string().regex(/^\w[\w.-]{0,99}$/, 'expected a file name without a directory'),
});
const phase = z.strictObject({
  kind: z.literal('phase'),
  on: z.enum(['each master', 'first master']),
  steps: z
    .array(
      z.discriminatedUnion(
        'kind',
        [verifyStep, scriptStep, copyStep],
        'expected a scriptStep, a verifyStep or a copyStep',
      ),
    )
    .min(1),
});

const described = { description: words, default: z.unknown().optional() };
const parameter = z.discriminatedUnion(
  'type',
  [
    z.strictObject({
      ...described,
      type: z.literal('string'),
      pattern: words.refine(isPattern, 'expected a regular expression').optional(),
    }),
    z.strictObject({ ...described, type: z.literal('choice'), choices: z.array(words).min(1) }),
    z.strictObject({
      ...described,
      type: z.literal('integer'),
      min: z.int().optional(),
      max: z.int().optional(),
    }),
    z.strictObject({ ...described, type: z.literal('boolean') }),
  ],
  "expected 'string', 'choice', 'integer' or 'boolean'",
);

const finding = z.enum(findingCodes, {
  error({ input }) {
    const near = didYouMean(String(input), findingCodes);
    return `expected a finding of \`cpr explain findings\`${near ? `; did you mean '${near}'?` : ''}`;
  },
});

const definitionSchema = z.strictObject({
  name: z.string().regex(/^[A-Z][A-Za-z0-9]{1,39}$/, 'expected a name such as RollingRestart'),
  title: words,
  platforms: z.array(z.enum(platformNames)).min(1),
  parameters: z.record(z.string(), parameter).optional(),
  severity: z.enum(runSeverities).optional(),
  proposeFor: z
    .strictObject({ findings: z.array(finding).optional(), alerts: z.array(words).optional() })
    .optional(),
  library: script.optional(),
  select: callback,
  preflight: conditions.optional(),
  summary: callback,
  steps: z.array(
    z.discriminatedUnion(
      'kind',
      [verifyStep, scriptStep, phase],
      'expected a scriptStep, a verifyStep, once or onEachMaster',
    ),
  ),
});
