import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { pino } from 'pino';
import type { Gateway, RunSummary } from '../../../client/gateway.ts';
import { approvalPage } from '../../../client/page/page.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { parseInventory } from '../../../worker/config/inventory.ts';
import {
  type Circumstances,
  softwarePasskey,
  type SoftwarePasskey,
} from '../../support/approvals/passkey.ts';
import { keyRing } from '../../support/approvals/signing-keys.ts';
import { now, startedAt, waiting } from '../support/states.ts';
import { serve } from '../triggers/support/serve.ts';

export const origin = 'https://cpr.example.com';
const runId = '5b0c7d1e-0000-4000-8000-0000000000ff';
export const runPath = `/clusters/lab/runs/${runId}`;
export const [anna, bob] = [softwarePasskey(origin), softwarePasskey(origin)];

const access = { api: { kubeconfig: './kubeconfig' }, masters: { 'master-1': { address: '10.0.0.1' } } };

interface Options {
  state?: RunState;
  gateway?: Partial<Gateway>;
  /** More clusters with open approvals. */
  clusters?: string[];
  localUser?: string;
}

/** The real server with a fake Temporal. Anna approves for `lab`, and Bob may use the clusters with open approvals. */
export async function servePage(test: Pick<TestContext, 'after'>, options: Options = {}) {
  const { state = waiting(), clusters = ['staging'], localUser } = options;
  const files = keyRing();
  test.after(() => files.remove());
  files.write('approvers', `anna@example.com ${anna.publicKey}\n`);
  files.write('users', `bob@example.com ${bob.publicKey}\n`);
  files.write('revoked', '');
  const written = {
    approvalPage: { url: origin, users: { allowedSigners: './users' } },
    clusters: {
      lab: {
        ...access,
        approvals: 'signed',
        approvers: { allowedSigners: './approvers', revoked: './revoked' },
      },
      ...Object.fromEntries(clusters.map((name) => [name, { ...access, approvals: 'open' }])),
    },
  };
  const inventory = parseInventory(JSON.stringify(written), {
    file: 'clusters.yaml',
    baseDir: files.directory,
  });
  const clock = { now };
  const sent: Record<string, unknown>[] = [];
  const settings = {
    inventory,
    origin: new URL(origin),
    now: () => clock.now,
    ...(localUser && { localUser }),
  };
  const apis = [approvalPage(settings, pino({ enabled: false }))];
  const server = await serve(test, { apis, gateway: { ...fakeGateway(state, sent), ...options.gateway } });

  const host = new URL(origin).host;
  const get = (path: string, headers: Record<string, string> = {}) =>
    server.ask('GET', path, { token: null, headers: { host, ...headers } });
  const post = (path: string, body: object, headers: Record<string, string> = {}) =>
    server.ask('POST', path, {
      token: null,
      body,
      headers: { host, origin, 'content-type': 'application/json', ...headers },
    });
  /** The body of the second request, as the page's script sends it. */
  async function signed(
    passkey: SoftwarePasskey,
    path: string,
    body: object,
    headers = {},
    how?: Circumstances,
  ) {
    const { body: first } = await post(path, body, headers);
    assert.ok(first.sign, JSON.stringify(first));
    return { ...body, ...(first.resend as object), assertion: passkey.assert(first.sign.challenge, how) };
  }
  /** Returns the headers of later requests. */
  async function signIn(passkey: SoftwarePasskey) {
    const { status, headers, body } = await post('/sign-in', await signed(passkey, '/sign-in', {}));
    assert.equal(status, 200, body);
    return { cookie: headers['set-cookie']?.[0]?.split(';')[0] ?? '' };
  }
  return { files, clock, sent, log: server.log, ask: server.ask, get, post, signed, signIn };
}

function fakeGateway(state: RunState, sent: object[]): Partial<Gateway> {
  const { cluster, workflow: workflowId, runbook, outcome } = state;
  const status = outcome ? 'COMPLETED' : 'RUNNING';
  const run: RunSummary = { cluster, workflowId, runId, runbook, status, startedAt: new Date(startedAt) };
  const record = async (_run: unknown, message: object) => `Message ${sent.push(message)} accepted.`;
  return {
    place: { address: 'temporal.test:7233', namespace: 'default', webUi: 'https://temporal.test' },
    runWithId: async (name, id) => (name === cluster && id === runId ? run : undefined),
    newestRun: async (name) => (name === cluster ? run : undefined),
    openRuns: async () => (outcome ? [] : [run]),
    missingWorkers: async () => ({ workflows: false, clusters: [] }),
    recentRuns: async (name) => (name === cluster ? [run] : []),
    checks: async () => new Map(),
    state: async () => state,
    storedState: async () => undefined,
    // The page only reads the pause state.
    pauses: { read: async () => ({ state: 'off' }) } as unknown as Gateway['pauses'],
    respond: record,
    resolve: record,
    abort: record,
  };
}

/** The text that a reader sees. */
export function textOf(document: string): string {
  return document
    .replaceAll(/<[^>]*>/g, ' ')
    .replaceAll(/&#(\d+);/g, (_, code: string) => String.fromCodePoint(Number(code)))
    .replaceAll(/\s+/g, ' ');
}
