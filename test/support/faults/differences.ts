import type { Difference } from '../../../domain/cluster/host/differences.ts';
import type { Program } from '../../../domain/cluster/host/programs.ts';
import { observedAt } from '../observations.ts';

/** By default, the flag `--ID=1` was just added to the API server's manifest. */
export function difference(id: string, fields: Partial<Difference> = {}): Difference {
  const [program = 'kube-apiserver'] = fields.readBy ?? [];
  return {
    id,
    path: `/etc/kubernetes/manifests/${program}.yaml`,
    sha256: 'now',
    readBy: [program],
    at: observedAt,
    reference: 'installer',
    change: 'added',
    setting: `--${id}`,
    found: [`- --${id}=1`],
    expected: [],
    correction: 'only this is changed',
    ...fields,
  };
}

export function missingFile(program: Program, path: string): Difference {
  return {
    id: 'missing',
    path,
    sha256: 'missing',
    readBy: [program],
    reference: 'installer',
    change: 'removed',
    defect: 'is missing',
    found: [],
    expected: [],
    correction: 'the file is written again',
  };
}
