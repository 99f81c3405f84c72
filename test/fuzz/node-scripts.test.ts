import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { before, type TestContext } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { parseFreeSpace, parseHost } from '../../activities/cluster/etcd/parse/host.ts';
import { parsePodOnNode } from '../../activities/cluster/etcd/parse/master.ts';
import { parseView } from '../../activities/cluster/etcd/parse/member-view.ts';
import { observeHost } from '../../activities/cluster/host/observe-host.ts';
import { compareMaster } from '../../activities/cluster/host/reference/compare-master.ts';
import { parseNodeObservation } from '../../activities/cluster/kubelet/parse/kubelet.ts';
import { readResult } from '../../activities/connections/node/script-result.ts';
import { createStreamParts } from '../../activities/connections/node/script-stream.ts';
import type { Values } from '../../activities/connections/node/script-values.ts';
import { parseNodeState } from '../../activities/etcd-quorum-restore/parse-inspection.ts';
import { parseExamined } from '../../activities/kubelet-restart/examine-kubelets.ts';
import { tryParseJson } from '../../domain/approvals/input.ts';
import type { NodeScriptName } from '../../domain/run/node-scripts.ts';
import { valueAt } from '../../worker/config/defaults.ts';
import { stubTransport } from '../activities/support/stub-transport.ts';
import { assertNoInternalError, fuzz, type Random, unlessRefused } from './support/fuzz.ts';
import { mutateText, mutateValue, pathsIn, repeatedly, truncate, withValue } from './support/mutate.ts';
import { type ScriptOutput, scriptOutputs } from './support/script-outputs.ts';

let outputs: ScriptOutput[];
before(async (t) => {
  outputs = await scriptOutputs(t as TestContext);
});

const parsers: Partial<Record<NodeScriptName, (values: Values) => unknown>> = {
  'observe-kubelet.sh': parseNodeObservation,
  'observe-host.sh': (values) => {
    const transport = stubTransport(async () => values);
    return observeHost(transport, 'master-1', { signal: new AbortController().signal, timeoutMs: 0 });
  },
  'observe-etcd.sh': (values) => [
    parseView(values, 'etcd'),
    parsePodOnNode(values, false),
    parseHost(values),
    parseFreeSpace(values),
  ],
  'examine-kubelet.sh': (values) => parseExamined(values, 'master-1'),
  'survey-etcd.sh': (values) => parseNodeState(values, ['master-1'], Date.parse('2026-12-01')),
};

function pickValue(random: Random) {
  const { script, values } = random.pick(outputs);
  const key = random.pick(Object.keys(values));
  random.note(`${key} of ${script}`);
  const parse = parsers[script]!;
  const parseWith = (value: string | undefined) =>
    unlessRefused('Error', () => parse(withValue(values, [key], value)));
  return { key, value: values[key]!, parseIntact: () => parse(values), parseWith };
}

function damage(random: Random, value: string): string {
  const [first = '', ...others] = value.split('\n');
  const json = tryParseJson(first);
  return typeof json === 'object' && random.below(2) === 0
    ? [JSON.stringify(mutateValue(random, json)), ...others].join('\n')
    : repeatedly(random, value, mutateText);
}

fuzz('a damaged value from a script is refused or read, without an internal error', 300, async (random) => {
  const { value, parseWith } = pickValue(random);
  assertNoInternalError(await parseWith(damage(random, value)));
});

/** What the scripts that read a master's configuration reported on the kubeadm lab. */
const reference: Record<string, Values> = JSON.parse(
  gunzipSync(
    readFileSync(new URL('../activities/cluster/host/reference/healthy-master.json.gz', import.meta.url)),
  ).toString(),
);

fuzz('a damaged configuration from a script is refused or compared', 3, async (random, { signal }) => {
  const [script, values] = random.pick(Object.entries(reference));
  // The files have most of the keys, and a damaged one would only fail its checksum.
  const key = random.pick(Object.keys(values).filter((one) => !/^changes\.file\.\d\d/.test(one)));
  random.note(`${key} of ${script}`);
  const damaged = withValue(reference, [script, key], damage(random, values[key]!));
  const transport = stubTransport(async (run) => damaged[run.script]!);
  const master = { name: 'master-0', address: 'master-0' };
  const options = { transport, signal, master, healthy: undefined, hasOtherMasters: false };
  const compared = await unlessRefused('Error', () => compareMaster({ ...options, platformName: 'kubeadm' }));
  assertNoInternalError(compared?.differences);
});

/** The fields that permit a change or end a recovery. */
const goodNews =
  /\.(?:(?:healthy|writable|hasLeader|running|kubeletRuns|kubeletResponds|apiServerReady|keyMatches|isCurrent)=true|(?:lockHeld|listening|unmounted)=false|(?:accepted|whole)=yes|state=usable|outcome=(?:works|admitted))$/;

function goodNewsIn(result: unknown): string[] {
  return pathsIn(result)
    .map((path) => `.${path.join('.')}=${String(valueAt(result, path))}`)
    .filter((field) => goodNews.test(field));
}

fuzz('a value that a script could not read never makes a master look better', 150, async (random) => {
  const { key, value, parseIntact, parseWith } = pickValue(random);
  const unreadable = random.pick([() => '', () => 'Input/output error', () => truncate(random, value)])();
  random.note(`set to ${JSON.stringify(unreadable.slice(0, 40))}`);
  const intact = goodNewsIn(await parseIntact());
  const gained = goodNewsIn(await parseWith(unreadable)).filter((field) => !intact.includes(field));
  assert.equal(gained.length, 0, `${key} led to ${gained.join()}`);
});

const marker = { runId: 'run', step: 'step', nonce: '0a1b' };
const call = Object.values(marker).join(' ');

fuzz('output that is cut off or has other lines gives the whole result or none', 150, async (random) => {
  const all = Object.entries(random.pick(outputs).values).filter(([, value]) => value.length < 40);
  const values = all.slice(random.below(all.length)).slice(0, 4);
  const file = '@@cpr-result is in the file\n';
  const encoded = Buffer.from(values.map(([key, value]) => `${key}=${value}\0`).join('')).toString('base64');
  const banner = `${mutateText(random, `@@cpr-result run step other ok ${encoded}`)}\n`;
  const whole = `${banner}@@cpr-begin ${call}\n@@cpr-stream ${call} ${file.length}\n${file}\n@@cpr-result ${call} ok ${encoded}\n`;
  const output = Buffer.from(whole).subarray(0, -random.below(encoded.length + 100) || undefined);
  random.note(`${output.length} bytes arrived`);
  let received = '';
  const parts = createStreamParts(marker, {
    maxBytes: 100,
    body: async (bytes) => void (received += bytes.toString()),
  });
  const split = random.below(output.length);
  for (const chunk of [output.subarray(0, split), output.subarray(split)]) await parts.take(chunk);
  assert.equal(parts.isComplete(), received === file);
  const result = readResult(parts.text(), marker);
  if (result.state === 'ended')
    assert.deepEqual(Object.entries(result.values), values, 'the result is partial');
  else assert.notEqual(output.toString(), whole);
});
