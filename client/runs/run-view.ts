import { runLink } from '../../domain/pages/run-link.ts';
import type { Context } from '../context.ts';
import type { Gateway, RunRef, TemporalTarget } from '../gateway.ts';
import type { View } from '../render/view.ts';
import { styleOf } from '../terminal/output.ts';

export function viewOf(context: Context, gateway?: Gateway, run?: RunRef): View {
  const page = gateway && run && runPage(gateway.place, run);
  return { now: context.io.now(), wide: context.options.output === 'wide', style: styleOf(context), page };
}

/** The run's Web UI page, with its plan, status and approval JSON; undefined if the Web UI URL is unknown. */
export function runPage({ webUi, namespace }: TemporalTarget, run: RunRef): string | undefined {
  return webUi === undefined ? undefined : runLink({ webUi, namespace }, run);
}
