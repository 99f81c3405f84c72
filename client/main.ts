#!/usr/bin/env node
import { enableCompileCache } from 'node:module';
import { homedir } from 'node:os';
import { join } from 'node:path';

// Without this cache, type stripping takes three quarters of the startup time. The default location, /tmp, is avoided
// because any user could plant code there for root to run.
const cache = process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache');
enableCompileCache(join(cache, 'control-plane-recovery', 'compiled'));

const { runCommandLine } = await import('./command-line.ts');
const { processIo } = await import('./terminal/process-io.ts');

process.exitCode = await runCommandLine(process.argv.slice(2), processIo());

// A Temporal worker whose server died during an activity never releases its handles, and would keep the process alive.
// The timer starts once the output is written, and fires only if something else does keep it alive.
process.stdout.write('', () => setTimeout(() => process.exit(), 2000).unref());
