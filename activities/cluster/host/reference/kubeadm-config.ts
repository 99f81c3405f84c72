import { isIP } from 'node:net';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { canonicalHost } from '../../../../domain/cluster/etcd/addresses.ts';
import { components } from '../../../../domain/cluster/host/programs.ts';
import { manifestOf, type Settings } from './settings.ts';
import { lastWorkingPod } from './stored-objects.ts';

/** The input with which kubeadm would set up this master today. */
export interface KubeadmConfig {
  /** The cluster stores none, so kubeadm's defaults stand in for it. */
  isGuessed: boolean;
  pki: string;
  /** The API server on this master, and the cluster's endpoint. */
  localServer: string;
  server: string;
  /** The names that the API server's certificate must have. */
  serverNames: string[];
  hasLocalEtcd: boolean;
  /** `moreNames`: further names for the API server's certificate. */
  text: (moreNames?: string[]) => string;
}

const clusterSchema = z.looseObject({
  apiVersion: z.string(),
  // Without a version, kubeadm would ask the internet for the newest.
  kubernetesVersion: z.string().regex(/^v\d/),
  certificatesDir: z
    .string()
    .regex(/^\/[\w./-]+$/)
    .default('/etc/kubernetes/pki'),
  controlPlaneEndpoint: z.string().optional(),
  apiServer: z.looseObject({ certSANs: z.array(z.string()).default([]) }).prefault({}),
  etcd: z.looseObject({ external: z.unknown().optional() }).optional(),
});

const sockets: Record<string, string> = { crio: 'crio/crio.sock', 'cri-docker': 'cri-dockerd.sock' };

/** Throws if the master's version or address cannot be determined. */
export function kubeadmConfigOf(
  settings: Settings,
  master: { name: string; address: string },
): KubeadmConfig {
  const { clusterConfiguration, kubeletConfiguration, patches } = settings;
  // Any single occurrence of a value may be the mistake, so the most common value in the manifests and the last working
  // pods is used.
  const texts = components.map((component) =>
    [manifestOf(settings, component)?.text, lastWorkingPod(settings.objects, component)?.command]
      .flat()
      .join('\n'),
  );
  const cluster = clusterOf(settings, texts);
  const advertiseAddress = addressOf(settings, texts, master.address);
  const ports = /(?:--secure-port=|\b(?:containerPort|port): |\.endpoint: .*:)(\d+)/g;
  const bindPort = Number(mostCommon(texts.slice(1, 2), ports) ?? 6443);
  const init = {
    apiVersion: cluster.apiVersion,
    kind: 'InitConfiguration',
    localAPIEndpoint: { advertiseAddress, bindPort },
    nodeRegistration: { name: master.name, criSocket: socketOf(settings.runtime) },
    ...(patches && { patches: { directory: patches } }),
  };
  const local = isIP(advertiseAddress) === 6 ? `[${advertiseAddress}]` : advertiseAddress;
  const [, host = local, port = bindPort] =
    /^(.+?)(?::(\d+))?$/.exec(cluster.controlPlaneEndpoint ?? '') ?? [];
  const { apiServer } = cluster;
  return {
    isGuessed: clusterConfiguration === undefined,
    pki: cluster.certificatesDir.replace(/\/$/, ''),
    localServer: `https://${local}:${bindPort}`,
    server: `https://${host}:${port}`,
    serverNames: [...new Set([advertiseAddress, host.replaceAll(/[[\]]/g, ''), 'kubernetes.default.svc'])],
    hasLocalEtcd: cluster.etcd?.external === undefined,
    text: (moreNames = []) =>
      [
        stringify(init, { version: '1.1' }),
        stringify(
          {
            ...cluster,
            apiServer: { ...apiServer, certSANs: [...new Set([...apiServer.certSANs, ...moreNames])] },
          },
          { version: '1.1', lineWidth: 0 },
        ),
        ...(kubeletConfiguration ? [kubeletConfiguration] : []),
      ].join('---\n'),
  };
}

function clusterOf(settings: Settings, texts: string[]): z.infer<typeof clusterSchema> {
  const { clusterConfiguration: stored } = settings;
  const cluster = clusterSchema.parse(stored === undefined ? guessedCluster(settings, texts) : parse(stored));
  if (cluster.etcd?.external !== undefined || !runsEtcdElsewhere(settings)) return cluster;
  return { ...cluster, etcd: { external: externalEtcdOf(settings, texts) } };
}

function guessedCluster({ changes }: Settings, texts: string[]): object {
  const image = /image: (\S+)\/kube-[a-z-]+:(v[\d.]+)/g;
  const kubernetesVersion = mostCommon(texts, image, 2);
  if (kubernetesVersion === undefined)
    throw new Error("kubeadm's stored configuration was not found, and no manifest shows the version");
  const minor = Number(changes.current.versions.kubeadm?.split('.')[1]);
  return {
    apiVersion: `kubeadm.k8s.io/${minor < 31 ? 'v1beta3' : 'v1beta4'}`,
    kind: 'ClusterConfiguration',
    kubernetesVersion,
    imageRepository: mostCommon(texts, image),
    certificatesDir: mostCommon(texts, /--(?:client-ca|root-ca|cluster-signing-cert)-file=(\S+)\/ca\.crt/g),
  };
}

/**
 * Whether the master itself shows that etcd is not a static pod. A generated manifest would then start a second etcd.
 * The API server's flags alone do not overrule a stored configuration or local data: the manifest may have been lost.
 */
function runsEtcdElsewhere({ hasEtcdUnit, externalEtcd, clusterConfiguration, etcdData }: Settings): boolean {
  return (
    hasEtcdUnit || (externalEtcd.length > 0 && clusterConfiguration === undefined && etcdData.length === 0)
  );
}

function externalEtcdOf({ externalEtcd }: Settings, texts: string[]): object {
  return {
    endpoints: externalEtcd,
    caFile: mostCommon(texts, /--etcd-cafile=(\S+)/g),
    certFile: mostCommon(texts, /--etcd-certfile=(\S+)/g),
    keyFile: mostCommon(texts, /--etcd-keyfile=(\S+)/g),
  };
}

function addressOf({ changes }: Settings, texts: string[], sshAddress: string): string {
  const own = changes.current.addresses;
  const written = mostCommon(
    texts,
    /advertise-(?:address=|address\.endpoint: |(?:client|peer)-urls(?:=|: )https:\/\/)'?\[?((?:\d+\.){3}\d+|[\da-f]*:[\da-f:]*:[\da-f]+)/g,
  );
  const address = canonicalHost(written ?? sshAddress);
  if (isIP(address) !== 0 && (own?.includes(address) ?? true)) return address;
  throw new Error(`the machine does not have the address ${address}, for which it is configured`);
}

/** Returns the runtime's standard socket. A nonstandard one is not used, because it may be the mistake. */
function socketOf({ name, endpoint }: Settings['runtime']): string {
  const usual = sockets[name] ?? 'containerd/containerd.sock';
  return endpoint === `unix:///run/${usual}` ? endpoint : `unix:///var/run/${usual}`;
}

function mostCommon(texts: string[], pattern: RegExp, group = 1): string | undefined {
  const values = [...texts.join('\n').matchAll(pattern)].map((match) => match[group]);
  const groups = [...Map.groupBy(values, (value) => value).values()];
  return groups.toSorted((one, other) => other.length - one.length)[0]?.[0];
}
