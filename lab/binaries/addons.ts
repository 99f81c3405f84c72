import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cachedBuild, ensureBuilt, moduleVersion } from '../../lib/install/go.ts';
import type { TaskOptions } from '../../lib/progress.ts';
import { ensureKubeProxy } from './conda.ts';

const COREDNS = join(import.meta.dirname, 'coredns');

/** The programs of kubeadm's add-ons. */
export interface Addons {
  corednsDir: string;
  corednsVersion: string;
  kubeProxyDir: string;
}

export async function ensureAddons(options: TaskOptions): Promise<Addons> {
  const kubeProxyDir = await ensureKubeProxy(options);
  const corednsVersion = await moduleVersion(COREDNS, 'github.com/coredns/coredns');
  const build = await cachedBuild(
    `coredns-${corednsVersion}`,
    { what: `CoreDNS ${corednsVersion}`, module: COREDNS, packages: ['.'], variables: {}, usually: '2 min on 2 cores' },
    [await readFile(join(COREDNS, 'main.go'))],
  );
  return { corednsDir: await ensureBuilt(build, options), corednsVersion, kubeProxyDir };
}
