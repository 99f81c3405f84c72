import { readFileSync } from 'node:fs';

const launcher = readFileSync(new URL('../../bin/cpr', import.meta.url), 'utf8');

/** The flags with which `cpr worker` runs Node. */
export const workerFlags = /^worker_flags='(.+)'$/m.exec(launcher)![1]!.split(' ');
