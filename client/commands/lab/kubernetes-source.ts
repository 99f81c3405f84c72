import { Option } from 'commander';
import type { ChooseSource, Source } from '../../../lab/binaries/kubernetes.ts';
import type { Io } from '../../context.ts';
import { cancelled } from '../../terminal/interruptible.ts';

export interface SourceOptions {
  download?: boolean;
  build?: boolean;
  /** Do not prompt. */
  yes?: boolean;
}

export const downloadOption = () =>
  new Option('--download', 'Download Kubernetes if it is missing (350 MB)').conflicts('build');
export const buildOption = () => new Option('--build', 'Build Kubernetes if it is missing (about 5 minutes)');

/** Unless the user chooses to download, only package registries are contacted. */
export function chooseSource(io: Io, { download, build, yes }: SourceOptions): ChooseSource {
  if (download) return () => 'download';
  if (build) return () => 'build';
  return (preferred) => preferred ?? (yes || !io.interactive ? 'build' : ask(io));
}

const QUESTION = 'Kubernetes not found. Download (350 MB, ~1 min) or build (~5 min)? [D/b] ';

async function ask(io: Io): Promise<Source> {
  const answer = (await io.ask(QUESTION, io.signal))?.trim().toLowerCase();
  if (answer !== undefined && 'download'.startsWith(answer)) return 'download';
  if (answer && 'build'.startsWith(answer)) return 'build';
  throw cancelled(
    'No option selected. Nothing was started.',
    'Pass `--download` or `--build` to skip the prompt.',
  );
}
