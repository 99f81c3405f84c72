import { posix } from 'node:path';
import { type Comparison, networkDirectory, noNetwork, wholeFile } from './compare-file.ts';
import type { Settings } from './settings.ts';

/** Checks that the kubelet and the container runtime are installed and executable, and have a network. */
export function comparePrograms(settings: Settings): Comparison[] {
  const programs = settings.programs.flatMap((line): Comparison | [] => {
    const [mode = '', path = '', ...copy] = line.trim().split(' ');
    if (mode === 'missing') return missingProgram(path, copy);
    if ((Number.parseInt(mode, 8) & 0o111) !== 0) return [];
    const defect = `is not executable (mode ${mode})`;
    const correction = 'the file is made executable';
    return {
      difference: wholeFile(fileOf(path, 'unknown'), {
        reference: 'package',
        change: 'changed',
        defect,
        correction,
      }),
      instruction: 'executable',
    };
  });
  return [...programs, ...missingNetwork(settings)];
}

function fileOf(path: string, sha256: string): Parameters<typeof wholeFile>[0] {
  return { path, sha256, changedMs: 0, readBy: [posix.basename(path) === 'kubelet' ? 'kubelet' : 'runtime'] };
}

function missingProgram(name: string, [path, copy, sha256]: string[]): Comparison {
  const details = {
    change: 'removed' as const,
    // The program may be outside the PATH, and another one may stand in for runc, so an error must confirm this.
    doubt: 'is not installed',
    symptoms: [`"${name}": executable file not found`, `"${name}": file does not exist`, 'status=203/EXEC'],
  };
  if (path === undefined) {
    const advice = `Reinstall the package that provides ${name}, which \`dpkg -S bin/${name}\` or \`rpm -qf /usr/bin/${name}\` names. Then restart the container runtime and the kubelet.`;
    return { difference: wholeFile(fileOf(name, 'unknown'), { ...details, reference: 'package', advice }) };
  }
  const correction = `the program is restored from ${copy}`;
  return {
    difference: wholeFile(fileOf(path, 'missing'), { ...details, reference: 'copy', correction }),
    instruction: `copy ${copy} ${sha256}`,
  };
}

/**
 * Reports a missing network configuration. The runtime may use another directory, so this counts only if a logged error
 * confirms it.
 */
function missingNetwork({ files }: Settings): Comparison[] {
  if (files.some(({ path }) => path.startsWith(networkDirectory))) return [];
  const difference = wholeFile(fileOf(networkDirectory, 'unknown'), {
    reference: 'defaults',
    change: 'removed',
    doubt: 'has no network configuration',
    symptoms: noNetwork,
    advice:
      "Most network plugins write that file when they start, so delete the plugin's pod on this node. Otherwise, restore the file from a backup.",
  });
  return [{ difference }];
}
