import { cut } from '../../domain/text.ts';
import { PAGE_WIDTH, type Style, wrap, wrapKeepingCode } from './text.ts';

const INDENT = ' '.repeat(11);
/**
 * Renders text beside a label, followed by commands, which are never wrapped. Labels longer than nine characters wrap,
 * so keep them short. Empty if there is no text and no command.
 */
export function labeled(label: string, text: string, style: Style, commands: readonly string[] = []): string {
  const textLines = text === '' ? [] : wrapKeepingCode(text, '', PAGE_WIDTH - INDENT.length).split('\n');
  const lines = [...textLines, ...commands.map((command) => `  ${command}`)];
  if (lines.length === 0) return '';
  const labels = wrap(label, '', INDENT.length - 2).split('\n');
  return Array.from({ length: Math.max(lines.length, labels.length) }, (_, index) => {
    const labelPart = cut(labels[index] ?? '', INDENT.length - 2);
    return `${style.dim(labelPart)}${' '.repeat(INDENT.length - labelPart.length)}${lines[index] ?? ''}`.trimEnd();
  }).join('\n');
}
