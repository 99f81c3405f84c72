import { createHash } from 'node:crypto';
import { posix } from 'node:path';

/** Draws a mistake that a person could make in a file. It knows nothing about what the files mean. */

export interface MasterFile {
  path: string;
  /** Absent for a program. */
  text?: string;
}

export interface Mistake {
  path: string;
  /** Completes "On master-0, …". */
  description: string;
  /** Runs as root on the node, with `input` as its standard input. */
  script: string;
  input?: string;
  reboots: boolean;
}

type Change = Omit<Mistake, 'path' | 'reboots'>;

class Dice {
  readonly #seed: string;
  #throws = 0;

  constructor(seed: number) {
    this.#seed = String(seed);
  }

  below(limit: number): number {
    return (
      createHash('sha256')
        .update(`${this.#seed} ${this.#throws++}`)
        .digest()
        .readUInt32BE() % limit
    );
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)]!;
  }
}

/** People edit a long configuration file more often than a short one, and that more often than a key or a program. */
export function drawMistake(files: MasterFile[], seed: number): Mistake {
  const dice = new Dice(seed);
  const weighted = files.flatMap((file) => {
    const weight = isEdited(file) ? 2 + Math.ceil(file.text!.split('\n').length / 15) : 1;
    return Array.from({ length: weight }, () => file);
  });
  for (;;) {
    const file = dice.pick(weighted);
    const isWhole = dice.below(10) < (isEdited(file) ? 1 : 6);
    const change =
      isWhole || file.text === undefined ? changeFile(file, files, dice) : changeLine(file, files, dice);
    if (change) return { path: file.path, ...change, reboots: dice.below(3) === 0 };
  }
}

function isEdited({ text }: MasterFile): boolean {
  return text !== undefined && !text.startsWith('-----BEGIN');
}

function changeFile({ path, text }: MasterFile, files: MasterFile[], dice: Dice): Change | undefined {
  const removals = [
    { description: `${path} was deleted`, script: `rm ${path}` },
    { description: `${path} was renamed to ${path}.bak`, script: `mv ${path} ${path}.bak` },
    { description: `${path} was moved to /root`, script: `mv ${path} /root/` },
    // A copy, because programs are shared with the other nodes.
    {
      description: `${path} was given the mode 644`,
      script: `cp -L ${path} ${path}.new; chmod 644 ${path}.new; mv ${path}.new ${path}`,
    },
  ];
  if (text === undefined) return dice.pick(removals);
  const similar = files.filter(
    (one) => one.path !== path && one.text && posix.extname(one.path) === posix.extname(path),
  );
  const other = similar.length > 0 && dice.pick(similar).path;
  return dice.pick<Change | undefined>([
    ...removals,
    written(path, '', 'was emptied'),
    written(path, text.slice(0, dice.below(text.length + 1)), 'was cut off'),
    other
      ? { description: `${path} was overwritten with ${other}`, script: `cat ${other} >${path}` }
      : undefined,
  ]);
}

function written(path: string, input: string, what: string): Change {
  return { description: `${path} ${what}`, script: `cat >${path}`, input };
}

/** These would change the host's kernel, which all nodes share. */
const kernelSettings =
  /cgroup-?root|kernel|sysctl|swap|modprobe|hugepage|oom|Limit[A-Z]|Exec(Start|Stop)(Pre|Post)/i;

function changeLine({ path, text = '' }: MasterFile, files: MasterFile[], dice: Dice): Change | undefined {
  const lines = text.split('\n');
  const index = dice.below(lines.length);
  const line = lines[index]!;
  const everyLine = files.flatMap((file) => (isEdited(file) ? file.text!.split('\n') : []));
  const replacement = dice.pick(lineChanges)(line, dice, everyLine);
  if (replacement === undefined || replacement === line || /^\s*(#|$)/.test(line)) return undefined;
  const known = new Set(everyLine.flatMap(hostsIn));
  if (kernelSettings.test(line + replacement) || hostsIn(replacement).some((host) => !known.has(host)))
    return undefined;
  const input = lines.toSpliced(index, 1, ...(replacement === '' ? [] : [replacement])).join('\n');
  // A line of a key or a kubeconfig is secret.
  const shown = /[A-Za-z\d+/]{60}/.test(line + replacement)
    ? ''
    : `: ${JSON.stringify(line)} became ${JSON.stringify(replacement)}`;
  return written(path, input, `was changed in line ${index + 1}${shown}`);
}

/** Addresses, and the hosts of URLs and images. A new one could be outside the lab. */
function hostsIn(line: string): string[] {
  const hosts = /\d+\.\d+\.\d+\.\d+|(?<=[^x]:\/\/)[^\s/:"]+|(?<=(?:image|host)\W{1,4})\w[^\s/"]*/gi;
  return line.match(hosts) ?? [];
}

type LineChange = (line: string, dice: Dice, everyLine: string[]) => string | undefined;

const valuePattern = /(?<=[=:] ?"?)[^\s"=]+(?="?\s*$)/;

const mistype: LineChange = (line, dice) => {
  const at = line.search(/\S/) + dice.below(Math.max(1, line.trim().length));
  const [before, letter, next, rest] = [
    line.slice(0, at),
    line.charAt(at),
    line.charAt(at + 1),
    line.slice(at + 2),
  ];
  const other = /\d/.test(letter)
    ? String(dice.below(10))
    : 'abcdefghijklmnopqrstuvwxyz'.charAt(dice.below(26));
  return before + dice.pick([next, next + letter, letter + letter + next, other + next]) + rest;
};

/** Whether a value is a path, a URL, an address, a number or a word. */
function shapeOf(value: string): string | undefined {
  return /^(\/|https?:|\d+\.|\d|[a-z])/i
    .exec(value)?.[0]
    .replace(/\d+/, '0')
    .replace(/^[a-z]$/i, 'a');
}

const changeValue: LineChange = (line, dice, everyLine) => {
  const [value] = valuePattern.exec(line) ?? [];
  if (value === undefined) return undefined;
  const alike = everyLine
    .flatMap((one) => valuePattern.exec(one) ?? [])
    .filter((one) => shapeOf(one) === shapeOf(value));
  const opposites: Record<string, string> = { true: 'false', false: 'true', HTTP: 'HTTPS', HTTPS: 'HTTP' };
  const replacement =
    opposites[value] ??
    dice.pick([
      dice.pick(alike),
      dice.pick(alike),
      '',
      value.replace(/\d+(?=\D*$)/, (number) => String(Number(number) + 1)),
    ]);
  return line.replace(valuePattern, () => replacement);
};

/** As if it had been pasted into the wrong file. */
const addLine: LineChange = (line, dice, everyLine) => {
  const [start = ''] = /^\s*(- )?/.exec(line) ?? [];
  const alike = everyLine.filter((one) => /^\s*- --/.test(one) === /^\s*- --/.test(line) && /[=:]/.test(one));
  const pasted = dice.pick(alike).replace(/^\s*(- )?/, '');
  if (!/_ARGS=/.test(line)) return `${line}\n${start}${pasted}`;
  const flag = dice.pick(everyLine.filter((one) => /^\s*- --/.test(one))).replace(/^\s*- /, '');
  return line.replace(/"?$/, (quote) => `${quote && ' '}${flag}${quote}`);
};

const lineChanges: LineChange[] = [
  mistype,
  mistype,
  mistype,
  changeValue,
  changeValue,
  addLine,
  addLine,
  () => '',
  () => '',
  (line) => line.replace(/^\s*/, '$&# '),
  (line, dice) =>
    dice.pick([` ${line}`, `  ${line}`, line.replace(/^ {1,2}/, ''), line.replace(/^ +/, '\t')]),
];
