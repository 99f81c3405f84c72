import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { describe, it } from 'node:test';
import { mustRun } from '../../lib/process.ts';

const root = join(import.meta.dirname, '../..');

describe('starting cpr', () => {
  it('loads nothing heavy before a command needs it', () => {
    const { packages, files } = transitiveImports('client/command-line.ts', { dynamic: false });
    assert.ok(!files.has('domain/runbooks/index.ts'), 'the runbooks are hundreds of modules');
    assert.deepEqual(
      [...packages].filter((name) => !name.startsWith('node:')),
      ['commander'],
    );
  });

  it('does not load the Kubernetes client, which is slow to load and gives cluster access, to talk to Temporal', () => {
    const { packages, files } = transitiveImports('client/temporal/gateway.ts', { dynamic: true });
    assert.ok(packages.has('@temporalio/client'));
    assert.ok(!packages.has('@kubernetes/client-node'));
    assert.deepEqual(
      [...files].filter((file) => /^(activities|lab)\//.test(file)),
      [],
    );
  });

  it('loads the lab only for a command that uses it', async () => {
    // Invalid arguments end a command after it has loaded its code, and before it starts anything.
    const dev = 'dev --port 7300 --ui-port 7300';
    const demo = 'demo --simulated --fault unknown';
    const lab = 'lab break unknown';
    const others = [
      '--help',
      'lab up --help',
      'completion bash --words=lab',
      'status',
      'diagnose lab',
      'recover lab',
      'explain lab',
      'practice faults',
      dev,
      demo,
    ];
    const recorder = join(import.meta.dirname, 'support/loaded-modules.ts');
    const { stdout } = await mustRun([process.execPath, recorder, ...others, lab]);
    const loaded = JSON.parse(stdout) as Record<string, string[]>;
    for (const line of others)
      assert.deepEqual(
        loaded[line]?.filter((file) => file.startsWith('lab/')),
        [],
        line,
      );
    assert.ok(loaded[dev]?.includes('worker/local-server/server.ts'));
    assert.ok(loaded[demo]?.includes('client/commands/demo/run-demo.ts'));
    assert.ok(loaded[lab]?.includes('lab/up.ts'));
  });
});

interface Imports {
  packages: Set<string>;
  files: Set<string>;
}

/** The direct and indirect imports of a file, except type imports. */
function transitiveImports(entry: string, { dynamic }: { dynamic: boolean }): Imports {
  const reached: Imports = { packages: new Set(), files: new Set() };
  const visit = (file: string) => {
    if (reached.files.has(file)) return;
    reached.files.add(file);
    for (const specifier of importsOf(readFileSync(join(root, file), 'utf8'), dynamic)) {
      if (specifier.startsWith('.')) visit(relative(root, join(root, dirname(file), specifier)));
      else reached.packages.add(specifier);
    }
  };
  visit(entry);
  return reached;
}

function importsOf(text: string, dynamic: boolean): string[] {
  const statements = [...text.matchAll(/^(?:import|export) (?!type\b)[^;]*?from '([^']+)';/gms)];
  const calls = dynamic ? [...text.matchAll(/\bimport\('([^']+)'\)/g)] : [];
  return [...statements, ...calls].map(([, specifier = '']) => specifier);
}
