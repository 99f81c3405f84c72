// Entry point for the npm scripts that must work in a new clone, and for the build during `npm pack`. Installs missing
// dependencies first. This file is plain JavaScript, so that a Node.js that is too old can run it and say so.
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const programs = {
  demo: ['client/main.ts', 'demo'],
  test: ['scripts/test.ts'],
  robustness: ['test/robustness/main.ts'],
  archive: ['scripts/archive.ts'],
  build: ['scripts/build.ts'],
};
const oldestNode = 26;

await main(process.argv.slice(2));

async function main([name, ...rest]) {
  const program = programs[name];
  if (!program) fail(`usage: node scripts/entry.js ${Object.keys(programs).join('|')} [arguments]`, 2);
  if (name === 'build' && isInstallHere()) return;
  if (Number.parseInt(process.versions.node, 10) < oldestNode) {
    fail(
      `Node ${oldestNode} or newer is needed; this is ${process.version}. Install a newer one from https://nodejs.org.`,
    );
  }
  if (isStale()) await install();
  const node = projectNode();
  const [script, ...fixed] = program;
  process.exitCode = await handOver([node, join(root, script), ...fixed, ...rest]);
}

/** npm also triggers the build after `npm install` in a checkout, which runs from source and does not need it. */
function isInstallHere() {
  const { npm_command: command, npm_config_local_prefix: where } = process.env;
  return command !== 'pack' && command !== 'publish' && where === root;
}

/** Whether node_modules differs from package-lock.json. Compares contents, because a clone has new file times. */
function isStale() {
  const wanted = readLock(join(root, 'package-lock.json'));
  const installed = readLock(join(root, 'node_modules', '.package-lock.json'));
  if (!wanted || !installed) return true;
  const isMissing = ([path, { version, optional }]) =>
    path !== '' && !optional && installed.packages[path]?.version !== version;
  return Object.entries(wanted.packages).some(isMissing) || !existsSync(localNode());
}

function readLock(path) {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}

/**
 * Avoids `npm ci`, which deletes everything first and takes 30 s after each lock file change. No package needs its
 * install script. Always installs locally, even when a global install is building the package.
 */
async function install() {
  // Most optional packages are for other systems.
  const packages = Object.values(readLock(join(root, 'package-lock.json'))?.packages ?? {});
  const count = packages.filter(({ optional }) => !optional).length;
  console.error(`… Installing ${count || 'the'} npm packages (usually 30 s, 0.7 GB)`);
  const began = Date.now();
  const tick = setInterval(() => console.error(`  still installing, ${seconds(began)}`), 15_000);
  const code = await handOver(
    [
      'npm',
      'install',
      '--location=project',
      '--global=false',
      '--ignore-scripts',
      // The project's Node is an optional dependency, which the user's npm config may exclude.
      '--include=optional',
      '--no-audit',
      '--no-fund',
      '--loglevel=error',
    ],
    {
      // npm's output must not mix with the standard output of the program.
      stdio: ['ignore', 2, 2],
    },
  );
  clearInterval(tick);
  if (code !== 0) {
    fail(
      'npm install failed; see the error above. Check that the npm registry is reachable and about 0.7 GB of disk space is free, then run the same command again.',
      code,
    );
  }
  console.error(`✓ Installing npm packages, ${seconds(began)}`);
}

/** The pinned Node.js, or the current one if the pinned one does not run on this machine. */
function projectNode() {
  return spawnSync(localNode(), ['--version']).status === 0 ? localNode() : process.execPath;
}

function localNode() {
  return join(root, 'node_modules', '.bin', process.platform === 'win32' ? 'node.cmd' : 'node');
}

/** Runs a command in the foreground. The child handles Ctrl-C. */
function handOver([command, ...args], options = {}) {
  const child = spawn(command, args, { cwd: root, stdio: 'inherit', ...options });
  // The terminal also sends Ctrl-C to the child. Keep running until the child has cleaned up.
  const onTerminate = () => child.kill('SIGTERM');
  process.on('SIGINT', stay);
  process.on('SIGTERM', onTerminate);
  return new Promise((resolve) => {
    child.on('error', (error) => fail(`Could not start ${command}: ${error.message}`));
    child.on('exit', (code, signal) => {
      process.off('SIGINT', stay);
      process.off('SIGTERM', onTerminate);
      resolve(code ?? 128 + constants.signals[signal]);
    });
  });
}

function stay() {}

function seconds(since) {
  return `${Math.round((Date.now() - since) / 1000)} s`;
}

function fail(sentence, code = 1) {
  console.error(sentence);
  process.exit(code);
}
