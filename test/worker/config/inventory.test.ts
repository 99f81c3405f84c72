import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { generateHybridIdentity, identityToRecipient } from 'age-encryption';
import { defaultEtcdPolicy, defaultPolicy } from '../../../domain/run/policy/policy.ts';
import { parseInventory, realClusters } from '../../../worker/config/inventory.ts';
import { isInventoryError } from '../../../worker/config/schema/problems.ts';

const healthy = `clusters:
  prod-eu-1:
    api:
      kubeconfig: ./prod.kubeconfig
    ssh:
      user: core
      config: ./ssh_config
    masters:
      master-0: { address: 10.0.0.11 }
      master-1: { address: 10.0.0.12 }
      master-2: { address: fd00::13 }
    approvals: open
    policy:
      gateDeadline: 1h30m
`;

const signed = healthy.replace(
  'approvals: open',
  'approvals: signed\n    approvers: { allowedSigners: ./who, revoked: ./gone }',
);

const recipient = 'age19tsvhsg26d0ymhsxydqyhy4vxal2v5aludjrwdzvx2upajms3g0sxapzgp';

function withCopies(to: string, keep?: string): string {
  const rest = keep === undefined ? '' : `, keep: ${keep}`;
  return healthy.replace(
    '    policy:',
    `    snapshots: { directory: ./copies, recipient: ${to}${rest} }\n    policy:`,
  );
}

function parse(text: string) {
  return parseInventory(text, { file: 'clusters.yaml', baseDir: '/etc/cpr' }).clusters;
}

/** The lines of the error that parsing the text must throw. */
function problemsOf(text: string): string[] {
  try {
    parse(text);
  } catch (error) {
    if (isInventoryError(error)) return error.message.split('\n');
    throw error;
  }
  return assert.fail('the inventory was accepted');
}

describe('an inventory', () => {
  it('is parsed into absolute paths, milliseconds and safe defaults', () => {
    assert.deepEqual(parse(healthy)['prod-eu-1'], {
      name: 'prod-eu-1',
      api: { kubeconfig: '/etc/cpr/prod.kubeconfig' },
      ssh: { user: 'core', config: '/etc/cpr/ssh_config' },
      masters: {
        'master-0': { address: '10.0.0.11' },
        'master-1': { address: '10.0.0.12' },
        'master-2': { address: 'fd00::13' },
      },
      policy: { ...defaultPolicy, approvals: 'open', gateDeadlineMs: 5_400_000 },
      etcd: defaultEtcdPolicy,
    });
  });

  it('without `approvals` allows no changes', () => {
    assert.equal(parse(healthy.replace('    approvals: open\n', ''))['prod-eu-1']?.policy.approvals, 'none');
  });

  it('with signed approvals has the key files of the approvers', () => {
    const { approvers, policy } = parse(signed)['prod-eu-1'] ?? assert.fail('the cluster is missing');
    assert.equal(policy.approvals, 'signed');
    assert.deepEqual(approvers, { allowedSigners: '/etc/cpr/who', revoked: '/etc/cpr/gone' });
  });

  it('without a policy has the default policy', () => {
    const bare = 'clusters: { a: { api: { kubeconfig: k }, masters: { m: { address: 10.0.0.1 } } } }';
    assert.deepEqual(parse(bare)['a']?.policy, defaultPolicy);
    assert.deepEqual(parse(bare)['a']?.etcd, defaultEtcdPolicy);
  });
});

function withTransport(...lines: string[]): string {
  return healthy.replace(
    '    approvals: open\n',
    `    approvals: open\n${lines.map((line) => `    ${line}\n`).join('')}`,
  );
}

describe('access to a master', () => {
  it('uses SSH by default', () => {
    assert.equal(parse(healthy)['prod-eu-1']?.nodeAccess, undefined);
    assert.equal(parse(withTransport('nodeAccess: pod'))['prod-eu-1']?.nodeAccess, 'pod');
    assert.match(
      problemsOf(withTransport('nodeAccess: telnet')).join(),
      /nodeAccess: expected `ssh` or `pod`/,
    );
  });

  it('accepts a custom image only with a digest', () => {
    const image = `quay.io/tools@sha256:${'0a'.repeat(32)}`;
    assert.deepEqual(parse(withTransport(`nodePod: { image: '${image}' }`))['prod-eu-1']?.nodePod, { image });
    const problems = problemsOf(withTransport('nodePod: { image: quay.io/tools:latest }')).join();
    assert.match(problems, /nodePod\.image: .*digest/);
  });
});

const practice = `clusters:
  simulated-eu-1:
    simulated: ./practice.db
    approvals: open
`;

describe('a simulated cluster', () => {
  it('has a file and a policy, but no connection settings', () => {
    const cluster = parse(practice)['simulated-eu-1'];
    assert.equal(cluster?.simulated, '/etc/cpr/practice.db');
    assert.deepEqual(cluster.policy, { ...defaultPolicy, approvals: 'open' });
    assert.deepEqual(Object.keys(cluster.masters), ['master-0', 'master-1', 'master-2']);
    assert.ok(!('api' in cluster) && !('ssh' in cluster));
  });

  it('is recognized by its key, not by its name', () => {
    const clusters = parse(healthy.replace('prod-eu-1', 'simulated-old'));
    assert.deepEqual(Object.keys(realClusters({ file: '', clusters })), ['simulated-old']);
  });

  it('is never exposed to the real activities', () => {
    const clusters = parse(healthy + practice.replace('clusters:\n', ''));
    assert.deepEqual(Object.keys(realClusters({ file: '', clusters })), ['prod-eu-1']);
  });
});

describe('snapshot copies', () => {
  const keeping = (keep: string) => parse(withCopies(recipient, keep))['prod-eu-1']?.snapshots?.keep;

  it('go to an absolute directory, and five are kept by default', () => {
    const expected = { directory: '/etc/cpr/copies', recipient, keep: { copies: 5 } };
    assert.deepEqual(parse(withCopies(recipient))['prod-eu-1']?.snapshots, expected);
  });

  it('are kept by number or by age', () => {
    assert.deepEqual(keeping('30'), { copies: 30 });
    assert.deepEqual(keeping('30d'), { forMs: 30 * 86_400_000 });
    assert.deepEqual(keeping('[3, 1d]'), { copies: 3, forMs: 86_400_000 });
  });

  it('can have backups in a bucket, but not without a key', () => {
    const backups = '    backups: { every: 6h, s3: { bucket: backups, prefix: /etcd, credentials: ./s3 } }\n';
    assert.deepEqual(parse(`${withCopies(recipient).trimEnd()}\n${backups}`)['prod-eu-1']?.backups, {
      everyMs: 6 * 3600_000,
      keep: { copies: 28 },
      restoreTest: true,
      s3: { bucket: 'backups', prefix: 'etcd/', credentials: '/etc/cpr/s3' },
    });
    assert.match(
      problemsOf(`${healthy.trimEnd()}\n${backups}`).join(),
      /backups: allowed only with `snapshots`/,
    );
  });

  for (const keep of ['0', '-1', '1.5', '1m', 'all', '99999d', '[]', '[3, 4]', '[3, all]']) {
    it(`reject keep: ${keep}`, () => {
      assert.match(problemsOf(withCopies(recipient, keep)).join(), /expected a number of copies/);
    });
  }

  it('can be encrypted to a post-quantum key from `age-keygen -pq`', async () => {
    const key = await identityToRecipient(await generateHybridIdentity());
    assert.equal(parse(withCopies(key))['prod-eu-1']?.snapshots?.recipient, key);
    const damaged = `${key.slice(0, 500)}${key[500] === 'q' ? 'p' : 'q'}${key.slice(501)}`;
    assert.match(problemsOf(withCopies(damaged)).join(), /recipient: .*age public key/);
  });

  const wrongKeys = {
    'with one letter changed': recipient.replace('age19t', 'age19q'),
    'in uppercase': recipient.toUpperCase(),
    'that is a private key': 'AGE-SECRET-KEY-1QQPQYKSZQGPQYQSZQGPQYQSZQGPQYQSZQGPQYQSZQGPQYQSZQGPQYQSZ',
    'in SSH format': 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI',
  };
  for (const [what, key] of Object.entries(wrongKeys)) {
    it(`are not encrypted to a key ${what}`, () => {
      assert.match(problemsOf(withCopies(key)).join(), /recipient: .*age public key/);
    });
  }
});

describe('an invalid inventory is rejected with the file, line, path and expected value', () => {
  const cases: { claim: string; text: string; says: string }[] = [
    {
      claim: 'an invalid address',
      text: healthy.replace('10.0.0.12', 'foo'),
      says: `clusters.yaml:10: clusters.prod-eu-1.masters.master-1.address: expected an IP address, got 'foo'`,
    },
    {
      claim: 'two masters with one address',
      text: healthy.replace('10.0.0.12', '10.0.0.11'),
      says: `clusters.yaml:10: clusters.prod-eu-1.masters.master-1.address: expected a unique address (master-0 uses the same one), got '10.0.0.11'`,
    },
    {
      claim: 'a misspelled key',
      text: healthy.replace('gateDeadline', 'gateDeadlin'),
      says: `clusters.yaml:14: clusters.prod-eu-1.policy.gateDeadlin: unknown key; did you mean 'gateDeadline'?`,
    },
    {
      claim: 'a key that resembles no known key',
      text: healthy.replace('user: core', 'password: hunter2'),
      says: `clusters.yaml:6: clusters.prod-eu-1.ssh.password: unknown key; expected one of user, config`,
    },
    {
      claim: 'a duration without a unit',
      text: healthy.replace('1h30m', '30'),
      says: `clusters.yaml:14: clusters.prod-eu-1.policy.gateDeadline: expected a duration such as 30s, 5m, 4h or 1h30m, got '30'`,
    },
    {
      claim: 'a duration out of range',
      text: healthy.replace('1h30m', '1s'),
      says: `clusters.yaml:14: clusters.prod-eu-1.policy.gateDeadline: expected a duration from 10s to 30d, got '1s'`,
    },
    {
      claim: 'zero required approvals',
      text: `${healthy}      votes: { reversible: 0 }\n`,
      says: `clusters.yaml:15: clusters.prod-eu-1.policy.votes.reversible: expected at least 1: every plan needs an approval, got '0'`,
    },
    {
      claim: 'signed approvals without approvers',
      text: healthy.replace('approvals: open', 'approvals: signed'),
      says: 'clusters.yaml:2: clusters.prod-eu-1.approvers: expected `allowedSigners: FILE` (`approvals: signed` accepts only the keys in that file), but the key is missing',
    },
    {
      claim: 'approvers without signed approvals',
      text: healthy.replace('    policy', '    approvers: { allowedSigners: ./who }\n    policy'),
      says: 'clusters.yaml:13: clusters.prod-eu-1.approvers: allowed only with `approvals: signed` (signatures are not verified otherwise), got a map or a list',
    },
    {
      claim: 'approvers without an allowed-signers file',
      text: signed.replace('{ allowedSigners: ./who, revoked: ./gone }', '{ revoked: ./gone }'),
      says: 'clusters.yaml:13: clusters.prod-eu-1.approvers.allowedSigners: expected a file path, but the key is missing',
    },
    {
      claim: 'an unknown approval mode',
      text: healthy.replace('approvals: open', 'approvals: yes please'),
      says: `clusters.yaml:12: clusters.prod-eu-1.approvals: expected \`open\`, \`signed\` or \`none\` (to let cpr observe and plan without making changes), got 'yes please'`,
    },
    {
      claim: 'no kubeconfig',
      text: healthy.replace('      kubeconfig: ./prod.kubeconfig\n', '      context: admin\n'),
      says: 'clusters.yaml:3: clusters.prod-eu-1.api.kubeconfig: expected a file path, but the key is missing',
    },
    {
      claim: 'no masters',
      text: healthy.replace(/masters:[^]*?approvals/, 'masters: {}\n    approvals'),
      says: 'clusters.yaml:8: clusters.prod-eu-1.masters: expected at least one master, got a map or a list',
    },
    {
      claim: 'a name that is not valid in a task queue name',
      text: healthy.replace('prod-eu-1', 'Prod EU'),
      says: `clusters.yaml:2: clusters.Prod EU: expected a name of lowercase letters, digits, dots and dashes, got 'Prod EU'`,
    },
    {
      claim: 'an empty cluster',
      text: 'clusters:\n  a:\n',
      says: 'clusters.yaml:2: clusters.a: expected a map of keys, but it is empty',
    },
    {
      claim: 'an empty file',
      text: '',
      says: 'clusters.yaml:1: expected a map of keys, but it is empty',
    },
    {
      claim: 'a real cluster without API settings',
      text: 'clusters:\n  eu-1:\n    policy: { soak: soon }\n    masters: { m: { address: 10.0.0.1 } }\n',
      says: 'clusters.yaml:2: clusters.eu-1.api: expected a map of keys, but the key is missing',
    },
    {
      claim: 'a simulated cluster that could be mistaken for a real one',
      text: practice.replace('simulated-eu-1', 'prod-eu-1'),
      says: "clusters.yaml:2: clusters.prod-eu-1: expected a name that starts with `simulated-` for a simulated cluster, got 'prod-eu-1'",
    },
    {
      claim: 'a simulated cluster with connection settings',
      text: `${practice}    ssh: { user: core }\n`,
      says: 'clusters.yaml:5: clusters.simulated-eu-1.ssh: not allowed with `simulated` (cpr never connects to a simulated cluster), got a map or a list',
    },
    {
      claim: 'a duplicate cluster',
      text: `${healthy}${healthy.replace('clusters:\n', '')}`,
      says: 'clusters.yaml:15: invalid YAML: Map keys must be unique',
    },
    {
      claim: 'broken YAML',
      text: 'clusters:\n  a: { api: }}\n',
      says: `clusters.yaml:2: invalid YAML: `,
    },
  ];
  for (const { claim, text, says } of cases) {
    it(claim, () => {
      const problems = problemsOf(text);
      assert.equal(problems[0]?.slice(0, says.length), says, problems.join('\n'));
      if (!says.endsWith(': ')) assert.equal(problems[0], says);
    });
  }

  it('reports all problems at once, in line order', () => {
    const text = healthy.replace('10.0.0.12', 'foo').replace('1h30m', 'soon').replace('user:', 'usr:');
    const lines = problemsOf(text).map((problem) => problem.split(':')[1]);
    assert.deepEqual(lines, ['6', '10', '14']);
  });

  it('never echoes a long value, which may be a token', () => {
    const token = `eyJhbGciOiJSUzI1NiJ9.${'x'.repeat(200)}`;
    const [problem] = problemsOf(healthy.replace('1h30m', token));
    assert.ok(problem !== undefined && !problem.includes(token.slice(0, 40)), problem);
  });
});

it('a new site can have no clusters yet, but must have the key', () => {
  for (const text of ['clusters: {}', 'clusters:\n']) assert.deepEqual(parse(text), {});
  assert.throws(() => parse('defaults: {}'), /clusters/);
});
