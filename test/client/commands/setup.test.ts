import assert from 'node:assert/strict';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { failure } from '../../../client/failure.ts';
import { kubeconfigText } from '../../../client/setup/files/kubeconfig.ts';
import { searchAttributeGateway } from '../../../client/temporal/connection/search-attributes.ts';
import { searchAttributeNames } from '../../../domain/search-attributes.ts';
import { fakeApi, refused } from '../../activities/support/fakes/api.ts';
import { cpr } from '../support/console.ts';
import { sessionWith } from '../support/temporal.ts';

describe('cpr setup --remove', () => {
  let directory: string;
  let inventory: string;
  before(async () => {
    directory = await mkdtemp(join(tmpdir(), 'cpr-remove-'));
    inventory = join(directory, 'clusters.yaml');
    const masters = 'masters: { cp-a: { address: 10.0.0.1 }, cp-b: { address: 10.0.0.2 } }';
    await writeFile(inventory, `clusters:\n  prod:\n    api: { kubeconfig: ./own }\n    ${masters}\n`);
  });
  after(() => rm(directory, { recursive: true, force: true }));
  /** Runs without an admin kubeconfig. */
  const remove = (gateway: Parameters<typeof cpr>[1]) =>
    cpr('setup prod --remove --yes', gateway, { env: { CPR_CONFIG: inventory, HOME: directory } });

  const run = { cluster: 'prod', runId: 'r', runbook: 'EtcdRecovery', startedAt: new Date(0) };
  const recovery = async (status: string) => ({ ...run, status, workflowId: 'recovery/prod' });

  it('refuses while a recovery, a temporary override or a follow-up is open, and names it', async () => {
    const open = await remove({ newestRun: () => recovery('RUNNING') });
    assert.equal(open.code, 5);
    assert.match(open.err, /recovery\/prod is open/);
    for (const id of ['override-lease/prod', 'follow-up/prod/cp-b']) {
      const { code, err } = await remove({
        newestRun: () => recovery('COMPLETED'),
        isOpen: async (workflowId) => workflowId === id,
      });
      assert.equal(code, 5);
      assert.ok(err.includes(`${id} is open`), err);
    }
  });

  it('refuses while a guard of this cluster waits for an old master', async () => {
    for (const id of ['guard/prod/qr-1', 'replaced/prod/mr-1']) {
      const { code, err } = await remove({
        newestRun: () => recovery('COMPLETED'),
        openGuardIds: async () => ['guard/prod-2/qr-1', id],
      });
      assert.equal(code, 5);
      assert.ok(err.includes(`${id} is open`), err);
    }
  });

  it('refuses if it cannot check Temporal for open workflows', async () => {
    const { code, out } = await remove({
      newestRun: () =>
        Promise.reject(failure('TemporalUnreachable', { what: 'Temporal is not responding.' })),
    });
    assert.deepEqual([code, out], [1, '']);
  });

  it('keeps an entry that setup did not create', async () => {
    const { code, out } = await remove({
      newestRun: async () => undefined,
      schedule: { show: async () => Promise.reject(failure('NoSchedule', { what: 'none' })) } as never,
    });
    assert.equal(code, 0);
    assert.match(out, /Nothing to remove for prod/);
    assert.match(out, /not created by cpr setup/);
  });

  it('continues if the default kubeconfig points to another cluster, but refuses an explicit one', async (t) => {
    const site = await mkdtemp(join(tmpdir(), 'cpr-gone-'));
    t.after(() => rm(site, { recursive: true, force: true }));
    const config = join(site, 'clusters.yaml');
    const masters = 'masters: { cp-a: { address: 10.0.0.1 } }';
    await writeFile(
      config,
      `clusters:\n  prod:\n    api: { kubeconfig: ./prod.kubeconfig }\n    ${masters}\n`,
    );
    const endpoint = { server: 'https://gone.example:6443', authorities: '' };
    const own = kubeconfigText({ endpoint, token: 'secret', cluster: 'prod', uid: 'gone' });
    await writeFile(join(site, 'prod.kubeconfig'), own);
    const { kubeconfig } = await fakeApi(t, ({ path }) => {
      if (path.endsWith('/kube-system')) return { body: { metadata: { uid: 'another' } } };
      if (path.endsWith('/nodes')) return { body: { items: [{ metadata: { name: 'cp-a' } }] } };
      return path === '/version' ? { body: {} } : refused(404, 'not found');
    });
    const gateway = {
      newestRun: async () => undefined,
      schedule: { show: async () => Promise.reject(failure('NoSchedule', { what: 'none' })) } as never,
    };
    const env = { CPR_CONFIG: config, KUBECONFIG: kubeconfig, HOME: site };

    const named = await cpr(`setup prod --remove --yes --kubeconfig ${kubeconfig}`, gateway, { env });
    assert.equal(named.code, 5);
    assert.match(named.err, /other than prod/);
    assert.equal((await readdir(site)).length, 2);

    const { code, out, err } = await cpr('setup prod --remove --yes', gateway, { env });
    assert.equal(code, 3, err);
    assert.match(err, /roles remain[^]*other than prod/);
    assert.match(out, /If the cluster still exists/);
    assert.deepEqual(await readdir(site), []);
  });
});

describe('cpr setup with a kubeconfig that cannot work', () => {
  const cases = {
    'the output of `kubectl config view`': [{ token: 'secret' }, 'DATA+OMITTED', /DATA\+OMITTED.*--raw/],
    'a redacted token': [{ token: 'REDACTED' }, 'Y2E=', /REDACTED.*--raw/],
    'a missing plugin': [
      { exec: { command: 'no-such-plugin' } },
      'Y2E=',
      /`no-such-plugin` is not installed/,
    ],
    'a failing plugin': [
      { exec: { command: 'sh', args: ['-c', 'echo session expired >&2; exit 1'] } },
      'Y2E=',
      /`sh` failed: session expired/,
    ],
  } as const;
  for (const [name, [user, authority, expected]] of Object.entries(cases))
    it(`names ${name} as the cause, and does not suggest a rescue`, async (t) => {
      const site = await mkdtemp(join(tmpdir(), 'cpr-kubeconfig-'));
      t.after(() => rm(site, { recursive: true, force: true }));
      const { server } = await fakeApi(t, () => refused(404, 'not found'));
      const config = {
        'current-context': 'a',
        contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
        clusters: [{ name: 'a', cluster: { server, 'certificate-authority-data': authority } }],
        users: [{ name: 'a', user }],
      };
      await writeFile(join(site, 'admin'), JSON.stringify(config));
      const env = { CPR_CONFIG: join(site, 'clusters.yaml'), KUBECONFIG: join(site, 'admin'), HOME: site };
      const { code, err } = await cpr('setup prod --yes', {}, { env });
      assert.equal(code, 1);
      assert.match(err, expected);
      assert.doesNotMatch(err, /rescue/);
    });
});

const denied = async () => {
  throw Object.assign(new Error('7 PERMISSION_DENIED'), { code: 7 });
};

const sessionAt = (address: string) => {
  const connection = {
    operatorService: { listSearchAttributes: denied, addSearchAttributes: denied },
    workflowService: {
      countWorkflowExecutions: async () => {
        throw Object.assign(new Error('invalid query'), { code: 3 });
      },
    },
  };
  return { ...sessionWith({ connection }), place: { address, namespace: 'recovery.a1b2c' } };
};

describe('search attributes that the client is not authorized to register', () => {
  it('are detected by a query, and the error includes the command for an administrator', async () => {
    const cloud = searchAttributeGateway(sessionAt('recovery.a1b2c.tmprl.cloud:7233'));
    assert.deepEqual(await cloud.missing(), [...searchAttributeNames]);
    await assert.rejects(cloud.register(), ({ text }: { text: { next: string } }) =>
      text.next.includes(
        'tcld namespace search-attributes add --namespace recovery.a1b2c --search-attribute ClusterId=Keyword',
      ),
    );
    const own = searchAttributeGateway(sessionAt('temporal.example:7233'));
    await assert.rejects(own.register(), ({ text }: { text: { next: string } }) =>
      text.next.includes('temporal operator search-attribute create -n recovery.a1b2c --name ClusterId'),
    );
  });
});
