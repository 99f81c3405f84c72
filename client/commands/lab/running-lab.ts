import type { Lab } from '../../../lab/lab.ts';
import { failure } from '../../failure.ts';
import { knownNames } from '../../render/known-names.ts';
import { loadLab } from './lab-work.ts';

export async function requireLab(): Promise<Lab> {
  const { openLab } = await loadLab();
  const lab = await openLab();
  if (lab) return lab;
  throw failure('NoLab', {
    what: 'No lab is running on this machine.',
    next: 'Run `cpr lab up` to start one.',
  });
}

export function requireNode({ masters, workers }: Pick<Lab, 'masters' | 'workers'>, node: string): void {
  const nodes = [...masters, ...workers];
  if (nodes.includes(node)) return;
  throw failure('UnknownNode', {
    what: `The lab has no node ${node}.`,
    next: knownNames('nodes', node, nodes),
  });
}
