/** Progress reporter for long-running work. */
export interface Progress {
  /** Starts a step. `usually` is its typical duration, such as "2 min". */
  step(text: string, options?: StepOptions): Step;
  /** Prints a message that is not part of a step. */
  say(text: string): void;
}

export interface StepOptions {
  usually?: string;
}

/** The first call to `done` or `fail` completes the step. Later calls are ignored. */
export interface Step {
  /** Reports progress, such as "package 812 of 1900". */
  update(text: string): void;
  done(text?: string): void;
  fail(text?: string): void;
}

/** The part of a terminal stream that the reporter needs. */
export interface Output {
  write(text: string): unknown;
  isTTY?: boolean;
  columns?: number;
}

interface ReporterOptions {
  output?: Output;
  env?: NodeJS.ProcessEnv;
  /** Milliseconds; a test passes its own clock. */
  now?: () => number;
}

interface Active {
  text: string;
  detail: string;
  usually: string | undefined;
  since: number;
}

interface Style {
  bold(text: string): string;
  dim(text: string): string;
  red(text: string): string;
  green(text: string): string;
}

const REDRAW_MS = 200;
/** Without a terminal, long steps log periodically so that they do not appear hung. */
const PLAIN_REPEAT_MS = 30_000;

/** On a terminal, one line for each running step, redrawn in place; elsewhere plain lines. */
export function terminalProgress(options: ReporterOptions = {}): Progress {
  const output: Output = options.output ?? process.stderr;
  const env = options.env ?? process.env;
  const now = options.now ?? Date.now;
  const live = output.isTTY === true && env['TERM'] !== 'dumb';
  const style = styleFor(live && !env['NO_COLOR']);
  return live ? liveReporter(output, style, now) : plainReporter(output, now);
}

/** Reports nothing. */
export function silentProgress(): Progress {
  const step: Step = { update() {}, done() {}, fail() {} };
  return { step: () => step, say() {} };
}

/** Runs `work` as one step: done when it returns, failed when it throws. */
export async function during<T>(
  progress: Progress,
  text: string,
  work: (step: Step) => Promise<T>,
  options: StepOptions = {},
): Promise<T> {
  const step = progress.step(text, options);
  try {
    const result = await work(step);
    step.done();
    return result;
  } catch (error) {
    step.fail();
    throw error;
  }
}

/** Seconds with one decimal below a minute, minutes and seconds above: "3.4 s", "2 min 05 s". */
export function elapsed(ms: number): string {
  if (ms < 60_000) return `${(Math.floor(ms / 100) / 10).toFixed(1)} s`;
  const seconds = Math.floor(ms / 1000);
  return `${Math.floor(seconds / 60)} min ${String(seconds % 60).padStart(2, '0')} s`;
}

function plainReporter(output: Output, now: () => number): Progress {
  return {
    say: (text) => void output.write(`${text}\n`),
    step(text, { usually } = {}) {
      const since = now();
      let lastLine = since;
      let finished = false;
      output.write(`… ${text}${usually ? ` (usually ${usually})` : ''}\n`);
      const end = (mark: string, last: string) => {
        if (finished) return;
        finished = true;
        output.write(`${mark} ${last}, ${elapsed(now() - since)}\n`);
      };
      return {
        update(detail) {
          if (finished || now() - lastLine < PLAIN_REPEAT_MS) return;
          lastLine = now();
          output.write(`  ${text}: ${detail}, ${elapsed(now() - since)}\n`);
        },
        done: (last) => end('✓', last ?? text),
        fail: (last) => end('✗', last ?? text),
      };
    },
  };
}

function liveReporter(output: Output, style: Style, now: () => number): Progress {
  const running: Active[] = [];
  let timer: NodeJS.Timeout | undefined;
  let drawn = 0;
  /** Prints `lines` permanently, and redraws the running steps below them. */
  const redraw = (...lines: string[]) => {
    const up = drawn > 1 ? `\u001b[${drawn - 1}A` : '';
    const live = running.map((step) => style.dim(fit(liveLine(step, now()), output.columns || 80)));
    drawn = live.length;
    output.write(`${up}\r\u001b[J${[...lines, live.join('\n')].join('\n')}`);
  };
  const end = (step: Active, mark: string, last: string) => {
    const at = running.indexOf(step);
    if (at < 0) return;
    running.splice(at, 1);
    if (running.length === 0) {
      clearInterval(timer);
      timer = undefined;
    }
    redraw(`${mark} ${last} ${style.dim(elapsed(now() - step.since))}`);
  };
  return {
    say: (text) => redraw(text),
    step(text, { usually } = {}) {
      const step: Active = { text, detail: '', usually, since: now() };
      running.push(step);
      // The timer must not keep the process alive if an error elsewhere leaves a step open.
      timer ??= setInterval(redraw, REDRAW_MS).unref();
      redraw();
      return {
        update(detail) {
          step.detail = detail;
        },
        done: (last) => end(step, style.green('✓'), last ?? text),
        fail: (last) => end(step, style.red('✗'), style.bold(last ?? text)),
      };
    },
  };
}

function liveLine(step: Active, now: number): string {
  const detail = step.detail ? `: ${step.detail}` : '';
  const usually = step.usually ? `, usually ${step.usually}` : '';
  return `… ${step.text}${detail}  ${elapsed(now - step.since)}${usually}`;
}

/** Truncates the line, because a wrapped line cannot be redrawn in place. */
function fit(text: string, columns: number): string {
  return text.length < columns ? text : `${text.slice(0, Math.max(1, columns - 2))}…`;
}

function styleFor(color: boolean): Style {
  const paint = (code: number) => (text: string) => (color ? `\u001b[${code}m${text}\u001b[0m` : text);
  return { bold: paint(1), dim: paint(2), red: paint(31), green: paint(32) };
}
