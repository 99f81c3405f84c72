import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isCause } from '../../../domain/diagnosis/causes.ts';
import { type FindingCode, headlineOf } from '../../../domain/diagnosis/finding.ts';
import { restartContainers, STATIC_PODS } from '../../../lab/faults/kubeadm/control-plane.ts';
import { isApiServerReady } from '../../../lab/faults/shared/node-health.ts';
import { powerOff, switchOn } from '../../../lab/faults/shared/power.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { cpr, untilFindings } from '../../lab/support/cpr.ts';
import { openKubeadmLab } from './support/kubeadm-lab.ts';

/** Common outages of a single master. No runbook repairs them, so each is repaired with the advice in its finding. */
const { fixture, lab, sh } = await openKubeadmLab(1);
const node = 'master-0';
const api = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const etcd = '/etc/kubernetes/manifests/etcd.yaml';

interface Outage {
  name: string;
  inject: string;
  reboots?: true;
  cause: FindingCode;
  sentence: RegExp;
  /** Replaces advice that cannot be followed in the lab. */
  repair?: string;
}

const edit = (file: string, script: string) =>
  `cp ${file} /root/original; sed '${script}' /root/original >${file}`;

const outages: Outage[] = [
  {
    name: 'the kubelet is disabled',
    inject: 'systemctl disable kubelet',
    reboots: true,
    cause: 'KubeletStopped',
    sentence: /kubelet\.service is disabled/,
  },
  {
    name: 'the kubelet has a removed flag',
    inject: edit('/var/lib/kubelet/kubeadm-flags.env', 's/ARGS="/&--container-runtime=remote /'),
    cause: 'KubeletCrashLooping',
    sentence: /--container-runtime, which is set in \S+kubeadm-flags\.env/,
  },
  {
    // Real swap is host-wide, so a file covers /proc/swaps in the node's mount namespace.
    name: 'swap is on',
    inject: String.raw`${edit('/var/lib/kubelet/config.yaml', '/^failSwapOn/d')}
      printf 'Filename Type\n/swap.img file\n' >/run/swaps; mount --bind /run/swaps /proc/swaps`,
    cause: 'KubeletCrashLooping',
    sentence: /Swap is enabled .*\/swap\.img/,
    repair: 'umount /proc/swaps; cp /root/original /var/lib/kubelet/config.yaml; systemctl restart kubelet',
  },
  {
    name: "containerd's CRI plugin is disabled",
    inject: edit('/etc/containerd/config.toml', '1!d;c disabled_plugins = ["cri"]'),
    reboots: true,
    cause: 'ContainerRuntimeFailing',
    sentence: /disabled_plugins/,
  },
  {
    name: 'a flag names a file outside the volumes',
    inject: `cp /etc/kubernetes/audit-policy.yaml /etc/audit.yaml; ${edit(api, 's#policy-file=.*#policy-file=/etc/audit.yaml#')}`,
    cause: 'StaticPodMisconfigured',
    sentence: /no volume/,
  },
  {
    name: 'an outdated copy is among the manifests',
    inject: `sed 's/plugins=NodeRestriction/&,PodSecurityPolicy/' ${api} >${api}.bak`,
    cause: 'StaticPodMisconfigured',
    sentence: /yaml\.bak define the same pod/,
  },
  {
    name: 'a flag of etcd is misspelled',
    inject: edit(etcd, 's/--snapshot-count/--snapshot-cont/'),
    cause: 'StaticPodMisconfigured',
    sentence: /--snapshot-cont, which is set in/,
  },
  {
    name: "etcd's manifest has an address that the machine lacks",
    inject: edit(etcd, `s/${lab.address(node)}/${lab.settings.subnet}.21/g`),
    cause: 'MastersMoved',
    sentence: /address of master-0 changed/,
    repair: `cp /root/original ${etcd}; systemctl restart kubelet`,
  },
];

for (const { name, inject, reboots, cause, sentence, repair } of outages)
  test(`${name}: the only cause is ${cause}`, async (t) => {
    if (reboots) {
      await sh(node, `${inject}; sync`);
      await powerOff(lab, [node]);
      await switchOn(lab, node);
    } else await restartContainers(lab, node, STATIC_PODS, () => sh(node, inject));
    const findings = await untilFindings(fixture, cause, ([first]) => sentence.test(first?.sentence ?? ''));
    const causes = findings.filter((one) => isCause(one) && one.severity !== 'info');
    assert.deepEqual(
      causes.map(({ code, remedy }) => [code, 'page' in remedy]),
      [[cause, true]],
    );
    assert.doesNotMatch(findings.map((one) => headlineOf(one) + one.sentence).join(), /quorum|most/);
    t.diagnostic(await cpr(fixture, ['diagnose', lab.name], 3));
    const advice = (causes[0]?.commands ?? []).join('\n').replace('sudoedit', 'cp /root/original');
    assert.doesNotMatch(repair ?? advice, /swapoff/, "the lab shares the host's swap");
    await sh(node, repair ?? advice);
    await waitUntil('the API server is ready', () => isApiServerReady(lab, node), { withinMs: 240_000 });
  });
