import { faultNamed } from '../../lab/faults/index.ts';
import { drawMistake, type Mistake } from '../../lab/faults/random/mistakes.ts';
import { filesOf, makeMistake, undoMistake } from '../../lab/faults/random/random-edit.ts';
import { powerOff } from '../../lab/faults/shared/power.ts';
import { silentProgress } from '../../lib/progress.ts';
import { succeeds } from '../../lib/wait.ts';
import { untilWorking } from '../lab/faults/random-edits.ts';
import { type InjectedFault, LOST_MASTER, RANDOM_EDIT } from './schedule.ts';
import type { Session } from './session.ts';

export interface Fault extends InjectedFault {
  /** What a random edit has changed. */
  mistake?: Mistake;
}

/** About half of all mistakes are harmless. */
const MAX_MISTAKES = 15;
/** As in test/lab/campaigns/random-edits.test.ts. */
const BROKEN_MS = 50_000;
const KUBEADM_CONFIG = '/api/v1/namespaces/kube-system/configmaps/kubeadm-config';

export async function inject(session: Session, fault: InjectedFault): Promise<Fault> {
  const { lab, signal, log } = session;
  const { name, node } = fault;
  if (name === RANDOM_EDIT) return { ...fault, mistake: await makeHarmfulMistake(session, fault) };
  if (name === LOST_MASTER) await powerOff(lab, [node]);
  else await faultNamed(name).break(lab, node, { progress: silentProgress(), signal });
  log(`injected ${name}`);
  return fault;
}

/** Makes the mistakes of consecutive seeds in configuration files, until one breaks the master. */
async function makeHarmfulMistake(
  { lab, signal, log }: Session,
  { node, seed = 0 }: InjectedFault,
): Promise<Mistake> {
  // No program on the master reads an administrator's kubeconfig, so a mistake there would only cost time.
  const files = (await filesOf(lab, node)).filter(
    ({ path, text }) => text?.startsWith('-----BEGIN') === false && !path.endsWith('admin.conf'),
  );
  for (let count = 0; count < MAX_MISTAKES; count++) {
    signal.throwIfAborted();
    const mistake = drawMistake(files, seed + count);
    await makeMistake(lab, node, mistake);
    // A single master also works with an empty database.
    const isHarmless =
      (await untilWorking(lab, node, BROKEN_MS)) === undefined &&
      (await succeeds(lab.api.get(KUBEADM_CONFIG)));
    log(`${isHarmless ? 'harmless' : 'injected'}: ${mistake.description}`);
    if (!isHarmless) return mistake;
    await undoMistake(lab, node);
  }
  throw new Error(`None of ${MAX_MISTAKES} mistakes broke ${node}.`);
}
