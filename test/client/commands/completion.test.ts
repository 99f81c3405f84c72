import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';

const main = join(import.meta.dirname, '../../../client/main.ts');
const directory = mkdtempSync(join(tmpdir(), 'cpr-completion-'));
const cluster = (name: string) => `  ${name}: { simulated: ${join(directory, name)}.db }\n`;
writeFileSync(
  join(directory, 'clusters.yaml'),
  `clusters:\n${cluster('simulated-a')}${cluster('simulated-b')}`,
);
writeFileSync(join(directory, 'other.yaml'), `clusters:\n${cluster('simulated-c')}`);
writeFileSync(join(directory, 'invalid.yaml'), 'clusters: [');

/** Loads the script into a real bash and calls its function the way Tab does. */
function complete(line: string): string {
  const script = `node=$1 main=$2; shift 2; cpr() { "$node" "$main" "$@"; }
    source <(cpr completion bash)
    COMP_WORDS=(cpr "$@") COMP_CWORD=$#; _cpr; echo "\${COMPREPLY[*]}"`;
  const args = ['-c', script, 'bash', process.execPath, main, ...line.split(' ')];
  const env = { ...process.env, CPR_CONFIG: undefined };
  return execFileSync('bash', args, { cwd: directory, env, encoding: 'utf8' }).trim();
}

describe('cpr completion', () => {
  after(() => rmSync(directory, { recursive: true }));

  for (const [line, expected] of Object.entries({
    re: 'recover reject report rescue resolve resume',
    '-o json lab u': 'up',
    'backup re': 'restore',
    'recover --dr': '--dry-run',
    'recover --no-c': '--no-color',
    'completion --w': '',
    'status -o ': 'json text wide yaml',
    'recover --dry-run ': 'simulated-a simulated-b',
    'recover simulated-a --node ': 'master-0 master-1 master-2',
    'resolve --reason why simulated-a ': 'abort retry skip',
    '--config = other.yaml approve ': 'simulated-c',
    '--config invalid.yaml approve ': '',
    'approve --key ': '',
  }))
    it(`completes "cpr ${line}"`, () => assert.equal(complete(line), expected));
});
