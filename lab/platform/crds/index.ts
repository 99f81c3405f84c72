import { stringify } from 'yaml';
import { configKinds, operatorKinds } from './cluster.ts';
import { machineKinds } from './machine.ts';
import { definition, type Kind } from './schema.ts';

/** The platform's kinds that a recovery reads or writes. */
export const kinds: readonly Kind[] = [...operatorKinds, ...configKinds, ...machineKinds];

/** Their definitions as YAML for `kubectl apply`. */
export function definitions(): string {
  return kinds.map((kind) => `---\n${stringify(definition(kind))}`).join('');
}
