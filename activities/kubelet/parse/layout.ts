import type { KubeletEvidence, LocalIssuer } from '../../../domain/cluster/observation.ts';
import { hash, requireValue, type Values } from '../../connections/node/script-values.ts';
import { redact, verbatim } from '../../redact.ts';

/** Parses what only a kubeadm node reports: its configurable paths, and the CA that it holds. */
export function parseLayout(
  values: Values,
): Pick<KubeletEvidence, 'paths' | 'runtimeUnit' | 'etcdWouldStartEmpty' | 'signsCsrs' | 'issuer'> {
  if (values['paths.kubeconfig'] === undefined) return {};
  const text = (key: string) => verbatim(requireValue(values, key));
  return {
    paths: {
      kubeconfig: text('paths.kubeconfig'),
      bootstrap: text('paths.bootstrap'),
      clientCertificate: text('paths.clientCertificate'),
    },
    runtimeUnit: text('runtimeUnit'),
    ...(values['etcdWouldStartEmpty'] === 'yes' && { etcdWouldStartEmpty: true }),
    ...(values['signsCsrs'] !== undefined && { signsCsrs: values['signsCsrs'] === 'yes' }),
    ...(values['issuer.state'] !== undefined && { issuer: parseIssuer(values) }),
  };
}

function parseIssuer(values: Values): LocalIssuer {
  const field = (name: string) => requireValue(values, `issuer.${name}`);
  const hashOf = (name: string) => hash(field(name), `issuer.${name}`);
  const state = field('state');
  if (state === 'external' || state === 'expired' || state === 'damaged')
    return { state, fault: redact(field('fault'), 300) };
  if (state !== 'usable') throw new Error(`issuer.state: '${redact(state, 40)}' is not a valid state`);
  return {
    state,
    path: verbatim(field('path')),
    sha256: hashOf('sha256'),
    endpoint: { server: verbatim(field('server')), caSha256: hashOf('caSha256') },
    kubeconfigSha256: field('kubeconfigSha256') === 'missing' ? 'missing' : hashOf('kubeconfigSha256'),
  };
}
