import { failure } from '../../../activities/common/failure.ts';
import type { Activities } from '../../../activities/contract.ts';
import type { VerifyStatementInput } from '../../../activities/engine/approve/verify.ts';
import { createDecideActivities } from '../../../activities/engine/decide/index.ts';
import type { runHistoryActivities } from '../../../activities/engine/temporal/activities.ts';
import { activitiesOn } from '../../../activities/simulator/activities.ts';
import type { SignatureVerdict } from '../../../domain/approvals/signed-fields.ts';
import type { ActivityErrorType } from '../../../domain/run/error-types.ts';
import type { TestCluster } from './state.ts';

/** Activities that query Temporal itself, which are not simulated. */
type NotSimulated = keyof typeof runHistoryActivities;
type Simulated = Omit<Activities, NotSimulated>;
type Name = keyof Simulated;

/** Wraps an activity call, and can run code before, after or instead of it. `call` counts from 1. */
export type Interception = (perform: () => Promise<unknown>, call: number) => Promise<unknown>;

/** A deterministic control plane with the same activities as the real one, plus hooks to intercept calls. */
export interface Simulator {
  cluster: TestCluster;
  /** Names of all activities called, in order. */
  calls: Name[];
  intercept(name: Name, interception: Interception): void;
  /** Fails the first `times` calls with this error type, without side effects. */
  fail(name: Name, type: ActivityErrorType, times?: number): void;
  /** Changes the cluster immediately before the given call. */
  before(name: Name, call: number, change: (cluster: TestCluster) => void): void;
  activities: Simulated;
}

export function simulate(cluster: TestCluster, clock: () => Date = () => new Date()): Simulator {
  const interceptions: Partial<Record<Name, Interception[]>> = {};
  const counts: Partial<Record<Name, number>> = {};
  const calls: Name[] = [];
  const plain = {
    ...activitiesOn(cluster, clock),
    ...createDecideActivities(),
    readPolicy: async () => ({ policy: cluster.policy, etcd: cluster.etcd, scripts: cluster.scripts }),
    verifyStatement: async (input: VerifyStatementInput) => verifyFakeSignature(input),
  };

  function wrapped(name: Name, perform: (input: never) => Promise<unknown>) {
    return async (input: never) => {
      calls.push(name);
      const call = (counts[name] = (counts[name] ?? 0) + 1);
      const layers = interceptions[name] ?? [];
      let next = () => perform(input);
      for (const layer of layers) {
        const inner = next;
        next = () => layer(inner, call);
      }
      return await next();
    };
  }

  const simulator: Simulator = {
    cluster,
    calls,
    intercept: (name, interception) => {
      (interceptions[name] ??= []).push(interception);
    },
    fail: (name, type, times = 1) =>
      simulator.intercept(name, (perform, call) => {
        if (call <= times) throw failure(type, `injected: ${type}`);
        return perform();
      }),
    before: (name, at, change) =>
      simulator.intercept(name, (perform, call) => {
        if (call === at) change(cluster);
        return perform();
      }),
    // The cast is safe: each name maps to a wrapper of its original activity.
    activities: Object.fromEntries(
      Object.entries(plain).map(([name, perform]) => [name, wrapped(name as Name, perform as never)]),
    ) as unknown as Simulator['activities'],
  };
  return simulator;
}

/** Treats the signature `good` as a valid signature by `by`, with their own key, over any statement. */
function verifyFakeSignature({ statement, signature }: VerifyStatementInput): SignatureVerdict {
  const { by = '' } = statement;
  if (signature === 'good') return { valid: true, proof: { principal: by, key: `SHA256:key-of-${by}` } };
  return {
    valid: false,
    refused: 'BadSignature',
    sentence: 'The signature does not match these fields.',
  };
}
