import type { TestContext } from 'node:test';
import type { ClusterConnection } from '../../../../activities/connections/cluster.ts';
import { patched } from '../../../../activities/simulator/overrides.ts';
import type { JsonPatch } from '../../../../domain/overrides/rules.ts';
import { fakeApi, type FakeCall, type FakeResponse, interferable, type Interfere } from './api.ts';
import { clusterWith } from './node.ts';

export interface FakeObject {
  metadata: { uid: string; resourceVersion: string; annotations?: Record<string, string> };
  [part: string]: unknown;
}

/** A fake API server that gets, patches and deletes objects by path. */
export interface FakeObjects {
  connection: ClusterConnection;
  objects: Map<string, FakeObject>;
  /** Creates or replaces an object, as another client would. */
  put(path: string, content: Record<string, unknown>): void;
  /** All calls except reads. */
  writes(): FakeCall[];
  interfere: Interfere;
}

export async function fakeObjects(t: TestContext): Promise<FakeObjects> {
  let version = 0;
  const api = await fakeApi(
    t,
    interferable(() => it, route),
  );
  const next = () => String((version += 1));
  const it: FakeObjects = {
    connection: clusterWith('master-2', api.kubeconfig),
    objects: new Map(),
    put(path, content) {
      const metadata = { ...(content['metadata'] as object), uid: `uid-${next()}`, resourceVersion: next() };
      it.objects.set(path, { ...structuredClone(content), metadata });
    },
    writes: () => api.calls.filter(({ method }) => method !== 'GET'),
    interfere: () => undefined,
  };
  return it;

  function route({ method, path, body }: FakeCall): FakeResponse {
    const object = it.objects.get(path);
    if (!object) return refusal(404, 'NotFound', { name: path.split('/').at(-1) });
    if (method === 'GET') return { body: object };
    if (method === 'DELETE') return remove(path, object, body);
    const changed = patched(object, body as JsonPatch);
    if (!changed) return refusal(422, 'Invalid', {});
    it.objects.set(path, { ...changed, metadata: { ...changed.metadata, resourceVersion: next() } });
    return { body: it.objects.get(path) };
  }

  function remove(path: string, { metadata }: FakeObject, body: unknown): FakeResponse {
    const { preconditions = {} } = body as { preconditions?: Partial<FakeObject['metadata']> };
    const { uid = metadata.uid, resourceVersion = metadata.resourceVersion } = preconditions;
    if (uid !== metadata.uid || resourceVersion !== metadata.resourceVersion)
      return refusal(409, 'Conflict', { name: path });
    it.objects.delete(path);
    return { body: { kind: 'Status', status: 'Success' } };
  }
}

function refusal(code: number, reason: string, details: object): FakeResponse {
  return { status: code, body: { kind: 'Status', status: 'Failure', reason, details, code } };
}
