import { notLoaded } from '../../../cluster/host/kubeadm-certificates.ts';
import type { LoggedError } from '../../../cluster/host/programs.ts';
import type { MasterObservation } from '../../../cluster/observation.ts';
import { valueOf } from '../../../cluster/reading.ts';

/** The certificates that changed after the component that reads them had started. */
export function notLoadedOn(master: MasterObservation) {
  const containers = valueOf(master.programs)?.containers ?? [];
  return notLoaded(
    valueOf(master.host)?.certificates ?? [],
    (component) => containers.find(({ name, running }) => running && name === component)?.startedAt,
  ).map(({ certificate, component }) => ({ master, certificate, component }));
}

/** What those components log once the API server rejects their previous certificate. */
export function oldCredentialErrors(master: MasterObservation): LoggedError[] {
  const outdated = new Set<string>(notLoadedOn(master).map(({ component }) => component));
  return (valueOf(master.programs)?.errors ?? []).filter(
    ({ program, message }) => outdated.has(program) && /Unauthorized|provide credentials/.test(message),
  );
}
