import { join } from 'node:path';
import { ensureCondaBuild } from '../../../lab/binaries/conda.ts';
import { cacheDirectory } from '../../../lib/files.ts';
import type { CondaBuild } from '../../../lib/install/conda.ts';
import type { TaskOptions } from '../../../lib/progress.ts';

const SEAWEEDFS: CondaBuild = {
  version: '4.18',
  build: 'hfc2019e_0',
  packages: { seaweedfs: '9267bfd6eaa3b3c0fd8278f28cca98b8f63c8593b1ab02b309aad26043445288' },
  commands: ['weed'],
};

/** Installs SeaweedFS, the S3 server for tests, if it is missing. Returns its command. */
export async function ensureSeaweedFs(options: TaskOptions): Promise<string> {
  const directory = join(cacheDirectory(), 'bin', `seaweedfs-${SEAWEEDFS.version}-${SEAWEEDFS.build}`);
  return join(
    await ensureCondaBuild(`SeaweedFS ${SEAWEEDFS.version}`, SEAWEEDFS, directory, options),
    'weed',
  );
}
