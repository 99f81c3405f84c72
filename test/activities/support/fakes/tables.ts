import type { FakeResponse } from './api.ts';

/** A list as the API server prints it: `table('Name Status', ['master-0', 'Ready'])`. */
export function table(columns: string, ...rows: (string | null)[][]): FakeResponse {
  const columnDefinitions = columns.split(' ').map((name) => ({ name, type: 'string', priority: 0 }));
  return {
    body: {
      kind: 'Table',
      apiVersion: 'meta.k8s.io/v1',
      columnDefinitions,
      rows: rows.map((cells) => ({ cells })),
    },
  };
}
