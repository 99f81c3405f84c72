import { listCsrs } from '../../../lab/cluster/api/signing-requests.ts';
import type { Lab } from '../../../lab/lab.ts';
import { ETCD_TOOLS } from '../../../lab/settings.ts';
import {
  acceptsWrites,
  approveUntilServing,
  areServing,
  asRoot,
  type Incident,
  incidents,
  until,
} from './incidents.ts';
import { kubeadmIncidents } from './kubeadm-incidents.ts';

/** Without a version, kubeadm asks the API or the internet. */
const writeConfig = String.raw`printf 'apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: %s\n' "$(kubeadm version -o short)" >/run/kubeadm.yaml`;

const renewKubelet = `cd /var/lib/kubelet/pki
  kubeadm kubeconfig user --config /run/kubeadm.yaml --org system:nodes --client-name "system:node:$(hostname)" |
    awk '/client-(certificate|key)-data/ { print $2 }' | base64 -d >kubelet-client-new.pem
  ln -sf "$PWD/kubelet-client-new.pem" kubelet-client-current.pem; systemctl restart kubelet`;

function restoreDatabase(lab: Lab): string {
  const url = `https://${lab.address('master-0')}:2380`;
  return `systemctl stop kubelet; crictl ps -q --name 'etcd|kube-apiserver' | xargs -r crictl stop; cd /var/lib/etcd
    ${ETCD_TOOLS}/etcdutl snapshot restore member/snap/db --skip-hash-check --data-dir new --bump-revision 1000000000 \\
      --mark-compacted --name master-0 --initial-cluster master-0=${url} --initial-advertise-peer-urls ${url}
    rm -r member; mv new/member .; rmdir new; systemctl start kubelet`;
}

/** kubeadm has no approver for serving CSRs. */
async function startWithServingCsr(lab: Lab): Promise<void> {
  await asRoot(
    lab,
    'master-0',
    `cd /var/lib/kubelet; grep -q serverTLSBootstrap config.yaml || echo 'serverTLSBootstrap: true' >>config.yaml
    rm -f pki/kubelet.* pki/kubelet-server-*; systemctl start kubelet`,
  );
  await until(async () => (await listCsrs(lab.api)).some(({ pending }) => pending));
}

/** What `npm run bench -- service` measures, by the number of kubeadm masters. */
export const outages: Record<1 | 3, Incident[]> = {
  3: [
    incidents['restart']!,
    {
      runbook: 'KubeletAuthRecovery',
      fault: 'kubelet-certificate-missing',
      node: 'master-1',
      bare: (lab) => ({ renew: () => asRoot(lab, 'master-1', `${writeConfig}; ${renewKubelet}`) }),
      isRecovered: (lab) => areServing(lab, ['master-1']),
    },
    kubeadmIncidents['kubeadm-member']!,
    incidents['space']!,
  ],
  1: [
    {
      runbook: 'ControlPlaneCertificates',
      fault: 'certificates-expired-after-shutdown',
      node: 'master-0',
      bare: (lab) => ({
        renew: () =>
          asRoot(
            lab,
            'master-0',
            `${writeConfig}; kubeadm certs renew all --config /run/kubeadm.yaml; ${renewKubelet}`,
          ),
      }),
      isRecovered: acceptsWrites,
    },
    {
      runbook: 'EtcdQuorumRestore',
      fault: 'power-cut-stale-database',
      node: 'master-0',
      bare: (lab) => ({ restore: () => asRoot(lab, 'master-0', restoreDatabase(lab)) }),
      isRecovered: acceptsWrites,
    },
    // Last, because the kubelet keeps its new setting.
    {
      runbook: 'NodeCertificates',
      fault: 'kubelet-stopped',
      node: 'master-0',
      settle: startWithServingCsr,
      bare: (lab) => ({ approve: () => approveUntilServing(lab, lab.masters) }),
      isRecovered: (lab) => areServing(lab, lab.masters),
    },
  ],
};
