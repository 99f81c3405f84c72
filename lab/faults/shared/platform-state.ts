import { hasOperators } from '../../../lib/lab-variants.ts';
import type { Lab } from '../../handle.ts';
import type { Fault, FaultOptions } from '../fault.ts';

export interface PlatformState extends Pick<Fault, 'name' | 'sentence' | 'symptom' | 'heal'> {
  to: (lab: Lab, node: string, options: FaultOptions) => Promise<unknown>;
  back: (lab: Lab, node: string, options: FaultOptions) => Promise<unknown>;
}

/** A fault that only changes recorded state: platform objects, or the settings of the stand-in operators. */
export function platformState({ to, back, ...texts }: PlatformState): Fault {
  const on = (work: PlatformState['to']) => async (lab: Lab, node: string, options: FaultOptions) => {
    if (!hasOperators(lab.platform)) {
      throw new Error(
        'This fault needs platform objects. Start the lab with `cpr lab up --platform main` or `4.16`.',
      );
    }
    await work(lab, node, options);
  };
  return { ...texts, break: on(to), healByForce: on(back) };
}
