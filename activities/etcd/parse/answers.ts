/** One etcdctl response in the output of `observe-etcd.sh`. */
export interface Answer {
  /** etcdctl's exit code. `endpoint health` exits with 1 if a member is unhealthy, but its output is still valid. */
  code: number;
  said: string;
  /** The last line of standard error. */
  error: string;
}

/**
 * Parses `@@ask <name>`, the response, and `@@end <name> <code> <last line of standard error>`. No JSON line starts
 * like that, so a member's name cannot forge an end marker. A response without an end marker is truncated and ignored.
 */
export function readAnswers(text: string): Map<string, Answer> {
  const answers = new Map<string, Answer>();
  let open: { name: string; lines: string[] } | undefined;
  for (const line of text.split('\n')) {
    const begun = /^@@ask ([a-z]+)$/.exec(line)?.[1];
    if (begun !== undefined) open = { name: begun, lines: [] };
    else {
      const [, name, code, error = ''] = /^@@end ([a-z]+) (\d{1,3}) ?(.*)$/.exec(line) ?? [];
      if (open && name === open.name) {
        answers.set(name, { code: Number(code), said: open.lines.join('\n').trim(), error });
        open = undefined;
      } else open?.lines.push(line);
    }
  }
  return answers;
}
