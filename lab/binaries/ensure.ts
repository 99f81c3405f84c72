import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TaskOptions } from '../../lib/progress.ts';
import { DEFAULT_KUBERNETES } from '../../lib/lab-variants.ts';
import { cachedBuild, type CachedBuild, ensureBuilt, moduleVersion } from '../../lib/install/go.ts';

const KUBERNETES = { '1.34': join(import.meta.dirname, 'kubernetes'), '1.37': join(import.meta.dirname, 'kubernetes-1.37') };
const TOOLS = join(import.meta.dirname, 'tools');
const CRICTL = join(import.meta.dirname, 'crictl');
const CRI_O = join(import.meta.dirname, 'cri-o');
const ETCD = { '3.6': join(import.meta.dirname, 'etcd'), '3.7': join(import.meta.dirname, 'etcd-3.7') };
const TEMPORAL_SERVER = join(import.meta.dirname, 'temporal-server');

/** The Kubernetes binaries that the lab runs. */
export const KUBERNETES_COMMANDS = [
  'kube-apiserver',
  'kube-controller-manager',
  'kubelet',
  'kubectl',
  'kube-scheduler',
  'kubeadm',
] as const;
/** The lab's own binaries: the pause container and the etcd readiness server on port 9980. */
const OWN_COMMANDS = ['pause', 'etcd-readyz'] as const;

export async function kubernetesVersion(minor: keyof typeof KUBERNETES = DEFAULT_KUBERNETES): Promise<string> {
  return moduleVersion(KUBERNETES[minor], 'k8s.io/kubernetes');
}

export async function kubernetesBuild(minor: keyof typeof KUBERNETES = DEFAULT_KUBERNETES): Promise<CachedBuild> {
  const version = await kubernetesVersion(minor);
  return cachedBuild(`kubernetes-${version}`, {
    what: `Kubernetes ${version}`,
    module: KUBERNETES[minor],
    packages: KUBERNETES_COMMANDS.map((name) => `k8s.io/kubernetes/cmd/${name}`),
    variables: versionVariables(version),
    mainModule: `k8s.io/kubernetes@${version}`,
    // Measured: the unpacked module sources plus their downloaded archives.
    moduleBytes: 700_000_000,
    usually: '5 min on 2 cores',
  });
}

export async function toolsBuild(): Promise<CachedBuild> {
  const sources = OWN_COMMANDS.map((name) => readFile(join(TOOLS, name, 'main.go')));
  return cachedBuild(
    'tools',
    {
      what: "the lab's own tools",
      module: TOOLS,
      packages: OWN_COMMANDS.map((name) => `./${name}`),
      variables: {},
      usually: '5 s',
    },
    await Promise.all(sources),
  );
}

export async function crictlBuild(): Promise<CachedBuild> {
  const version = await moduleVersion(CRICTL, 'sigs.k8s.io/cri-tools');
  return cachedBuild(`crictl-${version}`, {
    what: `crictl ${version}`,
    module: CRICTL,
    packages: ['sigs.k8s.io/cri-tools/cmd/crictl'],
    variables: { 'sigs.k8s.io/cri-tools/pkg/version.Version': version },
    usually: '90 s on 2 cores',
  });
}

/** Built without cgo, and therefore without seccomp and SELinux. */
export async function crioBuild(): Promise<CachedBuild> {
  const version = await moduleVersion(CRI_O, 'github.com/cri-o/cri-o');
  return cachedBuild(`cri-o-${version}`, {
    what: `CRI-O ${version}`,
    module: CRI_O,
    packages: ['github.com/cri-o/cri-o/cmd/crio'],
    variables: {},
    tags: ['containers_image_openpgp', 'exclude_graphdriver_btrfs'],
    usually: '2 min on 2 cores',
  });
}

/** An etcd that Debian does not package. Go names the etcd binary `server`, after its module. */
export async function etcdBuild(minor: keyof typeof ETCD): Promise<CachedBuild> {
  const version = await moduleVersion(ETCD[minor], 'go.etcd.io/etcd/server/v3');
  return cachedBuild(`etcd-${version}`, {
    what: `etcd ${version}`,
    module: ETCD[minor],
    packages: ['server', 'etcdctl', 'etcdutl'].map((name) => `go.etcd.io/etcd/${name}/v3`),
    variables: {},
    usually: '1 min on 2 cores',
  });
}

/** The binaries of a production Temporal deployment: `server`, and `sql` for its schema. */
export async function ensureTemporalServer(options: TaskOptions): Promise<{ server: string; sql: string }> {
  const version = await moduleVersion(TEMPORAL_SERVER, 'go.temporal.io/server');
  const build = await cachedBuild(`temporal-server-${version}`, {
    what: `the Temporal server ${version} for PostgreSQL`,
    module: TEMPORAL_SERVER,
    packages: ['go.temporal.io/server/cmd/server', 'go.temporal.io/server/cmd/tools/sql'],
    variables: {},
    mainModule: `go.temporal.io/server@${version}`,
    moduleBytes: 1_900_000_000,
    usually: '5 min on 2 cores',
  });
  const dir = await ensureBuilt(build, options);
  return { server: join(dir, 'server'), sql: join(dir, 'sql') };
}

/** Values for `--version` and /version. A Go module has no commit or date. */
export function versionVariables(version: string): Record<string, string> {
  const [major = '', minor = ''] = version.replace(/^v/, '').split('.');
  const values = {
    gitVersion: version,
    gitMajor: major,
    gitMinor: minor,
    gitTreeState: 'clean',
    gitCommit: '0'.repeat(40),
    buildDate: '1970-01-01T00:00:00Z',
  };
  const packages = ['k8s.io/component-base/version', 'k8s.io/client-go/pkg/version'];
  return Object.fromEntries(
    packages.flatMap((pkg) => Object.entries(values).map(([name, value]) => [`${pkg}.${name}`, value])),
  );
}
