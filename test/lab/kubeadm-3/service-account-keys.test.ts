import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { restartContainers, shell } from '../faults/scripted-fault.ts';
import { cpr } from '../support/cpr.ts';
import { openKubeadmLab } from '../support/kubeadm/kubeadm-lab.ts';
import { exclusive, labs } from '../support/use-lab.ts';

const { lab, fixture, expectCauses, sh } = await openKubeadmLab(exclusive(labs['kubeadm-3']));
const PKI = '/etc/kubernetes/pki';
const restart = () => restartContainers(lab, 'master-2', ['kube-apiserver', 'kube-controller-manager']);

test('a master with its own service account key is reported, and the advice repairs it', async (t) => {
  const token = (await lab.kubectl(['create', 'token', 'default'])).trim();
  const untilStatus = (status: string) =>
    waitUntil(
      `master-2 responds to the token with ${status}`,
      async () => {
        const request = `curl -sk -o /dev/null -w '%{http_code}' -H 'Authorization: Bearer ${token}'`;
        const seen = await sh('master-2', `${request} https://localhost:6443/api || :`);
        return seen === status || seen;
      },
      { withinMs: 120_000, everyMs: 2000 },
    );

  await sh('master-2', `rm ${PKI}/sa.{key,pub}; kubeadm init phase certs sa`);
  const [latent] = await expectCauses('ServiceAccountKeysDiffer');
  assert.equal(latent?.severity, 'warning');
  const sum = await sh('master-2', `openssl pkey -pubin -in ${PKI}/sa.pub -outform DER | sha256sum`);
  assert.match(latent.sentence, new RegExp(`on master-0 and master-1; ${sum.slice(0, 12)} on master-2`));

  await restart();
  await untilStatus('401');
  const [active] = await expectCauses('ServiceAccountKeysDiffer');
  assert.equal(active?.severity, 'critical');
  t.diagnostic(await cpr(fixture, ['diagnose', lab.name], exitCodes.findings));

  for (const file of [`${PKI}/sa.key`, `${PKI}/sa.pub`])
    await shell(lab, 'master-2', 'printf %s "$2" >"$1"', file, await sh('master-0', `cat ${file}`));
  await restart();
  await untilStatus('200');
  await expectCauses();
});
