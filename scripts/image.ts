import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { sizeOf } from '../domain/text.ts';
import { terminalProgress } from '../lib/progress.ts';
import { buildWorkerImage } from './image/build.ts';
import { abortOnInterrupt } from './interrupt.ts';

const usage = `Usage: npm run image [-- DIRECTORY]

Builds the worker container image and writes control-plane-recovery-VERSION.tar to DIRECTORY (default: the
current directory). The image contains the result of \`npm run archive\`. Requires Linux, root, npm and a Debian
mirror, but no container engine.
`;

process.exitCode = await main();

async function main(): Promise<number> {
  const into = readDirectory();
  if (into === 'help') {
    process.stdout.write(usage);
    return 0;
  }
  if (into instanceof Error) {
    process.stderr.write(`${into.message}\n\n${usage}`);
    return 2;
  }
  return build(into.directory);
}

async function build(into: string): Promise<number> {
  const signal = abortOnInterrupt();
  try {
    const { file, name, bytes } = await buildWorkerImage({ into, progress: terminalProgress(), signal });
    console.log(`
${file}, ${sizeOf(bytes)}: ${name}

    podman load -i ${file}
    docker load -i ${file}
    ctr -n k8s.io images import ${file}

To run the image in a cluster, see deploy/worker/README.md.`);
    return 0;
  } catch (error) {
    console.error(signal.aborted ? 'Interrupted; no image was written.' : (error as Error).message);
    return signal.aborted ? 130 : 1;
  }
}

function readDirectory(): { directory: string } | 'help' | Error {
  try {
    const options = { help: { type: 'boolean' } } as const;
    const { values, positionals } = parseArgs({ options, allowPositionals: true });
    if (values.help) return 'help';
    const [into = '.', ...others] = positionals;
    if (others.length > 0) return new Error('Expected one directory.');
    if (statSync(into, { throwIfNoEntry: false })?.isDirectory()) return { directory: resolve(into) };
    return new Error(`${into} is not a directory.`);
  } catch (error) {
    return error as Error;
  }
}
