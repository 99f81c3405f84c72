import type { Client } from '@temporalio/client';
import type { Session } from '../../../client/temporal/connection/connect.ts';

/** A session whose client has only the parts that a test needs. */
export function sessionWith(client: object = {}): Session {
  return {
    client: { withDeadline, ...client } as unknown as Client,
    place: { address: 'temporal.test:7233', namespace: 'default' },
  };
}

function withDeadline<T>(_deadline: number, call: () => Promise<T>): Promise<T> {
  return call();
}

export function named(name: string): Error {
  return Object.assign(new Error(`a ${name}`), { name });
}
