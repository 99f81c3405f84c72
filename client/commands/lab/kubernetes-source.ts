import { Option } from 'commander';
import type { ChooseSource, Source } from '../../../lab/binaries/kubernetes.ts';
import type { Io } from '../../context.ts';
import { cancelled } from '../../terminal/interruptible.ts';

export interface SourceOptions {
  download?: boolean;
  build?: boolean;
  /** Ask no questions. */
  yes?: boolean;
}

export const downloadOption = () =>
  new Option('--download', 'download Kubernetes if it is missing (350 MB)').conflicts('build');
export const buildOption = () => new Option('--build', 'build Kubernetes if it is missing (about 5 minutes)');

/** Unless a person chooses the download, only package registries are contacted. */
export function chooseSource(io: Io, { download, build, yes }: SourceOptions): ChooseSource {
  if (download) return () => 'download';
  if (build) return () => 'build';
  return (preferred) => preferred ?? (yes || !io.interactive ? 'build' : ask(io));
}

const QUESTION =
  'Kubernetes is missing: download 350 MB (about a minute), or build it (about 5 minutes)? [D/b] ';

async function ask(io: Io): Promise<Source> {
  const answer = (await io.ask(QUESTION, io.signal))?.trim().toLowerCase();
  if (answer !== undefined && 'download'.startsWith(answer)) return 'download';
  if (answer && 'build'.startsWith(answer)) return 'build';
  throw cancelled(
    'Neither was chosen; nothing was started.',
    '`--download` or `--build` answers in advance.',
  );
}
