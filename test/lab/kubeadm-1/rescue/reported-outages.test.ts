import { test } from 'node:test';
import { apiIntName } from '../../../../lab/settings.ts';
import { edit, reboot, rolledBackOutages } from '../../faults/outages.ts';
import { openOutageLab } from '../../support/rescue/outage-lab.ts';
import { labs } from '../../support/use-lab.ts';

const { lab, sh, record, breakAll, expectRepaired, untilHealthy } = await openOutageLab(labs['kubeadm-1']);
const node = 'master-0';

test('a file outside the volumes is mounted without a record', async (t) => {
  await breakAll(rolledBackOutages['a file outside the volumes']);
  await expectRepaired(t, 'ConfigurationRepair');
});

test('a master keeps its Node after its hostname has changed', async (t) => {
  await breakAll({
    inject: 'echo ip-10-0-0-7 >/etc/hostname',
    cause: /hostname of master-0 changed to ip-10-0-0-7/,
  });
  await expectRepaired(t, 'ConfigurationRepair');
});

test("the endpoint's name is added to /etc/hosts, and to the template that replaces it at boot", async (t) => {
  const [name, template] = [apiIntName(lab.settings), '/etc/cloud/templates/hosts.debian.tmpl'];
  // Without this setting, a kubeconfig that uses the name would be the fault.
  await sh(
    node,
    String.raw`export KUBECONFIG=/etc/kubernetes/admin.conf
    kubectl -n kube-system get configmap kubeadm-config -o yaml |
      sed 's/^    clusterName: .*/&\n    controlPlaneEndpoint: ${name}:6443/' | kubectl replace -f -`,
  );
  await breakAll({
    inject: `sed -i '/server:/s#//.*:#//${name}:#' /etc/kubernetes/*.conf; mkdir -p /etc/cloud/templates
      { echo '# a.) make changes to the master file in ${template}'; grep -v ${name} /etc/hosts; } >${template}
      mkdir -p /etc/systemd/system/kubelet.service.d
      printf '%s\\n' [Service] 'ExecStartPre=cp ${template} /etc/hosts' >/etc/systemd/system/kubelet.service.d/zz-hosts.conf`,
    cause: new RegExp(`cannot resolve ${name}`),
  });
  await expectRepaired(t, 'ConfigurationRepair');
});

test('checkpoints from another policy, and damaged ones, are reset', async (t) => {
  await breakAll({
    inject: String.raw`cd /var/lib/kubelet; : >memory_manager_state
      printf 'cpuManagerPolicy: static\nkubeReserved: {cpu: 100m}\n' >>config.yaml`,
    cause: /cpu_manager_state is damaged.* another policy/,
  });
  await expectRepaired(t, 'ConfigurationRepair', 'ConfigurationRepair');
});

test("a wrong server in the kubelet's kubeconfig is rolled back", async (t) => {
  await record();
  await breakAll({
    inject: edit('/etc/kubernetes/kubelet.conf', 's/:6443/:6553/'),
    cause: /kubelet\.conf was changed to https:\S+:6553/,
  });
  await expectRepaired(t, 'ConfigurationRollback');
});

// No runbook repairs the following faults. Each test follows the finding's advice.

test('a lost sandbox image is named', async () => {
  await breakAll({
    inject: 'ctr -n k8s.io images ls -q | grep pause: | xargs crictl rmi',
    cause: /lacks the sandbox image.* ctr -n k8s\.io images import pause\.tar/,
  });
  await sh(node, 'cd /opt/lab/images; ctr -n k8s.io images import pause.tar');
  await untilHealthy();
});

test('a corrupt database of containerd is named', async () => {
  await breakAll({
    inject: `systemctl stop kubelet containerd
      dd if=/dev/zero of=/var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db bs=4k seek=2 count=200 conv=notrunc`,
    cause: /database on master-0 is corrupt.* mkdir old && mv io\.\* old/,
  });
  await sh(node, 'systemctl stop kubelet containerd; cd /var/lib/containerd && mkdir old && mv io.* old');
  // The lab has no registry, and imports the images at boot instead.
  await sh(node, 'rm /var/lib/containerd/.imported-*');
  await reboot(lab);
  await untilHealthy();
});

test('a webhook that fails open, but too late for Lease renewals, is named', async () => {
  const webhook = {
    name: 'policy.example.test',
    clientConfig: { url: 'https://127.0.0.1:9443' },
    rules: [{ apiGroups: ['*'], apiVersions: ['*'], resources: ['*'], operations: ['CREATE', 'UPDATE'] }],
    failurePolicy: 'Ignore',
    timeoutSeconds: 30,
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  };
  const kind = 'ValidatingWebhookConfiguration';
  const object = {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind,
    metadata: { name: 'policy' },
    webhooks: [webhook],
  };
  await breakAll({
    inject: `iptables -I INPUT -p tcp --dport 9443 -j DROP
      kubectl --kubeconfig /etc/kubernetes/admin.conf create -f - <<<'${JSON.stringify(object)}'`,
    cause: /Cause No pod can be created, because the webhook policy\.example\.test does not respond/,
  });
  await lab.kubectl(['delete', kind, 'policy']);
  await untilHealthy();
});
