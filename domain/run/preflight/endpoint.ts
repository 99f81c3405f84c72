import type { ClusterEntry, Kubeconfig } from '../../cluster/kubelet/evidence.ts';
import { mastersGroup } from '../../cluster/kubelet/identity.ts';
import { pathsOf } from '../../cluster/kubelet/names.ts';
import type { MasterObservation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { isSingleNode } from '../../cluster/topology.ts';
import { platformOf } from '../../platform/index.ts';
import { type CommonRefusal, type PreflightFailure, preflightFailure } from '../refusals.ts';
import type { Situation } from './masters.ts';

/** The server and CA for a new bootstrap kubeconfig, and the file on the node that supplies them. */
export interface Endpoint {
  server: string;
  caSha256: string;
  source: string;
}

type EndpointInput = Pick<Situation, 'observation' | 'target'>;

/** The server and CA that the kubelet will use after its recovery. */
export function endpointFor(input: EndpointInput): Endpoint | PreflightFailure<CommonRefusal> {
  const { apiServerUsesLocalMember } = platformOf(input.observation).members;
  return apiServerUsesLocalMember ? ownEndpoint(input) : sharedEndpoint(input);
}

/** Each master's kubelet may use its own API server, so there is nothing to compare. */
function ownEndpoint(input: EndpointInput): Endpoint | PreflightFailure<CommonRefusal> {
  const kubelet = valueOf(input.target.kubelet);
  const entry =
    kubelet?.issuer?.state === 'usable' ? kubelet.issuer.endpoint : clusterEntryOf(kubelet?.kubeconfig);
  if (!entry || !isValid({ ...entry, tlsServerName: '' }))
    return mismatchOf(input, `no file on ${input.target.name} specifies a usable server and CA`);
  return { server: entry.server, caSha256: entry.caSha256, source: pathsOf(kubelet).kubeconfig };
}

/**
 * The new bootstrap kubeconfig takes its server and CA from the node's own kubeconfig. They must match the other
 * masters, or a node with a dead address would keep it. If the kubeconfig is missing or must be removed because it has
 * cluster-admin, the kubelet regenerates it from the bootstrap kubeconfig, so that file is tried first.
 */
function sharedEndpoint(input: EndpointInput): Endpoint | PreflightFailure<CommonRefusal> {
  const { target } = input;
  const kubelet = valueOf(target.kubelet);
  const others = serversOfOthers(input);
  const mismatch = (because: string) => mismatchOf(input, because);
  const paths = pathsOf(kubelet);
  const candidates: [string, ClusterEntry | undefined][] = willBeRegenerated(input)
    ? [
        [paths.bootstrap, clusterEntryOf(kubelet?.bootstrap.file)],
        ...(kubelet?.adminKubeconfigs ?? []).map((file): [string, ClusterEntry] => [file.path, file]),
      ]
    : [[paths.kubeconfig, clusterEntryOf(kubelet?.kubeconfig)]];
  const usable = candidates.flatMap(([source, form]) => (form && isValid(form) ? [{ source, form }] : []));
  if (usable.length === 0) return mismatch(`no file on ${target.name} specifies a usable server and CA`);
  if (others.length === 0 && !isSingleNode(input.observation.masters))
    return mismatch('could not determine which server the kubelet should use');
  const agreed = usable.find(({ form }) => isUsable(form, input));
  if (agreed) return { server: agreed.form.server, caSha256: agreed.form.caSha256, source: agreed.source };
  return mismatch(
    `the kubelets use different servers; ${target.name} uses ${usable[0]?.form.server ?? 'none'}`,
  );
}

/** For a healthy kubelet's bootstrap kubeconfig: the server and CA must come from the kubelet's own kubeconfig. */
export function checkEndpoint(input: EndpointInput): PreflightFailure<CommonRefusal> | undefined {
  const endpoint = endpointFor(input);
  if ('reason' in endpoint) return endpoint;
  return endpoint.source === pathsOf(valueOf(input.target.kubelet)).kubeconfig
    ? undefined
    : mismatchOf(input, `${input.target.name} has no kubeconfig of its own`);
}

/** Whether the entry is valid for a kubelet kubeconfig and points to the server that the other masters use. */
export function isUsable(form: ClusterEntry, input: EndpointInput): boolean {
  const others = serversOfOthers(input);
  if (!isValid(form)) return false;
  if (isSingleNode(input.observation.masters)) return isOwnServer(form, input);
  return others.length > 0 && others.every((server) => server === form.server);
}

/** A single node has only its own kubeconfig to compare with. Its admin kubeconfigs for localhost are never used. */
function isOwnServer({ server }: ClusterEntry, input: EndpointInput): boolean {
  const own = clusterEntryOf(valueOf(input.target.kubelet)?.kubeconfig);
  if (own && !willBeRegenerated(input)) return server === own.server;
  return !/^https:\/\/localhost[:/-]/.test(server);
}

function mismatchOf({ observation }: EndpointInput, because: string): PreflightFailure<CommonRefusal> {
  const evidence = observation.masters.map((master) => ({
    fact: serverFact(master),
    source: master.kubelet.source,
  }));
  return preflightFailure('EndpointMismatch', because, evidence);
}

function willBeRegenerated({ target }: EndpointInput): boolean {
  const kubeconfig = valueOf(target.kubelet)?.kubeconfig;
  if (!kubeconfig || kubeconfig.state === 'missing') return true;
  return kubeconfig.state === 'present' && (kubeconfig.embeddedOrganizations ?? []).includes(mastersGroup);
}

function serversOfOthers({ observation, target }: EndpointInput) {
  return observation.masters
    .filter((master) => master.name !== target.name && master.kubelet.known)
    .filter((master) => !willBeRegenerated({ observation, target: master }))
    .map((master) => {
      const form = clusterEntryOf(valueOf(master.kubelet)?.kubeconfig);
      return form && isValid(form) ? form.server : undefined;
    });
}

function clusterEntryOf(file: Kubeconfig | undefined): ClusterEntry | undefined {
  return file?.state === 'present' ? file : undefined;
}

function isValid({ server, caSha256, tlsServerName = '' }: ClusterEntry): boolean {
  return /^https:\/\/[^/\s]+\/?$/.test(server) && /^[0-9a-f]{64}$/.test(caSha256) && tlsServerName === '';
}

function serverFact(master: MasterObservation): string {
  const kubeconfig = valueOf(master.kubelet)?.kubeconfig;
  if (kubeconfig?.state !== 'present')
    return `kubeconfig on ${master.name}: ${kubeconfig?.state ?? 'not inspected'}`;
  return `kubeconfig on ${master.name}: server ${kubeconfig.server}, CA SHA-256 ${kubeconfig.caSha256}`;
}
