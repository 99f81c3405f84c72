import { certificateFault } from '../../domain/runbooks/kubelet-auth-recovery/postconditions.ts';
import type { InspectedKubelet } from '../../domain/runbooks/kubelet-restart/observation.ts';
import { count, linesOf, requireValue, time, type Values } from '../connections/node/script-values.ts';
import { parseClientCertificate, parseUnit } from '../kubelet/parse/kubelet.ts';
import { faultNames } from '../kubelet/parse/log.ts';
import { redact, verbatim } from '../redact.ts';

const healthz = ['answers', 'refused', 'silent'] as const;
const runtimeStates = ['answers', 'silent', 'stopped'] as const;

/** Throws an Error that names the missing or inconclusive value; the entire observation is then discarded. */
export function parseExamined(values: Values, node: string): InspectedKubelet {
  const unit = requireValue(values, 'unit');
  const nodeTime = time(requireValue(values, 'nodeTime'), 'nodeTime');
  const fault = certificateFault(parseClientCertificate(values), node, nodeTime);
  const { hang = '' } = values;
  return {
    nodeTime,
    unit: { ...parseUnit(unit), loadState: verbatim(/^LoadState=(.*)$/m.exec(unit)?.[1] ?? '', 40) },
    healthz: oneOf(healthz, requireValue(values, 'healthz'), 'port 10248'),
    runtime: {
      unit: verbatim(requireValue(values, 'runtime.unit'), 40),
      state: oneOf(runtimeStates, requireValue(values, 'runtime.state'), 'the container runtime'),
    },
    ...(/^[\w:/,-]{1,200}$/.test(hang) && { hang }),
    ...parseProcess(values),
    api: parseApi(values),
    ...(fault === undefined ? {} : { certificateFault: fault }),
    disk: {
      path: verbatim(requireValue(values, 'disk.path')),
      freeBytes: count(requireValue(values, 'disk.free'), 'disk.free'),
      writable: requireValue(values, 'disk.writable') === 'yes',
    },
    traces: linesOf(requireValue(values, 'traces'))
      .slice(0, 20)
      .map((line) => redact(line, 300)),
  };
}

function oneOf<T extends string>(allowed: readonly T[], value: string, what: string): T {
  const known = allowed.find((each) => each === value);
  if (known === undefined) throw new Error(`${what}: ${redact(value, 100)}`);
  return known;
}

function parseProcess(values: Values): Pick<InspectedKubelet, 'process'> {
  const [, state, threads] = /^State:(\w)\nThreads:(\d{1,6})$/.exec(values['process'] ?? '') ?? [];
  if (state === undefined) return {};
  const stuckIn = linesOf(requireValue(values, 'stuckIn')).slice(0, 10);
  return { process: { state, threads: Number(threads), stuckIn: stuckIn.map((line) => redact(line, 200)) } };
}

function parseApi(values: Values): InspectedKubelet['api'] {
  const accepted = requireValue(values, 'api.accepted');
  const detail = redact(values['api.detail'] ?? '', 200);
  if (accepted === 'yes' || accepted === 'rejected') return { accepted, ...(detail !== '' && { detail }) };
  const fault = faultNames.find((each) => each === values['api.fault']);
  return { accepted: 'unknown', ...(fault && { fault }), detail };
}
