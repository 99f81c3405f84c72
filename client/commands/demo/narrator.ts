import { elapsed } from '../../../lib/progress.ts';
import type { Context } from '../../context.ts';
import { wrap } from '../../render/text.ts';
import { isText, styleOf } from '../../terminal/output.ts';

export interface Narrator {
  /** Starts a numbered section and shows the elapsed time. */
  chapter(title: string): void;
  say(sentence: string): void;
  /** Prints preformatted text, such as a table or a report. */
  show(text: string): void;
  showCommand(command: string): void;
}

/** Prints the demo's narration. With `-o json` it goes to stderr, so that stdout has only the final result. */
export function createNarrator(context: Context): Narrator {
  const { io } = context;
  const style = styleOf(context);
  const startedAt = io.now();
  const print = isText(context) ? io.out : io.err;
  let number = 0;
  return {
    chapter(title) {
      number++;
      print(`\n${style.bold(`${number}. ${title}`)}  ${style.dim(`at ${elapsed(io.now() - startedAt)}`)}\n`);
    },
    say: (sentence) => print(`${wrap(sentence, '   ', Math.min(io.columns, 80))}\n`),
    show: (text) => print(`${text.trimEnd()}\n`),
    showCommand: (command) => print(`\n   ${style.bold(`$ ${command}`)}\n\n`),
  };
}
