import { randomUUID } from 'node:crypto';
import { connect } from 'node:tls';
import { ApiError, create } from '../../lab/cluster/api/client.ts';
import { missingMirrorPods } from '../../lab/cluster/api/health.ts';
import { SERVER_CA } from '../../lab/cluster/certificates/cluster-pki.ts';
import { MANIFESTS } from '../../lab/cluster/node-files/paths.ts';
import { isEtcdHealthy } from '../../lab/faults/shared/etcd-members.ts';
import { leaseOf, showNodeNotReady } from '../../lab/faults/shared/node-health.ts';
import { silentProgress } from '../../lab/host/progress.ts';
import { succeeds } from '../../lab/host/wait.ts';
import { etcdCredentialOf } from '../../lab/kubeadm/paths.ts';
import type { Lab } from '../../lab/lab.ts';
import { areServing, asRoot, CONFIG_MAPS, type Incident, until } from './incidents.ts';

const NODE = 'master-1';
const SURVIVOR = 'master-0';
const PODS_PER_MASTER = 4;
/** Renewed certificates last a year, those of the fault 20 days. */
const RENEWED_MS = 300 * 24 * 3600_000;

/** Keyed by the argument to `npm run bench`. The scripts use only SSH and what a kubeadm master has. */
export const kubeadmIncidents: Readonly<Record<string, Incident>> = {
  'kubeadm-member': {
    runbook: 'EtcdRecovery',
    fault: 'etcd-data-lost',
    node: NODE,
    policy: { reobserveEvery: '5s', etcd: { seenFor: '5s' } },
    // A person arrives after this, and the script must not gain from starting earlier than the runbook.
    settle: (lab) => showNodeNotReady(lab, NODE, { progress: silentProgress(), untilNodeNotReady: true }),
    bare: (lab) => ({
      snapshot: () =>
        onSurvivor(lab, 'etcdctl snapshot save /var/lib/etcd/bench.db; rm /var/lib/etcd/bench.db'),
      quarantine: () =>
        asRoot(
          lab,
          NODE,
          `rm ${MANIFESTS}/etcd.yaml; while [ -n "$(crictl pods -q --state ready --name ^etcd-)" ]; do sleep 0.2; done; rm -rf /var/lib/etcd/member`,
        ),
      'remove-member': () =>
        onSurvivor(lab, `etcdctl member remove "$(etcdctl member list | grep ', ${NODE}, ' | cut -d, -f1)"`),
      'add-member': () => asRoot(lab, NODE, 'kubeadm join phase etcd-join --control-plane'),
      verify: () => until(() => isMasterHealthy(lab, NODE)),
    }),
    isRecovered: (lab) => isMasterHealthy(lab, NODE),
  },
  'kubeadm-certificates': {
    runbook: 'ControlPlaneCertificates',
    fault: 'certificates-expiring',
    node: NODE,
    bare: (lab) => ({
      renew: () => Promise.all(lab.masters.map((master) => asRoot(lab, master, 'kubeadm certs renew all'))),
      restart: async () => {
        // One master at a time, so that the API stays available.
        for (const master of lab.masters) await restart(lab, master);
      },
      verify: () => untilControllersWork(lab),
    }),
    isRecovered: async (lab) =>
      (await Promise.all(lab.masters.map((master) => servesRenewed(lab, master)))).every(Boolean),
  },
};

/** Runs a script in which `etcdctl` is the one in etcd's container. */
function onSurvivor(lab: Lab, script: string): Promise<void> {
  const { ca, cert, key } = etcdCredentialOf(lab.platform, SURVIVOR);
  const command = `crictl exec "$(crictl ps -q --name ^etcd$)" etcdctl --cacert ${ca} --cert ${cert} --key ${key}`;
  return asRoot(lab, SURVIVOR, `etcdctl() { ${command} "$@"; }; ${script}`);
}

/** The member votes, and the Node is Ready, which needs the master's own API server. */
async function isMasterHealthy(lab: Lab, master: string): Promise<boolean> {
  if (!(await areServing(lab, [master])) || !(await isEtcdHealthy(lab, master))) return false;
  return (await missingMirrorPods(lab.api, PODS_PER_MASTER, master).catch(String)) === true;
}

async function restart(lab: Lab, master: string): Promise<void> {
  const probes = [
    'http://127.0.0.1:2381/readyz',
    'https://127.0.0.1:6443/readyz',
    'https://127.0.0.1:10257/healthz',
    'https://127.0.0.1:10259/readyz',
  ];
  await asRoot(lab, master, 'crictl --timeout=60s stop $(crictl ps -q --namespace kube-system)');
  await until(() => succeeds(asRoot(lab, master, `curl -fsk --fail-early -m 5 ${probes.join(' ')}`)));
  await until(() => servesRenewed(lab, master));
}

function servesRenewed(lab: Lab, master: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(
      { host: lab.address(master), port: 6443, ca: lab.pki.read(SERVER_CA), timeout: 2000 },
      () => {
        resolve(Date.parse(socket.getPeerCertificate().valid_to) > Date.now() + RENEWED_MS);
        socket.destroy();
      },
    );
    socket.on('timeout', () => socket.destroy());
    socket.on('error', () => {});
    socket.on('close', () => resolve(false));
  });
}

/** The controller manager and the scheduler hold their leases again, and the garbage collector deletes an orphan. */
async function untilControllersWork(lab: Lab): Promise<void> {
  const since = new Date();
  for (const name of ['kube-controller-manager', 'kube-scheduler'])
    await until(() =>
      leaseOf(lab, 'kube-system', name).then(
        ({ renewTime = '' }) => new Date(renewTime) >= since,
        () => false,
      ),
    );
  const owner = { apiVersion: 'v1', kind: 'ConfigMap', name: 'absent', uid: randomUUID() };
  const metadata = { name: `bench-${owner.uid}`, ownerReferences: [owner] };
  await until(() =>
    succeeds(create(lab.api, CONFIG_MAPS, { apiVersion: 'v1', kind: 'ConfigMap', metadata })),
  );
  await until(() => lab.api.get(`${CONFIG_MAPS}/${metadata.name}`).then(() => false, isNotFound));
}

function isNotFound(error: unknown): boolean {
  return error instanceof ApiError && error.status === 404;
}
