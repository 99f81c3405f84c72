import type { ApiFaults } from '../../domain/cluster/kubelet-evidence.ts';
import { certificateFault } from '../../domain/kubelet-auth-recovery/proof.ts';
import type { KubeletExamined } from '../../domain/kubelet-restart/look.ts';
import { count, linesOf, need, time, type Values } from '../connections/node/script-values.ts';
import { parseClientCertificate, parseUnit } from '../kubelet/parse/kubelet.ts';
import { redact, verbatim } from '../redact.ts';

const healthz = ['answers', 'refused', 'silent'] as const;
const runtimeStates = ['answers', 'silent', 'stopped'] as const;
const faults = [
  'dns',
  'timedOut',
  'refused',
  'unroutable',
  'certificate',
  'deadConnection',
] as const satisfies (keyof ApiFaults)[];

/** Throws an Error that names the missing or inconclusive value; the entire observation is then discarded. */
export function parseExamined(values: Values, node: string): KubeletExamined {
  const unit = need(values, 'unit');
  const nodeTime = time(need(values, 'nodeTime'), 'nodeTime');
  const fault = certificateFault(parseClientCertificate(values), node, nodeTime);
  return {
    nodeTime,
    unit: { ...parseUnit(unit), loadState: verbatim(/^LoadState=(.*)$/m.exec(unit)?.[1] ?? '', 40) },
    healthz: oneOf(healthz, need(values, 'healthz'), 'port 10248'),
    runtime: {
      unit: verbatim(need(values, 'runtime.unit'), 40),
      state: oneOf(runtimeStates, need(values, 'runtime.state'), 'the container runtime'),
    },
    ...parseProcess(values),
    api: parseApi(values),
    ...(fault === undefined ? {} : { certificateFault: fault }),
    disk: {
      path: verbatim(need(values, 'disk.path')),
      freeBytes: count(need(values, 'disk.free'), 'disk.free'),
      writable: need(values, 'disk.writable') === 'yes',
    },
    traces: linesOf(need(values, 'traces'))
      .slice(0, 20)
      .map((line) => redact(line, 300)),
  };
}

function oneOf<T extends string>(words: readonly T[], word: string, what: string): T {
  const known = words.find((each) => each === word);
  if (known === undefined) throw new Error(`${what}: ${redact(word, 100)}`);
  return known;
}

function parseProcess(values: Values): Pick<KubeletExamined, 'process'> {
  const [, state, threads] = /^State:(\w)\nThreads:(\d{1,6})$/.exec(values['process'] ?? '') ?? [];
  if (state === undefined) return {};
  const stuckIn = linesOf(need(values, 'stuckIn')).slice(0, 10);
  return { process: { state, threads: Number(threads), stuckIn: stuckIn.map((line) => redact(line, 200)) } };
}

function parseApi(values: Values): KubeletExamined['api'] {
  const accepted = need(values, 'api.accepted');
  if (accepted === 'yes' || accepted === 'rejected') return { accepted };
  const fault = faults.find((each) => each === values['api.fault']);
  const detail = redact(values['api.detail'] ?? '', 200);
  return { accepted: 'unknown', ...(fault && { fault }), detail };
}
