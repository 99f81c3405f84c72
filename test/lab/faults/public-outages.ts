import { on } from '../../../lab/faults/shared/node-health.ts';
import type { Lab } from '../../../lab/lab.ts';
import { apiManifest, edit, reboot } from './outages.ts';

/** An outage from a public report or a break-fix exercise, on a single kubeadm master without a record. */
export interface PublicOutage {
  inject: string;
  /** By default, after a reboot. */
  takesEffect?: 'at once' | 'after a restart';
  /** Matches the sentence of the first finding. */
  cause: RegExp;
  /** If cpr makes no plan: its advice, and a script that follows it. */
  advice?: [says: RegExp, script: string];
  /** Undoes what the repair leaves. */
  cleanUp?: string;
}

const manifest = (name: string) => `/etc/kubernetes/manifests/${name}.yaml`;
const pki = '/etc/kubernetes/pki';
const kubectl = 'kubectl --kubeconfig /etc/kubernetes/super-admin.conf --request-timeout 5s';
const stopPods = 'systemctl stop kubelet; crictl ps -q | xargs -r crictl stop -t 0';
export const restartPods = `${stopPods}; systemctl start kubelet`;
const inEtcd = `crictl exec $(crictl ps -q --name '^etcd$')`;
const etcdctl = `${inEtcd} etcdctl --cacert ${pki}/etcd/ca.crt --cert ${pki}/etcd/server.crt --key ${pki}/etcd/server.key`;
const containerd = '/etc/containerd/config.toml';
const proxy = '/etc/systemd/system.conf.d/proxy.conf';

export const publicOutages: Record<string, PublicOutage> = {
  'kubelet-config-missing': { inject: 'rm /var/lib/kubelet/config.yaml', cause: /config\.yaml[^.]*missing/ },
  'apiserver-certificate-missing': {
    inject: `rm ${pki}/apiserver.{crt,key}`,
    cause: /apiserver\.crt[^.]*(missing|does not exist)/,
  },
  'tab-in-manifest': {
    inject: edit(apiManifest, String.raw`s/^    - --allow-privileged=true$/&\n\t- --profiling=false/`),
    cause: /kube-apiserver\.yaml.*YAML/,
  },
  'apiserver-memory-limit': {
    inject: edit(apiManifest, String.raw`s/^    resources:$/&\n      limits:\n        memory: 100Mi/`),
    takesEffect: 'after a restart',
    cause: /100Mi/,
  },
  'audit-logs-fill-the-disk': {
    inject: `${stopPods}; mkdir -p /srv/vol; mount -t tmpfs -o size=320m vol /srv/vol; mkdir /srv/vol/audit
      cp -a /var/lib/etcd /srv/vol/etcd; rm -f /srv/vol/etcd/member/wal/*.tmp
      mount --bind /srv/vol/etcd /var/lib/etcd; mount --bind /srv/vol/audit /var/log/kube-apiserver; systemctl start kubelet
      for i in $(seq 60); do ${kubectl} get --raw /readyz && break; sleep 1; done
      for i in $(seq 10 40); do head -c 10M /dev/zero >/var/log/kube-apiserver/audit-2026-01-01T00-00-$i.000.log || break; done
      touch -d '-1 hour' /var/log/kube-apiserver/audit-*`,
    takesEffect: 'at once',
    cause: /\/var\/log\/kube-apiserver|\/srv\/vol\/audit/,
    cleanUp: `${stopPods}; crictl rmp -fa; umount /var/lib/etcd /var/log/kube-apiserver /srv/vol; systemctl start kubelet`,
  },
  'runc-missing': {
    inject: 'readlink -f "$(command -v runc)" >/var/tmp/path; mv "$(cat /var/tmp/path)" /var/tmp/package',
    cause: /runc is not installed/,
    advice: [
      /Reinstall the package/,
      'mv /var/tmp/package "$(cat /var/tmp/path)"; systemctl restart containerd kubelet',
    ],
  },
  'restored-data-directory-not-mounted': {
    inject: `${etcdctl} snapshot save /var/lib/etcd/snap.db
      ${inEtcd} etcdutl snapshot restore /var/lib/etcd/snap.db --data-dir /var/lib/etcd/restored
      mv /var/lib/etcd/restored /var/lib/etcd-from-backup; rm /var/lib/etcd/snap.db
      ${edit(manifest('etcd'), 's#--data-dir=.*#&-from-backup#')}`,
    takesEffect: 'after a restart',
    cause: /--data-dir/,
    advice: [
      /set --data-dir, and both the mountPath and the hostPath/,
      `sed -i 's#ath: /var/lib/etcd$#&-from-backup#' ${manifest('etcd')}; ${restartPods}`,
    ],
    cleanUp: `${stopPods}; cp /var/tmp/original ${manifest('etcd')}; rm -r /var/lib/etcd-from-backup; systemctl start kubelet`,
  },
  'proxy-for-the-kubelet': {
    inject: `printf '%s\\n' [Manager] 'DefaultEnvironment=HTTPS_PROXY=http://127.0.0.1:3128 NO_PROXY=localhost,127.0.0.1' >${proxy}`,
    cause: /proxy\.conf/,
    advice: [
      /NO_PROXY/,
      `sed -i "s/NO_PROXY=/&$(hostname -I | tr ' ' ,)/" ${proxy}; systemctl daemon-reexec; systemctl restart kubelet`,
    ],
    cleanUp: `rm ${proxy}`,
  },
  'etcd-certificate-path': {
    inject: edit(manifest('etcd'), String.raw`s#\(--cert-file=.*/\)server.crt#\1server-certificate.crt#`),
    takesEffect: 'after a restart',
    cause: /server-certificate\.crt/,
  },
  'wrong-ca-for-etcd': {
    inject: edit(apiManifest, String.raw`s#\(--etcd-cafile=.*\)/etcd/ca.crt#\1/ca.crt#`),
    takesEffect: 'after a restart',
    cause: /--etcd-cafile/,
  },
  'volume-with-another-directory': {
    inject: edit(manifest('kube-controller-manager'), `s# path: ${pki}$#&-old#`),
    takesEffect: 'after a restart',
    cause: /pki-old/,
  },
  'scheduler-image': {
    // The registry is a closed loopback port, so that the node contacts nothing.
    inject: edit(manifest('kube-scheduler'), 's#image: .*#image: 127.0.0.1:9/kube-scheduler:v0.0.1#'),
    takesEffect: 'after a restart',
    cause: /v0\.0\.1/,
  },
  'probe-port': {
    inject: edit(apiManifest, String.raw`s#^\( *port:\) \(probe-port\|6443\)$#\1 6433#`),
    takesEffect: 'after a restart',
    cause: /6433/,
  },
  'kubelet-flag-needs-a-gate': {
    inject: edit('/var/lib/kubelet/kubeadm-flags.env', 's#"$# --cpu-cfs-quota-period=50ms"#'),
    takesEffect: 'after a restart',
    cause: /cpu-cfs-quota-period/,
  },
  'etcd-without-host-network': {
    inject: edit(manifest('etcd'), 's#hostNetwork: true#hostNetwork: false#'),
    takesEffect: 'after a restart',
    cause: /host's network/,
  },
  'apiserver-certificate-expired': {
    inject: `cd ${pki}; openssl x509 -in apiserver.crt -CA ca.crt -CAkey ca.key -set_serial 7 -days 0 -out new; mv new apiserver.crt; sleep 2`,
    takesEffect: 'after a restart',
    cause: /expired/,
  },
  'admission-denies-everything': {
    inject: edit(
      apiManifest,
      String.raw`s#^    - --tls-cert-file=.*#&\n    - --enable-admission-plugins=AlwaysDeny#`,
    ),
    takesEffect: 'after a restart',
    cause: /AlwaysDeny/,
  },
  // kubernetes/kubernetes#135711
  'allocation-checkpoint-damaged': {
    inject: 'systemctl stop kubelet; echo damaged >>/var/lib/kubelet/allocated_pods_state',
    cause: /allocated_pods_state/,
  },
  // kubernetes/kubernetes#111174
  'fewer-pods-than-the-control-plane': {
    inject: edit('/var/lib/kubelet/config.yaml', String.raw`s/^kind: .*/&\nmaxPods: 3/`),
    cause: /maxPods/,
  },
  // kubernetes/kubernetes#73505
  'scheduler-configuration-without-a-kubeconfig': {
    inject: `printf '%s\\n' 'apiVersion: kubescheduler.config.k8s.io/v1' 'kind: KubeSchedulerConfiguration' >/etc/tuning.yaml
      ${edit(
        manifest('kube-scheduler'),
        [
          String.raw`s#^    - kube-scheduler$#&\n    - --config=/etc/tuning.yaml#`,
          String.raw`s#^    volumeMounts:$#&\n    - mountPath: /etc/tuning.yaml\n      name: tuning#`,
          String.raw`s#^  volumes:$#&\n  - hostPath:\n      path: /etc/tuning.yaml\n      type: File\n    name: tuning#`,
        ].join(';'),
      )}`,
    takesEffect: 'after a restart',
    cause: /--config=/,
  },
  // containerd/containerd#7844
  'registry-mirrors-beside-config-path': {
    inject: `cp ${containerd} /var/tmp/original; registry='plugins."io.containerd.grpc.v1.cri".registry'
      printf '%s\\n' "[$registry]" 'config_path = "/etc/containerd/certs.d"' "[$registry.mirrors.local]" \\
        'endpoint = ["http://127.0.0.1:9"]' >>${containerd}`,
    cause: /config_path/,
    cleanUp: `cp /var/tmp/original ${containerd}; systemctl restart containerd`,
  },
  // kubernetes/kubernetes#34956
  'kubelet-serving-certificate-empty': {
    inject: 'systemctl stop kubelet; truncate -s 0 /var/lib/kubelet/pki/kubelet.{crt,key}',
    cause: /kubelet\.crt/,
  },
  // microsoft/pai#4522
  'default-runtime-not-installed': {
    inject: `cp ${containerd} /var/tmp/original; gpu='plugins."io.containerd.grpc.v1.cri".containerd.runtimes.gpu'
      ${edit(containerd, String.raw`s/^    snapshotter = .*/&\n    default_runtime_name = "gpu"/`)}
      printf '%s\\n' "[$gpu]" 'runtime_type = "io.containerd.runc.v2"' "[$gpu.options]" \\
        'BinaryName = "/usr/bin/gpu-runc"' >>${containerd}`,
    cause: /default_runtime_name/,
    cleanUp: `cp /var/tmp/original ${containerd}; systemctl restart containerd`,
  },
  'scheduler-binding-deleted': {
    inject: `${kubectl} delete clusterrolebinding system:kube-scheduler`,
    takesEffect: 'at once',
    cause: /scheduler may not bind pods/,
    advice: [/restart it/, 'crictl stop $(crictl ps -q --name ^kube-apiserver$)'],
  },
  'etcd-lets-the-apiserver-only-read': {
    inject: `e() { ${etcdctl} "$@"; }; u=kube-apiserver-etcd-client
      e user add root:lab; e user grant-role root root; e role add reader; e role grant-permission reader --prefix read /registry
      e user add $u --no-password; e user grant-role $u reader; e auth enable`,
    takesEffect: 'at once',
    cause: /etcd.*(authentication|role)/,
    advice: [/auth disable/, `${etcdctl} --user root:lab auth disable; ${restartPods}`],
  },
};

export async function injectOutage(lab: Lab, { inject, takesEffect }: PublicOutage): Promise<void> {
  await on(lab, 'master-0', 'bash', '-ec', inject);
  if (takesEffect === undefined) await reboot(lab);
  if (takesEffect === 'after a restart') await on(lab, 'master-0', 'bash', '-c', restartPods);
}
