import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { nodePodNamespace } from '../../activities/connections/pod/node-pod.ts';
import { allCertsSecret, certificateSecrets, etcdNamespace } from '../../domain/cluster/etcd/names.ts';

const directory = join(import.meta.dirname, '../../deploy/rbac');
const readme = readFileSync(join(directory, 'README.md'), 'utf8');

interface Role {
  kind: string;
  metadata: { name: string; namespace?: string };
  rules?: { resources: string[]; resourceNames?: string[]; verbs: string[] }[];
  subjects?: { kind: string; name: string; namespace: string }[];
}

const objects = rolesIn(directory);
const granted = objects.flatMap(grants);
const podTransportRoles = rolesIn(join(directory, 'pod-lane'));

function rolesIn(folder: string): Role[] {
  return readdirSync(folder)
    .filter((file) => file.endsWith('.yaml'))
    .flatMap((file) => parseAllDocuments(readFileSync(join(folder, file), 'utf8')))
    .map((document) => document.toJS() as Role);
}

function grants(role: Role) {
  return (role.rules ?? []).flatMap(({ resources, resourceNames, verbs }) =>
    resources.flatMap((resource) =>
      verbs.map((verb) => ({ resource, resourceNames, verb, namespace: role.metadata.namespace })),
    ),
  );
}

describe('the RBAC roles', () => {
  for (const { resource, verb, namespace, resourceNames } of [
    ...granted,
    ...podTransportRoles.flatMap(grants),
  ]) {
    it(`are documented: ${verb} ${resource}`, () => {
      const [object = '', subresource] = resource.split('/');
      const name = resourceNames?.[0];
      const line = readme.split('\n').find((one) => {
        const parts = [`\`${object}`, name ?? '', subresource ?? ''];
        const [, where = '', what = '', verbs = ''] = one
          .split(' | ')
          .map((cell) => cell.replace(/^\| /, ''))
          .toSpliced(0, 0, '');
        return (
          where.includes(namespace ?? 'cluster') &&
          parts.every((part) => what.includes(part)) &&
          verbs.split(', ').includes(verb)
        );
      });
      assert.ok(line, `no line in README.md for ${verb} ${resource} in ${namespace ?? 'the cluster'}`);
    });
  }

  it('allow exec only in the namespace of the pod transport', () => {
    assert.ok(granted.every(({ resource }) => resource !== 'pods/exec'));
    const all = podTransportRoles.flatMap(grants);
    assert.ok(all.some(({ resource }) => resource === 'pods/exec'));
    assert.deepEqual([...new Set(all.map(({ namespace }) => namespace))], [nodePodNamespace]);
    assert.ok(podTransportRoles.every(({ kind }) => !kind.startsWith('Cluster')));
  });

  it('grant nothing beyond their purpose', () => {
    const verbs = new Set(granted.map(({ verb }) => verb));
    assert.deepEqual([...verbs].sort(), ['approve', 'create', 'delete', 'get', 'list', 'patch', 'update']);
    for (const { resource, verb, resourceNames } of granted) {
      assert.notEqual(resource, '*');
      // A CSR has no name before it is created, and grants nothing until it is approved.
      if (verb === 'create' && resource === 'certificatesigningrequests') continue;
      if (verb === 'create' || verb === 'patch' || resource === 'signers')
        assert.equal(resourceNames?.length, 1, resource);
      if (verb === 'delete') assert.equal(resource, 'secrets');
      // Without resourceNames, the rule would cover every Secret in the namespace.
      if (resource === 'secrets') assert.ok((resourceNames?.length ?? 0) > 0, 'secrets by name');
    }
  });

  it('name each etcd Secret, and never the signer key', () => {
    const secrets = granted.filter(
      ({ resource, namespace }) => resource === 'secrets' && namespace === etcdNamespace,
    );
    const names = new Set(secrets.flatMap(({ resourceNames = [] }) => resourceNames));
    const nodes = ['master-0', 'master-1', 'master-2'];
    assert.deepEqual([...names].sort(), [allCertsSecret, ...nodes.flatMap(certificateSecrets)].sort());
  });

  it('allow deleting only the certificates of individual masters', () => {
    const deleted = granted.filter(({ verb }) => verb === 'delete');
    const names = deleted.flatMap(({ resourceNames = [] }) => resourceNames);
    const nodes = ['master-0', 'master-1', 'master-2'];
    assert.deepEqual(names.sort(), nodes.flatMap(certificateSecrets).sort());
    assert.deepEqual([...new Set(deleted.map(({ namespace }) => namespace))], [etcdNamespace]);
  });

  it('are bound to one service account', () => {
    const subjects = objects.flatMap((object) => object.subjects ?? []);
    assert.ok(subjects.length > 0);
    for (const subject of subjects) {
      assert.deepEqual(subject, { kind: 'ServiceAccount', name: 'cpr', namespace: 'control-plane-recovery' });
    }
  });

  it('match every permission listed in the README', () => {
    const lines = readme.split('\n').filter((line) => /^\| (cluster|`)/.test(line));
    const all = [...granted, ...podTransportRoles.flatMap(grants)];
    assert.equal(lines.length, new Set(all.map((grant) => JSON.stringify(grant))).size);
  });
});
