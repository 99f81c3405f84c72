import { fieldsOf } from '../../approvals/input.ts';

/** The user's input about the machine that replaces a master. */
export interface ReplaceChoices {
  /** Its host name or address. Defaults to the master's own address. */
  with?: string;
  /** The fingerprint of its SSH host key, as the person has confirmed it. */
  hostKey?: string;
}

const validators: Record<keyof ReplaceChoices, [must: string, pattern: RegExp]> = {
  with: ['be a host name or an IP address', /^[\w:][\w.:@/[\]-]{0,300}$/],
  hostKey: ['be a fingerprint that starts with SHA256:', /^SHA256:[A-Za-z0-9+/]{43}$/],
};

/** Returns why the input is invalid, or undefined. `label` formats a field name the way the user entered it. */
export function validateReplaceChoices(input: unknown, label: (field: string) => string): string | undefined {
  const fields = fieldsOf(input);
  if (!fields) return 'the replacement options must be an object';
  for (const [field, value] of Object.entries(fields)) {
    if (!Object.hasOwn(validators, field)) return `unknown option ${label(field.slice(0, 40))}`;
    const [must, pattern] = validators[field as keyof ReplaceChoices];
    if (typeof value !== 'string' || !pattern.test(value)) return `${label(field)} must ${must}`;
  }
  return undefined;
}

export function replaceCommand(
  cluster: string,
  node: string,
  { with: host, hostKey }: ReplaceChoices = {},
): string {
  const hostOption = host ? ` --with ${host}` : '';
  const hostKeyOption = hostKey ? ` --host-key ${hostKey}` : '';
  return `cpr recover ${cluster} --replace ${node}${hostOption}${hostKeyOption}`;
}
