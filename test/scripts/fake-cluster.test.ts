import assert from 'node:assert/strict';
import { it } from 'node:test';
import { observeControlPlane } from '../../activities/cluster/control-plane/observe-control-plane.ts';
import { known } from '../../domain/cluster/reading.ts';
import { diagnose } from '../../domain/diagnosis/diagnose.ts';
import { verdictOf } from '../../domain/diagnosis/overview/checks.ts';
import {
  hostScriptOutput,
  kubeletScriptOutput,
  masters,
  objectAt,
} from '../../scripts/bench/checks/fake-cluster.ts';
import { fakeApi, refused } from '../activities/support/fakes/api.ts';
import { clusterWith } from '../activities/support/fakes/node.ts';
import { stubTransport } from '../activities/support/stub-transport.ts';

it('the fake cluster of `npm run bench -- checks` is healthy and serves everything that an observation reads', async (t) => {
  const api = await fakeApi(t, ({ method, path, query }) => {
    if (method === 'POST') return { body: { status: { userInfo: { username: 'cpr' }, allowed: true } } };
    const body = objectAt(`${path}?${query.toString()}`);
    return body ? { body } : refused(404, `no ${path}`);
  });
  const connection = { ...clusterWith('master-0', api.kubeconfig), masters };
  const transport = stubTransport(async ({ node, script }) => {
    const kubelet = await kubeletScriptOutput(node);
    const now = String(Date.now() / 1000);
    return script === 'observe-host.sh'
      ? { ...hostScriptOutput(kubelet), startedAt: now, endedAt: now }
      : kubelet;
  });
  const observation = await observeControlPlane(connection, transport, new AbortController().signal);
  const open = known({ runs: [], leaseWatched: false }, 'Temporal');
  assert.deepEqual(diagnose(observation, open), []);
  const unread = [...JSON.stringify(observation).matchAll(/(?<!"reach":\{)"known":false[^}]*/g)].map(
    ([reading]) => reading,
  );
  assert.deepEqual(unread, [], 'objectAt or kubeletScriptOutput is missing a response');
  const brief = await observeControlPlane(connection, transport, t.signal, { briefIfWell: true });
  assert.deepEqual([diagnose(brief, open), verdictOf(brief, []).verdict], [[], 'healthy']);
});
