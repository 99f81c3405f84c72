import type { ApiFaults, JournalCounts, KubeletEvidence } from '../../../../domain/cluster/observation.ts';
import { redact } from '../../../common/redact.ts';
import { count, linesOf, requireValue, type Values } from '../../../connections/node/script-values.ts';

const journalNames = [
  'anonymousForbidden',
  'clientCertificateUnreadable',
  'clientCertificateExpired',
  'bootstrapFileMissing',
  'csrRejected',
  'exitingServerResponsive',
  'waitingServerNotResponsive',
  'corruptPem',
  'certificateRotated',
  'apiUnreachable',
  'serverCertificateUntrusted',
] as const;

export const faultNames = [
  'dns',
  'timedOut',
  'refused',
  'unroutable',
  'certificate',
  'deadConnection',
] as const;

/** Parses kubelet log counts computed on the node. Older scripts do not count API faults. */
export function parseLog(values: Values): Pick<KubeletEvidence, 'journal' | 'apiFaults'> {
  const sent = new Map(
    linesOf(requireValue(values, 'journal')).map((line) => redact(line, 300).split('=') as [string, string]),
  );
  const counted = (names: readonly string[], prefix = '') =>
    Object.fromEntries(names.map((name) => [name, count(sent.get(`${prefix}${name}`) ?? '0', name)]));
  return {
    journal: {
      ...(values['journalCounted'] === 'yes' ? {} : { incomplete: true as const }),
      windowMinutes: count(requireValue(values, 'journalWindow'), 'journalWindow'),
      ...(counted(journalNames) as Omit<JournalCounts, 'windowMinutes' | 'incomplete'>),
    },
    ...(values['faultsCounted'] === 'yes' ? { apiFaults: counted(faultNames, 'api.') as ApiFaults } : {}),
  };
}
