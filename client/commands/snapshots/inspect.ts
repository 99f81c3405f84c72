import { checkCopy, type CopyCheck } from '../../../worker/storage/copies.ts';
import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { viewOf } from '../../runs/run-view.ts';
import { printResult } from '../../terminal/output.ts';
import { type CopyOptions, findCopies, readIdentities, selectCopies, whileReading } from './find-copies.ts';
import { renderCheck, renderCopies } from './render.ts';

export async function listCopies(context: Context, cluster: string, options: CopyOptions): Promise<ExitCode> {
  using found = await findCopies(context, cluster, options);
  const data = found.copies.map(({ path, key, record, fault }) => ({
    path,
    ...(record ?? { cluster, run: key.run, time: key.time }),
    ...(fault && { damaged: true, fault }),
  }));
  await printResult(context, { data, text: () => renderCopies(found, viewOf(context)) });
  return found.copies.some(({ fault }) => fault) ? exitCodes.findings : exitCodes.done;
}

export async function verifyCopies(
  context: Context,
  cluster: string,
  options: CopyOptions & { identity?: string },
): Promise<ExitCode> {
  const keys = options.identity === undefined ? [] : await readIdentities(options.identity);
  using found = await findCopies(context, cluster, options);
  const copies = selectCopies(found, options.run);
  const checks: ({ path: string } & CopyCheck)[] = [];
  for (const copy of copies) {
    const doing = `Verifying ${checks.length + 1} of ${copies.length}`;
    const check = copy.fault
      ? { opened: false, faults: [copy.fault.reason] }
      : await whileReading(context, doing, copy, (onProgress) => checkCopy(copy, keys, onProgress));
    checks.push({ path: copy.path, ...check });
  }
  await printResult(context, { data: checks, text: () => checks.map(renderCheck).join('\n') });
  return checks.every(({ faults }) => faults.length === 0) ? exitCodes.done : exitCodes.findings;
}
