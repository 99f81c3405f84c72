import { fieldsOf } from '../../approvals/input.ts';
import { adviceOnKey } from '../../did-you-mean.ts';
import { excerpt } from '../../text.ts';

/** An input that the requester gives to a runbook. Without a `default`, it is required. It must not be secret. */
export type Parameter = { description: string } & (
  | {
      type: 'string';
      /** A regular expression that the whole value must match. */
      pattern?: string;
      default?: string;
    }
  | { type: 'choice'; choices: readonly [string, ...string[]]; default?: string }
  | { type: 'integer'; min?: number; max?: number; default?: number }
  | { type: 'boolean'; default?: boolean }
);

export type DeclaredParameters = Readonly<Record<string, Parameter>>;
export type ParameterValue = string | number | boolean;
export type ParameterValues = Readonly<Record<string, ParameterValue>>;

/** The values of the declared parameters: `ParametersOf<typeof parameters>`. */
export type ParametersOf<Declared extends DeclaredParameters> = {
  readonly [Name in keyof Declared]: Declared[Name] extends { choices: readonly (infer Choice)[] }
    ? Choice
    : { string: string; choice: string; integer: number; boolean: boolean }[Declared[Name]['type']];
};

export const parameterName = /^[a-z][A-Za-z0-9]{0,39}$/;

/** A value has no meaning to a shell or as an option, even in a script that forgets to quote it. */
const plainWord = /^[\w/][\w@%+:,./-]{0,252}$/;
const plainWordText =
  'one word of up to 253 letters, digits and _@%+:,./- that starts with a letter, a digit, _ or /';

const maxParameters = 50;

/** Checks what can be checked without the runbook. Returns the first error, if any. */
export function validateParameters(given: unknown): string | undefined {
  const fields = fieldsOf(given);
  if (!fields) return 'the parameters must be an object of names and values';
  if (Object.keys(fields).length > maxParameters) return `there are more than ${maxParameters} parameters`;
  for (const [name, value] of Object.entries(fields)) {
    if (!parameterName.test(name)) return `${excerpt(name)} is not a valid name for a parameter`;
    if (!isPlain(value)) return `the parameter ${name} must be true, false, an integer, or ${plainWordText}`;
  }
  return undefined;
}

function isPlain(value: unknown): boolean {
  return typeof value === 'string'
    ? plainWord.test(value)
    : typeof value === 'boolean' || Number.isSafeInteger(value);
}

/** Adds the defaults. An error never repeats a value, which might be a secret that was given by mistake. */
export function resolveParameters(
  declared: DeclaredParameters = {},
  given: Readonly<Record<string, unknown>> = {},
): { values: ParameterValues } | { errors: string[] } {
  const names = Object.keys(declared);
  const errors = Object.keys(given)
    .filter((name) => !names.includes(name))
    .map(
      (name) =>
        `there is no parameter ${excerpt(name)}${names.length > 0 ? ` (${adviceOnKey(name, names)})` : ''}`,
    );
  const values: Record<string, ParameterValue> = {};
  for (const [name, parameter] of Object.entries(declared)) {
    const value = Object.hasOwn(given, name) ? given[name] : parameter.default;
    if (accepts(parameter, value)) values[name] = value;
    else
      errors.push(
        `${name} ${value === undefined ? 'is required, and ' : ''}must be ${expectationOf(parameter)}`,
      );
  }
  return errors.length > 0 ? { errors } : { values };
}

export function accepts(parameter: Parameter, value: unknown): value is ParameterValue {
  if (!isPlain(value)) return false;
  if (parameter.type === 'boolean') return typeof value === 'boolean';
  if (parameter.type === 'integer') {
    const { min = -Infinity, max = Infinity } = parameter;
    return typeof value === 'number' && value >= min && value <= max;
  }
  if (typeof value !== 'string') return false;
  if (parameter.type === 'choice') return parameter.choices.includes(value);
  return new RegExp(`^(?:${parameter.pattern ?? '.*'})$`).test(value);
}

function expectationOf(parameter: Parameter): string {
  if (parameter.type === 'boolean') return 'true or false';
  if (parameter.type === 'choice') return `one of ${parameter.choices.join(', ')}`;
  if (parameter.type === 'string')
    return parameter.pattern === undefined ? plainWordText : `one word that matches ${parameter.pattern}`;
  const { min, max } = parameter;
  if (min === undefined) return max === undefined ? 'an integer' : `an integer of at most ${max}`;
  return max === undefined ? `an integer of at least ${min}` : `an integer from ${min} to ${max}`;
}

/** Converts the text of a command line to the declared types. Text that does not fit stays as it is. */
export function parseParameters(
  declared: DeclaredParameters,
  texts: Record<string, string>,
): ParameterValues {
  const parse = (name: string, text: string): ParameterValue => {
    const type = declared[name]?.type;
    if (type === 'integer' && /^-?\d+$/.test(text)) return Number(text);
    return type === 'boolean' && ['true', 'false'].includes(text) ? text === 'true' : text;
  };
  return Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, parse(name, text)]));
}

/** `days=7`, sorted by name. */
export function assignmentsOf(values: ParameterValues = {}): string[] {
  return Object.keys(values)
    .sort()
    .map((name) => `${name}=${values[name]}`);
}

/** `keyName` is `CPR_PARAM_KEY_NAME`. */
export function environmentOf(values: ParameterValues = {}): Record<string, string> {
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => [
      `CPR_PARAM_${name.replaceAll(/[A-Z]/g, '_$&').toUpperCase()}`,
      String(value),
    ]),
  );
}
