import { shellWord } from '../../shell.ts';
import type { Evidence } from '../reading.ts';
import type { BlockingUnit } from './evidence.ts';

const states: Record<BlockingUnit['state'], string> = {
  waiting: 'waits for UNIT, which has not finished',
  failed: 'requires UNIT, which has failed',
  masked: 'requires UNIT, which is masked',
  'not-found': 'requires UNIT, which does not exist',
};

export function describeBlocker(node: string, { blocks, name, state }: BlockingUnit): string {
  return `${blocks} on ${node} cannot start, because it ${states[state].replace('UNIT', () => name)}`;
}

export function blockerErrors(node: string, { name, error }: BlockingUnit): Evidence[] {
  if (error === undefined) return [];
  return [{ fact: `${name} logged: ${error}`, source: `ssh ${node}: journalctl -b -u ${shellWord(name)}` }];
}
