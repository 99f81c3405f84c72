import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import type { KubernetesObject, V1ConfigMap, V1Deployment, V1Ingress } from '@kubernetes/client-node';
import { parse, parseAllDocuments } from 'yaml';
import { CHART, renderChart, withoutHelm } from '../../scripts/chart/helm.ts';
import { plainManifests } from '../../scripts/chart/plain-manifests.ts';
import { parseInventory } from '../../worker/config/inventory.ts';
import { readTemporalProfile } from '../../worker/config/temporal-profile.ts';

const inventory = `  # Not a template: {{ .Release.Name }}\r
triggers: { listen: '0.0.0.0:8443', certificate: ./tls.crt, key: ./tls.key }
approvalPage: { url: 'https://cpr.example.com:8443' }
clusters: { simulated-prod: { simulated: ./practice.db } }`;

const minimal = {
  inventory,
  temporal: { address: 'temporal.example.com:7233' },
  worker: { secrets: ['cluster-keys'] },
  serve: { secrets: ['page-tls'] },
};

async function render(flags: string[] = [], values: object = minimal) {
  const documents = parseAllDocuments(await renderChart(values, ...flags));
  const objects = documents.map((document): KubernetesObject => document.toJS());
  const find = (kind: string, name: string) =>
    objects.find((each) => each.kind === kind && each.metadata?.name === `cpr-${name}`) ?? {};
  const config: V1ConfigMap = find('ConfigMap', 'config');
  const ingress: V1Ingress = find('Ingress', 'serve');
  const deployments: V1Deployment[] = [find('Deployment', 'worker'), find('Deployment', 'serve')];
  const [worker, serve] = deployments.map(({ spec }) => spec?.template);
  return { objects, find, files: config.data ?? {}, ingress, worker, serve };
}

describe('The Helm chart', { skip: withoutHelm }, () => {
  it('is the source of the plain manifests', async () => {
    for (const { path, text } of await plainManifests())
      assert.equal(readFileSync(path, 'utf8'), text, `${path} is stale. Run \`node scripts/manifests.ts\`.`);
  });

  it('passes the inventory through, as text or as a map', async () => {
    assert.equal((await render()).files['clusters.yaml'], inventory);
    const { files } = await render([], { ...minimal, inventory: parse(inventory) });
    assert.deepEqual(parse(files['clusters.yaml'] ?? ''), parse(inventory));
  });

  it('accepts the examples in the guide, as does cpr', async () => {
    const guide = readFileSync(join(CHART, '../worker/README.md'), 'utf8');
    const [example = '', values = ''] = Array.from(guide.matchAll(/```yaml\n([^`]*)/g), ([, text]) => text);
    const { files } = await render([], { ...parse(values), inventory: example });
    assert.ok(
      parseInventory(files['clusters.yaml'] ?? '', { file: 'guide', baseDir: '/etc/cpr' }).approvalPage,
    );
  });

  it('restarts both pods when the inventory or a file changes, and only then', async () => {
    const before = await render();
    const same = await render(['--set=serve.service.port=8443']);
    const newFile = await render(['--set=files.allowed_signers=anna']);
    const newInventory = await render([], { ...minimal, inventory: `${inventory}\nrunbooks: []` });
    for (const pod of ['worker', 'serve'] as const) {
      assert.deepEqual(same[pod], before[pod]);
      for (const changed of [newFile, newInventory]) assert.notDeepEqual(changed[pod], before[pod]);
    }
  });

  it("gives only the worker the clusters' credentials, the volume and the account for S3", async () => {
    const { worker, serve, find } = await render([
      '--set=worker.serviceAccount.annotations.role=backups',
      '--set-json=worker.env=[{"name":"AWS_REGION","value":"eu-west-1"}]',
    ]);
    for (const own of [/cluster-keys/, /persistentVolumeClaim/, /serviceAccountName/, /AWS_REGION/]) {
      assert.match(JSON.stringify(worker), own);
      assert.doesNotMatch(JSON.stringify(serve), own);
    }
    assert.deepEqual(find('ServiceAccount', 'worker').metadata?.annotations, { role: 'backups' });
  });

  it('sets the variables with which cpr uses an API key over TLS', async () => {
    const { worker, serve } = await render(['--set=temporal.apiKeySecret=cloud,temporal.namespace=a.b']);
    for (const pod of [worker, serve]) {
      const variables = (pod?.spec?.containers[0]?.env ?? []).map(({ name, value, valueFrom }) => [
        name,
        value ?? `from ${valueFrom?.secretKeyRef?.name}`,
      ]);
      const { connectionOptions, namespace } = readTemporalProfile({ env: Object.fromEntries(variables) });
      const { address, apiKey, tls } = connectionOptions;
      assert.deepEqual([address, namespace, apiKey], [minimal.temporal.address, 'a.b', 'from cloud']);
      assert.ok(tls);
    }
  });

  it('leaves the group to OpenShift', async () => {
    assert.equal((await render()).worker?.spec?.securityContext?.fsGroup, 65_532);
    const { worker } = await render(['--api-versions=security.openshift.io/v1']);
    assert.doesNotMatch(JSON.stringify(worker), /65532/);
  });

  it("routes the page's host name through the Ingress", async () => {
    const { ingress } = await render(['--set=serve.ingress.enabled=true,serve.ingress.tlsSecret=public']);
    assert.deepEqual(ingress.spec?.tls, [{ hosts: ['cpr.example.com'], secretName: 'public' }]);
    assert.equal(ingress.spec?.rules?.[0]?.host, 'cpr.example.com');
  });

  it('can install only a worker, with an existing claim and account', async () => {
    const { objects, worker } = await render([
      '--set=serve.enabled=false,worker.persistence.existingClaim=old',
      '--set=worker.serviceAccount.create=false,worker.serviceAccount.name=own',
    ]);
    assert.equal(objects.map(({ kind }) => kind).join(), 'ConfigMap,Deployment');
    assert.equal(worker?.spec?.serviceAccountName, 'own');
    assert.equal(worker.spec.volumes?.at(-1)?.persistentVolumeClaim?.claimName, 'old');
  });

  for (const [setting, message] of Object.entries({
    'worker.replicas=2': /replicas.* not allowed/,
    'temporal.tls.caSecrets=ca': /caSecrets.* not allowed/,
    'temporal.address=https://temporal:7233': /address.*match pattern/,
    'image.repository=registry:5000/cpr:1': /repository.*match pattern/,
    'worker.podSecurityContext.runAsUser=0': /runAsUser/,
    'temporal.address=': /Set temporal.address/,
    'temporal.fromProfile=true': /replaces the other temporal values/,
    'inventory=': /inventory is missing/,
    'inventory=clusters.yaml': /use --set-file/,
    'inventory=clusters: [a]': /needs `triggers`/,
    'existingConfigMap=own': /replaces inventory and files/,
    'serve.secrets={cluster-keys}': /must not get the clusters' credentials/,
    'files.id=-----BEGIN OPENSSH PRIVATE KEY-----': /id is a credential/,
    'files.prod=kind: Config': /prod is a credential/,
    'serve.ingress.enabled=true,serve.ingress.host=other': /responds only at cpr.example.com/,
  }))
    it(`refuses ${setting}`, () => assert.rejects(render([`--set=${setting}`]), message));
});
