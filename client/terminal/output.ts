import type { Context } from '../context.ts';
import { type Style, styleFor } from '../render/text.ts';

type Printer = Pick<Context, 'io' | 'options'>;

/** The result of a command: text for people, one object for programs. */
export interface Result {
  text: () => string;
  data: unknown;
}

/** Prints a result to stdout in the requested format. */
export async function printResult({ io, options }: Printer, { text, data }: Result): Promise<void> {
  if (options.output === 'json') return io.out(`${JSON.stringify(data, null, 2)}\n`);
  if (options.output === 'yaml') return io.out(`---\n${(await import('yaml')).stringify(data)}`);
  return io.out(`${text()}\n`);
}

/** Prints one of several results: a line of JSON, or a YAML document. */
export async function printItem({ io, options }: Printer, { text, data }: Result): Promise<void> {
  if (options.output === 'json') return io.out(`${JSON.stringify(data)}\n`);
  return printResult({ io, options }, { text, data });
}

/** Prints a note to stderr, unless the output is JSON or YAML. */
export function printNote(context: Printer, sentence: string): void {
  if (isText(context)) context.io.err(`${sentence}\n`);
}

export function isText({ options }: Pick<Context, 'options'>): boolean {
  return options.output === 'text' || options.output === 'wide';
}

export function styleOf({ io, options }: Context): Style {
  return styleFor(io.color && options.color);
}
