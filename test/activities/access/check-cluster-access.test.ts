import assert from 'node:assert/strict';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { checkClusterAccess } from '../../../activities/access/check-cluster-access.ts';
import type { ClusterConnection } from '../../../activities/connections/cluster.ts';
import { requiredPrograms } from '../../../activities/shell/programs.ts';
import type { Check } from '../../../domain/check.ts';
import { platformOf } from '../../../domain/platform/index.ts';
import { etcdNode } from '../support/etcd/node.ts';
import { fakeApi, type FakeCall, type FakeResponse, refused } from '../support/fakes/api.ts';
import { clusterWith, type FakeNode } from '../support/fakes/node.ts';

interface Site {
  cluster: ClusterConnection;
  node: FakeNode;
  /** Shell code that the fake ssh runs instead of the script. */
  ssh?: string;
  /** Decides each SelfSubjectAccessReview. */
  allows: (attributes: Record<string, string>) => boolean;
  answer?: (call: FakeCall) => FakeResponse | undefined;
  directory: string;
}

/** Checks a fully configured cluster after `change` has modified it. */
async function check(t: TestContext, change: (site: Site) => void = () => {}): Promise<Check[]> {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-access-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const node = await etcdNode(t);
  node.write('bin/id', '#!/bin/bash\necho 0\n');
  chmodSync(join(node.root, 'bin/id'), 0o755);
  const api = await fakeApi(t, (call) => site.answer?.(call) ?? respondTo(site, call));
  const recipient = 'age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p';
  const cluster: ClusterConnection = {
    ...clusterWith('master-1', api.kubeconfig),
    snapshots: { directory: join(directory, 'copies'), recipient, keep: { copies: 5 } },
  };
  cluster.policy = { ...cluster.policy, approvals: 'open' };
  const site: Site = { cluster, node, directory, allows: () => true };
  change(site);
  const ssh = join(directory, 'ssh');
  const asRoot = `export CPR_BIN='${node.root}/bin'\nexec bash -s`;
  writeFileSync(ssh, `#!/bin/bash\n${site.ssh ?? asRoot}\n`, { mode: 0o755 });
  const signal = AbortSignal.timeout(60_000);
  return checkClusterAccess({ cluster: site.cluster, transport: node.transport, signal }, { ssh });
}

function respondTo({ allows }: Site, { path, body }: FakeCall): FakeResponse {
  if (path.endsWith('/selfsubjectreviews')) {
    const username = 'system:serviceaccount:control-plane-recovery:cpr';
    return { body: { status: { userInfo: { username, groups: ['system:authenticated'] } } } };
  }
  if (path.endsWith('/selfsubjectaccessreviews')) {
    const { spec } = body as { spec: { resourceAttributes: Record<string, string> } };
    return { body: { status: { allowed: allows(spec.resourceAttributes) } } };
  }
  return refused(404, 'the server could not find the requested resource');
}

function editStatus({ node }: Site, from: string, to: string): void {
  node.write('fake/http-2379/status', node.read('fake/http-2379/status').replace(from, to));
}

const problems = (checks: Check[]) => checks.filter(({ state }) => state !== 'good');

/** Asserts that there is exactly one problem, and returns it. */
function onlyProblem(checks: Check[]): Check {
  const found = problems(checks);
  assert.equal(found.length, 1, JSON.stringify(found, null, 2));
  return found[0]!;
}

describe('checkClusterAccess', { concurrency: 4, timeout: 300_000 }, () => {
  it('passes when nothing is missing', async (t) => {
    const checks = await check(t);
    assert.deepEqual(problems(checks), []);
    assert.deepEqual(
      checks.map(({ name }) => name),
      ['node/master-1', 'api', 'rights', 'restore', 'snapshots'],
    );
  });

  it('reports only the platform if the inventory names the wrong one', async (t) => {
    const checks = await check(t, (site) => {
      site.node.remove('etc/kubernetes/static-pod-resources');
      site.node.write('var/lib/kubelet/kubeadm-flags.env', '');
      site.allows = () => false;
    });
    assert.equal(checks.length, 1);
    assert.match(onlyProblem(checks).remedy ?? '', /`cpr setup fake`.*`platform: kubeadm`/);
  });

  it('needs kubeadm and its own permissions only on kubeadm', async (t) => {
    const checks = await check(t, (site) => {
      site.cluster.platformName = 'kubeadm';
      site.allows = (attributes) => !JSON.stringify(attributes).includes('openshift');
      site.ssh = `grep -o '^set -- .*' | grep -ow kubeadm | sed 's/^/cpr-missing /'; printf 'cpr-user 0\\ncpr-done\\n'`;
    });
    assert.equal(onlyProblem(checks).sentence, 'master-1: missing commands: kubeadm');
    assert.ok(!requiredPrograms(platformOf({})).includes('kubeadm'));
  });

  it('warns about untested versions of etcd, Kubernetes and jq', async (t) => {
    const checks = await check(t, (site) => {
      site.cluster.platformName = 'kubeadm';
      site.ssh = 'cat >/dev/null; echo cpr-user 0; echo cpr-old jq; echo cpr-done';
      site.answer = ({ path }) => (path === '/version' ? { body: { gitVersion: 'v1.38.0' } } : undefined);
      editStatus(site, '3.5.16', '3.8.1');
    });
    assert.deepEqual(
      problems(checks).map(({ state, sentence }) => `${state}: ${sentence}`),
      [
        'warning: master-1: jq is too old for a restore and for EtcdSpace',
        'warning: Kubernetes v1.38.0 is outside the tested range, 1.29 to 1.37',
        'warning: master-1: cpr is tested with etcd 3.5, 3.6 and 3.7, not 3.8',
      ],
    );
  });

  const hosts: [what: string, ssh: string, expected: RegExp, remedy: RegExp][] = [
    [
      'an unknown host key',
      `echo 'No ED25519 host key is known for 10.0.0.12 and you have requested strict checking.
Host key verification failed.' >&2; exit 255`,
      /no host key/,
      /cpr setup fake/,
    ],
    [
      'a changed host key',
      `echo '@ WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED! @
Host key verification failed.' >&2; exit 255`,
      /not match .*host key/,
      /machine was replaced/,
    ],
    [
      'a rejected SSH key',
      "echo 'core@10.0.0.12: Permission denied (publickey).' >&2; exit 255",
      /SSH login as core was denied/,
      /authorized keys of core/,
    ],
    [
      'that sudo requires a password',
      "cat >/dev/null; echo 'sudo: a password is required' >&2; exit 1",
      /cannot run `sudo -n`: sudo: a password is required/,
      /NOPASSWD/,
    ],
    [
      'a refused connection',
      "echo 'ssh: connect to host 10.0.0.12 port 22: Connection refused' >&2; exit 255",
      /cannot connect to 10\.0\.0\.12: .*Connection refused/,
      /address in the inventory/,
    ],
    [
      'a missing command',
      'cat >/dev/null; echo cpr-user 0; echo cpr-missing jq; echo cpr-missing crictl; echo cpr-done',
      /missing commands: jq, crictl/,
      /Install/,
    ],
  ];
  for (const [what, ssh, expected, remedy] of hosts) {
    it(`reports ${what}`, async (t) => {
      const found = onlyProblem(await check(t, (site) => (site.ssh = ssh)));
      assert.deepEqual([found.name, found.state], ['node/master-1', 'wrong']);
      assert.match(found.sentence, expected);
      assert.match(found.remedy ?? '', remedy);
    });
  }

  it('reports a host with a different node name', async (t) => {
    const found = onlyProblem(
      await check(t, ({ node }) => node.unit({ Environment: 'KUBELET_NODE_NAME=worker-7' })),
    );
    assert.match(found.sentence, /is named 'worker-7', not 'master-1'/);
  });

  it('reports a master that cannot run a pod, and points to the requirements', async (t) => {
    const checks = await check(t, (site) => (site.cluster.nodeAccess = 'pod'));
    assert.equal(checks[0]?.state, 'good');
    const broken = await check(t, ({ cluster, node }) => {
      cluster.nodeAccess = 'pod';
      node.transport.run = () => Promise.reject(new Error('no image'));
    });
    assert.deepEqual(
      [broken[0]?.sentence, broken[0]?.remedy],
      ['master-1: no image', '`cpr explain node-access` lists the requirements for pods on masters.'],
    );
  });

  it('reports a missing permission, the file that grants it, and the impact', async (t) => {
    const found = onlyProblem(
      await check(
        t,
        (site) => (site.allows = ({ resource, verb }) => resource !== 'secrets' || verb !== 'delete'),
      ),
    );
    assert.deepEqual([found.name, found.state], ['rights/41-etcd-recovery.yaml', 'warning']);
    assert.match(found.sentence, /delete secrets\/etcd-peer-master-1 in openshift-etcd/);
    assert.match(found.sentence, /EtcdRecovery cannot renew certificates/);
    assert.match(found.remedy ?? '', /cpr setup fake.*deploy\/rbac\/41-etcd-recovery\.yaml/);
  });

  it('fails without a permission that every recovery needs', async (t) => {
    const found = onlyProblem(
      await check(
        t,
        (site) => (site.allows = ({ resource, subresource }) => resource !== 'pods' || !!subresource),
      ),
    );
    assert.deepEqual([found.name, found.state], ['rights/10-observe.yaml', 'wrong']);
  });

  it('requires no write permissions for a read-only cluster', async (t) => {
    const checks = await check(t, (site) => {
      site.cluster.policy = { ...site.cluster.policy, approvals: 'none' };
      site.allows = ({ verb = '', name }) => ['get', 'list'].includes(verb) || name === 'cpr';
    });
    assert.deepEqual(problems(checks), []);
  });

  it('reports a credential that the API server rejects', async (t) => {
    const found = onlyProblem(await check(t, (site) => (site.answer = () => refused(401, 'Unauthorized'))));
    assert.deepEqual([found.name, found.state], ['api', 'wrong']);
    assert.match(found.remedy ?? '', /creates a new credential/);
  });

  it('warns about an admin kubeconfig', async (t) => {
    const userInfo = { username: 'system:admin', groups: ['system:masters'] };
    const answer = ({ path }: FakeCall) =>
      path.endsWith('/selfsubjectreviews') ? { body: { status: { userInfo } } } : undefined;
    assert.match(
      onlyProblem(await check(t, (site) => (site.answer = answer))).sentence,
      /has admin credentials/,
    );
  });

  const storageCases: [what: string, change: (site: Site) => void, state: string, expected: RegExp][] = [
    [
      'missing snapshot storage',
      (site) => {
        const { snapshots: _, ...rest } = site.cluster;
        site.cluster = rest;
      },
      'warning',
      /not configured in the inventory/,
    ],
    [
      'an invalid recipient',
      ({ cluster }) => void (cluster.snapshots!.recipient = 'age1typo'),
      'wrong',
      /valid age public key/,
    ],
    [
      'a directory that cannot be created',
      ({ cluster, directory }) => void (cluster.snapshots!.directory = join(directory, 'ssh/copies')),
      'wrong',
      /cannot write .*ssh\/copies \(ENOTDIR\)/,
    ],
    [
      'a disk that is too small for the database',
      (site) => editStatus(site, '3051520', '900000000000000'),
      'wrong',
      /free in .*copies, 1676380.7 GiB needed/,
    ],
  ];
  for (const [what, change, state, expected] of storageCases) {
    it(`reports ${what}`, async (t) => {
      const found = onlyProblem(await check(t, change));
      assert.deepEqual([found.name, found.state], ['snapshots', state]);
      assert.match(found.sentence, expected);
    });
  }
});
