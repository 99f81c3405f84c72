import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { failure } from '../../../../../activities/common/failure.ts';
import type { NodeScriptCall } from '../../../../../activities/connections/node/transport.ts';
import { run } from '../../../../../lib/process.ts';

export const masters = ['master-0', 'master-1', 'master-2'];
export const configFile = 'etc/kubernetes/enc/enc.yaml';
export const oldSecret = btoa('1'.repeat(32));

const keys = [{ name: 'key1', secret: oldSecret }];
export const original = JSON.stringify({
  kind: 'EncryptionConfiguration',
  resources: [
    { resources: ['configmaps'], providers: [{ aescbc: { keys } }] },
    { resources: ['secrets'], providers: [{ aescbc: { keys } }, { identity: {} }] },
  ],
});

const manifest = [
  'advertise-address=10.0.0.1',
  `encryption-provider-config=/${configFile}`,
  ...['servers', 'cafile', 'certfile', 'keyfile'].map((name) => `etcd-${name}=/unused`),
]
  .map((flag) => `    - --${flag}\n`)
  .join('');

export type EncryptedMasters = ReturnType<typeof encryptedMasters>;

/** Three masters in directories, with the fake commands in bin/. A stored Secret's value names its key and secret. */
export function encryptedMasters(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-rotation-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const read = (path: string) => readFileSync(join(directory, path), 'utf8');
  const write = (path: string, text: string | Buffer) => {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  };
  const stored = (): Record<string, string> => JSON.parse(read('etcd.json'));
  const store = (name: string, value: string) =>
    write('etcd.json', JSON.stringify({ ...stored(), [name]: value }));
  /** The values that a configuration can read. It writes the first. */
  const valuesOf = (path: string): string[] =>
    JSON.parse(read(path)).resources[1].providers[0].aescbc.keys.map(
      ({ name, secret }: (typeof keys)[number]) => `k8s:enc:aescbc:v1:${name}:${secret}`,
    );

  write('etcd.json', JSON.stringify({ 'a/plain': 'plain', 'z/last': `k8s:enc:aescbc:v1:key1:${oldSecret}` }));
  const mount = `/${dirname(configFile)}`;
  for (const node of masters) {
    write(`${node}/etc/kubernetes/manifests/kube-apiserver.yaml`, manifest);
    write(`${node}/${configFile}`, original);
    write(`${node}/fake/loaded`, original);
    write(`${node}/fake/generation`, '0');
    write(`${node}/fake/created`, '9'.padEnd(19, '0'));
    write(
      `${node}/fake/inspect`,
      JSON.stringify({ status: { mounts: [{ containerPath: mount, hostPath: mount }] } }),
    );
  }

  async function bash({ node, runId, input = '' }: NodeScriptCall, args: string[]) {
    const root = join(directory, node);
    const env = {
      PATH: `${join(import.meta.dirname, 'bin')}:${process.env['PATH']}`,
      CPR_ROOT: root,
      CPR_RUN_DIR: join(root, runId),
    };
    mkdirSync(env.CPR_RUN_DIR, { recursive: true });
    const { code, stdout, stderr } = await run(['bash', '-euo', 'pipefail', '-c', input, 'script', ...args], {
      env,
    });
    return { exitCode: String(code), output: (stdout + stderr).trim() };
  }

  return {
    read,
    write,
    remove: (path: string) => rmSync(join(directory, path)),
    stored,
    store,
    valuesOf,
    /** Each API server writes a Secret. All must be able to read every Secret, also after an unplanned restart. */
    useAndCheck(): void {
      // One Secret for each key, so that a later write does not hide that an earlier one needs its key.
      for (const [value] of masters.map((node) => valuesOf(`${node}/fake/loaded`)))
        store(`default/${value!.split(':')[4]}`, value!);
      const configurations = masters.flatMap((node) => [`${node}/fake/loaded`, `${node}/${configFile}`]);
      const needed = [...Object.values(stored()), ...configurations.map((path) => valuesOf(path)[0]!)];
      for (const path of configurations)
        assert.deepEqual(
          needed.filter((value) => value !== 'plain' && !valuesOf(path).includes(value)),
          [],
          `${path} lacks a key`,
        );
    },
    /** Stands in for the node scripts, which have their own tests. */
    async run(call: NodeScriptCall): Promise<Record<string, string>> {
      const { node, runId, script, args = [], input = '' } = call;
      if (script === 'run-condition.sh') return await bash(call, args.slice(3));
      if (script === 'run-step.sh') {
        const result = await bash(call, args.slice(5));
        if (result.exitCode !== '0') throw failure('NodeScriptFailed', `script failed: ${result.output}`);
        return result;
      }
      const file = `${node}/${runId}/${args[2]}`;
      if (args[1] === 'read') return { content: btoa(read(file)) };
      if (args[1] === 'write') write(file, Buffer.from(input, 'base64'));
      else rmSync(join(directory, file), { force: true });
      return {};
    },
  };
}
