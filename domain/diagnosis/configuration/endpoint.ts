import { hostOf } from '../../cluster/etcd/addresses.ts';
import type { Program } from '../../cluster/host/programs.ts';
import type { MasterObservation } from '../../cluster/observation.ts';
import { type Evidence, valueOf } from '../../cluster/reading.ts';
import { shellWord } from '../../shell.ts';
import { loggedBy } from '../causes/own-errors.ts';
import type { Occurrence } from '../definition.ts';
import { respondsLocally } from '../programs.ts';

/** Explains why the programs on a master cannot reach an API server that works. */

export function failedLookups(server: string, masters: MasterObservation[], program: Program): Evidence[] {
  return masters.flatMap((master) =>
    loggedBy(master, program, ({ message }) => /lookup ([\w.-]+)/.exec(message)?.[1] === hostOf(server)),
  );
}

export function explainUnresolvedName(
  server: string,
  masters: MasterObservation[],
): Partial<Occurrence> | undefined {
  const errors = (['kubelet', 'kube-controller-manager', 'kube-scheduler'] as const)
    .flatMap((program) => failedLookups(server, masters, program))
    .slice(0, 1);
  if (errors.length === 0) return undefined;
  const name = hostOf(server);
  return {
    misconfiguration: {
      kind: 'endpoint-unresolved',
      unit: 'kubelet',
      name,
      port: Number(new URL(server).port || 443),
    },
    errors,
    headline: "the API endpoint's name does not resolve",
    sentence: `the API server responds, but its clients cannot resolve ${name}`,
    fix: 'Restore the name in DNS or in /etc/hosts. cloud-init can rewrite that file at every boot.',
    commands: [`getent hosts ${shellWord(name)}`, 'sudoedit /etc/hosts'],
  };
}

/**
 * Explains why a kubelet cannot reach the API although the local API server responds. A failed DNS lookup is blamed on
 * the endpoint only if this is the only master, because the name may still resolve on the others.
 */
export function explainCutOff(
  master: MasterObservation,
  isOnlyMaster: boolean,
): Partial<Occurrence> | undefined {
  const { kubeconfig, identity } = valueOf(master.kubelet) ?? {};
  if (kubeconfig?.state !== 'present' || identity?.accepted === 'yes') return undefined;
  if (!respondsLocally(master, 'kube-apiserver')) return undefined;
  const { server } = kubeconfig;
  const file = valueOf(master.host)?.changes?.files.find(
    ({ role, readBy, diff }) => role === 'kubeconfig' && readBy.includes('kubelet') && diff,
  )?.path;
  if (file === undefined) return isOnlyMaster ? explainUnresolvedName(server, [master]) : undefined;
  return {
    misconfiguration: { kind: 'server-changed', unit: 'kubelet', file },
    sentence: `on ${master.name}, the server in ${file} was changed to ${server}, which the kubelet cannot reach`,
    fix: 'Correct the server, then restart the kubelet.',
    commands: [`sudoedit ${shellWord(file)}`, 'sudo systemctl restart kubelet'],
  };
}
