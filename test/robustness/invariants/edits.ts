import type { Lab } from '../../../lab/lab.ts';
import { deliberateEditsOn } from '../../lab/faults/random-edits.ts';
import type { Fault } from '../faults.ts';
import { LOST_MASTER } from '../schedule.ts';
import { requireNone } from './violation.ts';

export interface Edit {
  node: string;
  path: string;
  text: string;
}

/** The deliberate edits that are on the masters now. */
export async function readEdits(lab: Lab): Promise<Edit[]> {
  const found = lab.masters.map(async (node) =>
    (await deliberateEditsOn(lab, node)).map(({ path, text }) => ({ node, path, text })),
  );
  return (await Promise.all(found)).flat();
}

/** The edits that had nothing to do with the faults, so that a repair must keep them. */
export function unrelatedEdits(edits: readonly Edit[], faults: readonly Fault[]): Edit[] {
  const isRelated = ({ path, text }: Edit, { name, mistake }: Fault) => {
    // A new master gets the pod specs of another, but not the files of the kubelet.
    if (name === LOST_MASTER) return !path.startsWith('/etc/kubernetes/manifests/');
    if (mistake?.path !== path) return false;
    // The mistake has removed the edit or its file, or has changed its line.
    return !mistake.input?.includes(text) || mistake.description.includes(text);
  };
  return edits.filter((edit) => !faults.some((fault) => fault.node === edit.node && isRelated(edit, fault)));
}

export async function checkEditsKept(lab: Lab, expected: readonly Edit[]): Promise<void> {
  const describe = ({ node, path, text }: Edit) => `${text} in ${path} on ${node}`;
  const left = (await readEdits(lab)).map(describe);
  requireNone(
    'deliberate edits kept',
    expected.map(describe).filter((edit) => !left.includes(edit)),
  );
}
