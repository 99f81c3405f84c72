import assert from 'node:assert/strict';
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { before, describe, it } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import type { Lab } from '../../../lab/lab.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { CHART, withoutHelm } from '../../../scripts/chart/helm.ts';
import { PLAIN_VALUES } from '../../../scripts/chart/plain-manifests.ts';
import { buildWorkerImage } from '../../../scripts/image/build.ts';
import type { KubeletAuthRecovery } from '../../../workflows/kubelet-auth-recovery/workflow.ts';
import { recoveryWorkflowId } from '../../../workflows/messages.ts';
import { sharedArchive } from '../../installed/support/archive.ts';
import { noRelease, releasedFile } from '../../support/released.ts';
import { untilState } from '../../temporal/support/recoveries.ts';
import { admitWorkloads, type Namespace, NODE, onNode } from '../support/chart/namespace.ts';
import { PRACTICE, prepareSite } from '../support/chart/site.ts';
import { exclusive, labs, useLab } from '../support/use-lab.ts';
import { importImage } from '../support/worker-pod.ts';

const withoutRelease = await noRelease('0.3.0');

describe('On a kubeadm cluster, in a restricted namespace', { skip: withoutHelm }, () => {
  let lab: Lab;
  before(async () => {
    await using directory = await mkdtempDisposable(join(tmpdir(), 'cpr-chart-'));
    const build = async () =>
      buildWorkerImage({
        into: directory.path,
        program: (await sharedArchive()).file,
        progress: silentProgress(),
      });
    const image = process.env['CPR_TEST_IMAGE'] ?? (await build()).file;
    lab = await useLab(exclusive(labs['kubeadm-1']));
    await admitWorkloads(lab);
    await importImage(lab, NODE, image);
  });

  it('the chart installs a worker and a page against Temporal with mTLS', async (t) => {
    await using site = await prepareSite(lab);
    const { namespace, inventory } = site;
    const tls = { caSecret: 'cpr-temporal', clientSecret: 'cpr-temporal', serverName: 'temporal.test' };
    const values = {
      inventory,
      files: { allowed_signers: '' },
      temporal: { address: site.addresses.mutualTls, tls },
      worker: { secrets: ['cpr-worker'] },
      serve: { secrets: ['cpr-serve'] },
    };
    await release(namespace, 'install', values);
    const phone = await site.newPhone();

    await t.test('the worker renews its token and takes a backup over SSH', async () => {
      await untilRenewed(namespace);
      await namespace.sh('worker', 'cpr snapshots create lab');
    });

    await t.test("the page's pod has no credential for any cluster", async () => {
      const files = await namespace.sh('serve', 'ls /etc/cpr; test ! -e /run/secrets; test ! -e /run/cpr');
      assert.equal(files, 'allowed_signers\nclusters.yaml\ntls.crt\ntls.key\n');
    });

    await t.test('the first approver enrolls on the page, and an upgrade adds the passkey', async () => {
      await using page = await site.forwardPage();
      values.files.allowed_signers = await phone.enroll(page.url, 'anna@example.com');
      await release(namespace, 'upgrade', values);
    });

    await t.test("a run approved on the page survives the deletion of the worker's pod", async () => {
      await using page = await site.forwardPage();
      await namespace.sh('worker', `cpr recover ${PRACTICE} --by ada || test $? = ${exitCodes.waiting}`);
      const first = await namespace.pod('worker');
      const recovery = site.temporal.client.workflow.getHandle<typeof KubeletAuthRecovery>(
        recoveryWorkflowId(PRACTICE),
      );
      const { runId } = await recovery.describe();
      await phone.open(`${page.url}/clusters/${PRACTICE}/runs/${runId}`);
      await phone.tap('Sign in with a passkey');
      await phone.type('To approve', PRACTICE);
      await phone.tap('Approve');
      await untilState(recovery, ({ steps }) => steps.some(({ state }) => state === 'done'));
      await namespace.kubectl('delete', 'pod', first, '--now');

      const second = await namespace.pod('worker');
      const { outcome } = await recovery.result();
      assert.equal(outcome.status, 'healed', outcome.sentence);
      assert.equal(outcome.votes[0]?.proof?.principal, 'anna@example.com');
      const { events } = await recovery.fetchHistory();
      const pods = events?.flatMap(
        (each) => each.activityTaskStartedEventAttributes?.identity?.split('/')[1] ?? [],
      );
      assert.deepEqual([...new Set(pods)], [first, second]);
      await phone.see('Download the report');
      await phone.screenshot('chart-report');
      await phone.page.close();
    });

    await t.test('an upgrade and a reinstallation keep the token, the backup and the report', async () => {
      const readState = () =>
        namespace.sh(
          'worker',
          "find kubeconfig snapshots reports -type f -printf '%m %p\\n' -exec sha256sum {} + | sort",
        );
      const state = await readState();
      for (const file of [/^600 kubeconfig$/m, /^600 snapshots\/.*\.age$/m, /reports\/.*\.md$/m])
        assert.match(state, file);

      const old = await namespace.pod('worker');
      Object.assign(inventory.defaults, { policy: { gateDeadline: '2h' } });
      await release(namespace, 'upgrade', values);
      assert.notEqual(await namespace.pod('worker'), old);
      assert.match(await namespace.sh('worker', 'cat clusters.yaml'), /gateDeadline: 2h/);
      assert.equal(await readState(), state);

      await namespace.helm(['uninstall', 'cpr']);
      // Helm's own --wait can return before the pods are gone.
      await namespace.kubectl('wait', 'pods', '--all', '--for=delete', '--timeout=5m');
      await release(namespace, 'install', values);
      assert.equal(await readState(), state);
      // A new practice cluster would have a fault.
      await namespace.sh('worker', `cpr snapshots verify lab; cpr diagnose ${PRACTICE}`);
    });

    await t.test('without Temporal, both pods are alive but not ready', async () => {
      await site.temporal.killServer();
      await namespace.kubectl('wait', 'pods', '--all', '--for=condition=Ready=false', '--timeout=5m');
      for (const [app, scheme, port] of [
        ['cpr-worker', 'http', 9464],
        ['cpr-serve', 'https', 8443],
      ]) {
        const address = await namespace.kubectl('get', 'pods', '-l', `app=${app}`, '-o=jsonpath={..podIP}');
        await onNode(lab, `curl --fail --insecure --noproxy '*' ${scheme}://${address}:${port}/livez`);
      }
    });
  });

  it('released manifests can be upgraded, and taken over by Helm', { skip: withoutRelease }, async () => {
    await using site = await prepareSite(lab);
    const { namespace } = site;
    const profile = { 'temporal.toml': `[profile.default]\naddress = "${site.addresses.plain}"\n` };
    await namespace.create('ConfigMap', 'cpr-worker', {
      data: { 'clusters.yaml': JSON.stringify(site.inventory) },
    });
    for (const component of ['worker', 'serve'] as const) {
      const name = `cpr-${component}` as const;
      await namespace.create('Secret', name, { stringData: { ...site.secrets[name], ...profile } });
      const current = await readFile(join(CHART, `../worker/${component}.yaml`), 'utf8');
      const released = await releasedFile('0.3.0', `deploy/worker/${component}.yaml`);
      // The lab has only the current image.
      await namespace.apply(released.replace(/image: .*/, String(/image: .*/.exec(current))));
      await namespace.apply(current);
      await namespace.kubectl('rollout', 'status', `deployment/${name}`, '--timeout=5m');
    }
    await untilRenewed(namespace);
    const renewed = await namespace.sh('worker', 'sha256sum </etc/cpr/kubeconfig');
    await release(namespace, 'install', PLAIN_VALUES, '--take-ownership', '--server-side=false');
    // A field that kubectl has set.
    await release(namespace, 'upgrade', PLAIN_VALUES, '--set=serve.replicas=1');
    assert.equal(await namespace.sh('worker', 'sha256sum </var/lib/cpr/kubeconfig'), renewed);
  });
});

function release(
  namespace: Namespace,
  verb: 'install' | 'upgrade',
  values: object,
  ...flags: string[]
): Promise<string> {
  return namespace.helm([verb, 'cpr', CHART, '--values=-', '--wait', ...flags], JSON.stringify(values));
}

function untilRenewed(namespace: Namespace): Promise<void> {
  const isLogged = async () => {
    const log = await namespace.kubectl('logs', await namespace.pod('worker'));
    return log.includes('service account token renewed') || log;
  };
  return waitUntil('the worker renews its token', isLogged, { withinMs: 120_000, everyMs: 2000 });
}
