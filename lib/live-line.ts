import { stripVTControlCharacters } from 'node:util';
import { cut } from '../domain/text.ts';

interface Terminal {
  /** Whether lines can be redrawn. */
  live: boolean;
  columns: number;
  rows?: number | undefined;
  err(text: string): void;
}

/** The last lines on stderr, redrawn while work is in progress. Shown only in a terminal. */
interface LiveLine {
  /** Redraws the output of `draw` several times a second. The returned function stops and clears it. */
  redraw(draw: () => string): () => void;
  /** Prints permanent text above the live lines. */
  printAbove(text: string): void;
}

export function liveLine(io: Terminal, wanted: boolean, redrawMs = 250): LiveLine {
  const shown = io.live && wanted;
  let rows = 0;
  let update: (() => void) | undefined;
  /** Moves the cursor to the start of the first line, and clears everything below. */
  const clear = () => {
    const cursorUp = rows > 1 ? `\u001b[${rows - 1}A` : '';
    io.err(`\r${cursorUp}\u001b[J`);
    rows = 0;
  };
  return {
    redraw(draw) {
      if (!shown) return () => {};
      update = () => {
        const lines = fitToTerminal(draw(), io);
        clear();
        io.err(lines.join('\n'));
        rows = lines.length;
      };
      const timer = setInterval(update, redrawMs).unref();
      update();
      return () => {
        clearInterval(timer);
        update = undefined;
        clear();
      };
    },
    printAbove(text) {
      if (shown) clear();
      io.err(`${text}\n`);
      update?.();
    },
  };
}

/**
 * Fits text to the terminal, because wrapped or scrolled lines cannot be redrawn. If there are too many lines, keeps
 * the last ones, which contain the next step.
 */
function fitToTerminal(text: string, { columns, rows = 24 }: Terminal): string[] {
  const lines = text.split('\n').map((line) => {
    const bare = stripVTControlCharacters(line);
    return bare.length <= columns ? line : cut(bare, columns);
  });
  return lines.slice(-(rows - 1));
}
