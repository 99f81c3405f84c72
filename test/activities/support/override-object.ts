import type { TestContext } from 'node:test';
import type { ClusterConnection } from '../../../activities/connections/cluster.ts';
import { patched } from '../../../activities/simulator/overrides.ts';
import { type OverrideTargetName, overrideTargets } from '../../../domain/overrides/override.ts';
import type { JsonPatch } from '../../../domain/overrides/rules.ts';
import {
  fakeApi,
  type FakeCall,
  type FakeResponse,
  interferable,
  type Interfere,
  refused,
} from './fakes/api.ts';
import { clusterWith } from './fakes/node.ts';

interface Fields {
  metadata: { resourceVersion: string; annotations?: Record<string, string> };
  [part: string]: unknown;
}

/** A fake API server with one object that can be read and patched. */
export interface OverrideObject {
  connection: ClusterConnection;
  kubeconfig: string;
  /** The current object. */
  read(): Fields;
  /** The object as text, without its resource version, for exact comparison. */
  text(): string;
  /** Applies a change by another client. */
  change(change: (object: Fields) => unknown): void;
  gone: boolean;
  patches(): FakeCall[];
  interfere: Interfere;
}

export async function overrideObject(
  t: TestContext,
  target: OverrideTargetName,
  content: Record<string, unknown> = {},
): Promise<OverrideObject> {
  let object: Fields = { metadata: { resourceVersion: '1' }, ...structuredClone(content) };
  const write = (next: Fields) => {
    const resourceVersion = String(Number(object.metadata.resourceVersion) + 1);
    object = { ...next, metadata: { ...next.metadata, resourceVersion } };
  };
  const route = ({ method, path, body }: FakeCall): FakeResponse => {
    if (path !== overrideTargets[target].object) return refused(404, 'not found');
    // A 404 for a missing object includes its name; a 404 for an unknown kind does not.
    if (it.gone)
      return { status: 404, body: { kind: 'Status', reason: 'NotFound', details: { name: 'it' } } };
    if (method === 'GET') return { body: object };
    const next = patched(object, body as JsonPatch);
    // When a JSON Patch test fails, the API server returns no causes.
    if (!next) return { status: 422, body: { kind: 'Status', reason: 'Invalid', details: {}, code: 422 } };
    write(next);
    return { body: object };
  };
  const api = await fakeApi(
    t,
    interferable(() => it, route),
  );
  const it: OverrideObject = {
    connection: clusterWith('master-1', api.kubeconfig),
    kubeconfig: api.kubeconfig,
    read: () => object,
    text: () => {
      const { annotations = {} } = object.metadata;
      return JSON.stringify({ ...object, metadata: { annotations } });
    },
    change: (change) => {
      const next = structuredClone(object);
      change(next);
      write(next);
    },
    gone: false,
    patches: () => api.calls.filter(({ method }) => method === 'PATCH'),
    interfere: () => undefined,
  };
  return it;
}
