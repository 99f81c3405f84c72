import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../../client/exit-codes.ts';
import { poll } from '../../../../lib/wait.ts';
import { expectHealthyAfterReboot, rebootAtNewAddress } from '../../support/rescue/address.ts';
import { approve, openRescueLab } from '../../support/rescue/rescue-lab.ts';
import { labs } from '../../support/use-lab.ts';

const { lab, sh, host, admin, expectRescued } = await openRescueLab(labs['kubeadm-1']);
const node = 'master-0';

/** What most real clusters have, and the lab does not: --node-ip, a controlPlaneEndpoint and kube-proxy. */
async function useAddressEverywhere(): Promise<void> {
  const address = lab.address(node);
  await sh(
    node,
    `export KUBECONFIG=/etc/kubernetes/admin.conf
    sed -i 's/ARGS="/&--node-ip=${address} /' /var/lib/kubelet/kubeadm-flags.env
    kubectl -n kube-system get configmap kubeadm-config -o yaml |
      sed 's/^    clusterName: .*/&\\n    controlPlaneEndpoint: ${address}:6443/' | kubectl replace -f -
    kubeadm init phase addon kube-proxy --kubernetes-version "$(kubeadm version -o short)" --print-manifest |
      awk -v RS='---\\n' '/(^|\\n)kind: ConfigMap/' | kubectl create -f -
    kubectl -n kube-system run proxy --image=none -l k8s-app=kube-proxy --overrides='{"spec":{"schedulerName":"none"}}'`,
  );
}

test('the only master moves to its new address once that is unambiguous, and survives a reboot', async (t) => {
  await useAddressEverywhere();
  const { to, expectOldAddressGone } = await rebootAtNewAddress(lab, node);
  const ada = await admin();
  const second = `${lab.settings.subnet}.99`;
  await sh(node, `ip address add ${second}/24 dev eth0`);
  const refused = ada.start(`cpr rescue ${host()}`);
  assert.match(await refused.exits(exitCodes.findings), new RegExp(`it has ${to} and ${second}.*--node-ip`));
  t.diagnostic(refused.screen());
  await sh(node, `ip address del ${second}/24 dev eth0`);

  const terminal = ada.start(`cpr rescue ${host()}`);
  await approve(terminal, 'AddressChange');
  const approvedAt = performance.now();
  await poll(() => lab.kubectl(['get', '--raw=/readyz']).catch(() => ''), {
    everyMs: 500,
    timeoutMs: 120_000,
  });
  t.diagnostic(`the API was ready ${Math.round(performance.now() - approvedAt)} ms after the approval`);
  assert.match(await expectRescued(t, ada, terminal), /load balancer, DNS/);
  await expectOldAddressGone();
  assert.equal(await lab.kubectl(['get', 'pods', '-A', '-l', 'k8s-app=kube-proxy', '-o', 'name']), '');
  await expectHealthyAfterReboot(lab, node, ada);
});

test('a change that was begun by hand is completed', async (t) => {
  const { from, to, expectOldAddressGone } = await rebootAtNewAddress(lab, node);
  await sh(node, `sed -i 's/${from}/${to}/g' /etc/kubernetes/manifests/*.yaml; systemctl restart kubelet`);
  await sh(node, "timeout 60 sh -c 'until curl -ksf https://localhost:6443/readyz; do sleep 1; done'");
  const ada = await admin();
  const terminal = ada.start(`cpr rescue ${host()}`);
  await approve(terminal, 'AddressChange');
  await expectRescued(t, ada, terminal);
  await expectOldAddressGone();
});

test('an abort restores the files, and the next run completes the change', async (t) => {
  const { expectOldAddressGone } = await rebootAtNewAddress(lab, node);
  const files = () => sh(node, 'find /etc/kubernetes /etc/hosts -type f | sort | xargs sha256sum');
  const [ada, before] = [await admin(), await files()];
  const first = ada.start(`cpr rescue ${host()}`);
  await approve(first, 'AddressChange');
  await first.expect(/▸ +\d+ +Update the ConfigMaps/);
  first.type('\u0003');
  await first.exits(exitCodes.usage);
  t.diagnostic((await ada.sh(`cpr rescue ${host()} --resolve abort`)).stdout);
  assert.equal(await files(), before);

  const second = ada.start(`cpr rescue ${host()}`);
  await approve(second, 'AddressChange');
  await expectRescued(t, ada, second);
  await expectOldAddressGone();
});
