import { randomUUID } from 'node:crypto';
import { connect } from 'node:tls';
import { ApiError, create } from '../../../lab/cluster/api/client.ts';
import { SERVER_CA } from '../../../lab/cluster/certificates/cluster-pki.ts';
import { MANIFESTS } from '../../../lab/cluster/node-files/paths.ts';
import { isEtcdHealthy } from '../../../lab/faults/shared/etcd-members.ts';
import { leaseOf, showNodeNotReady } from '../../../lab/faults/shared/node-health.ts';
import { etcdCredentialOf } from '../../../lab/kubeadm/paths.ts';
import type { Lab } from '../../../lab/lab.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { succeeds } from '../../../lib/wait.ts';
import { areServing, asRoot, CONFIG_MAPS, type Incident, until } from './incidents.ts';

const NODE = 'master-1';
const SURVIVOR = 'master-0';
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
        onMember(lab, SURVIVOR, 'etcdctl snapshot save /var/lib/etcd/bench.db; rm /var/lib/etcd/bench.db'),
      // A running kubelet would wait for its own API server before it stops or starts a static pod.
      quarantine: () =>
        asRoot(
          lab,
          NODE,
          `systemctl stop kubelet; crictl stop $(crictl ps -q --name 'etcd|kube-apiserver'); rm -rf /var/lib/etcd/member`,
        ),
      'remove-member': () => onMember(lab, SURVIVOR, `etcdctl member remove ${memberIdAt(lab, NODE)}`),
      'add-member': () => addMember(lab),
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
export function onMember(lab: Lab, node: string, script: string): Promise<void> {
  const { ca, cert, key } = etcdCredentialOf(lab, node);
  const command = `crictl exec "$(crictl ps -q --name ^etcd$)" etcdctl --cacert ${ca} --cert ${cert} --key ${key}`;
  return asRoot(lab, node, `etcdctl() { ${command} "$@"; }; ${script}`);
}

function memberIdAt(lab: Lab, master: string): string {
  return `"$(etcdctl member list | grep -F //${lab.address(master)}:2380 | cut -d, -f1)"`;
}

/** What `kubeadm join phase etcd-join` does, without its waits. The joined node's manifest has `existing` already. */
async function addMember(lab: Lab): Promise<void> {
  const peerUrl = (master: string): string => `https://${lab.address(master)}:2380`;
  const members = lab.masters.map((master) => `${master}=${peerUrl(master)}`).join();
  const change = (command: string): Promise<void> =>
    until(() => succeeds(onMember(lab, SURVIVOR, `etcdctl member ${command}`)));
  await change(`add ${NODE} --learner --peer-urls ${peerUrl(NODE)}`);
  const edit = `sed -i 's|--initial-cluster=.*|--initial-cluster=${members}|' ${MANIFESTS}/etcd.yaml`;
  await asRoot(lab, NODE, `${edit}; systemctl start kubelet`);
  await change(`promote ${memberIdAt(lab, NODE)}`);
}

/** The member votes, and the Node is Ready, which needs the master's own API server. */
async function isMasterHealthy(lab: Lab, master: string): Promise<boolean> {
  return (await areServing(lab, [master])) && (await isEtcdHealthy(lab, master));
}

/** In two stages, because the controller manager and the scheduler exit if they start without an API server. */
async function restart(lab: Lab, master: string): Promise<void> {
  const stages = {
    'etcd|kube-apiserver': 'http://127.0.0.1:2381/readyz https://127.0.0.1:6443/readyz',
    'kube-controller-manager|kube-scheduler':
      'https://127.0.0.1:10257/healthz https://127.0.0.1:10259/readyz',
  };
  for (const [names, probes] of Object.entries(stages)) {
    // The kubelet replaces a removed container without a back-off. It may have removed an older one already.
    const remove = `ids=$(crictl ps -aq --name '${names}'); crictl stop --timeout 2 $ids; crictl rm $ids || :`;
    await asRoot(lab, master, remove);
    await until(() => succeeds(asRoot(lab, master, `curl -fsk --fail-early -m 5 ${probes}`)));
  }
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
