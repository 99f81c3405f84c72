/** One etcdctl response in the output of `observe-etcd.sh`. */
export interface EtcdctlResponse {
  /** etcdctl's exit code. `endpoint health` exits with 1 if a member is unhealthy, but its output is still valid. */
  code: number;
  stdout: string;
  /** The last line of standard error. */
  error: string;
}

/**
 * Parses `@@ask <name>`, the response, and `@@end <name> <code> <last line of standard error>`. No JSON line starts
 * like that, so a member's name cannot forge an end marker. A response without an end marker is truncated and ignored.
 */
export function parseResponses(text: string): Map<string, EtcdctlResponse> {
  const responses = new Map<string, EtcdctlResponse>();
  let open: { name: string; lines: string[] } | undefined;
  for (const line of text.split('\n')) {
    const startedName = /^@@ask ([a-z]+)$/.exec(line)?.[1];
    if (startedName !== undefined) open = { name: startedName, lines: [] };
    else {
      const [, name, code, error = ''] = /^@@end ([a-z]+) (\d{1,3}) ?(.*)$/.exec(line) ?? [];
      if (open && name === open.name) {
        responses.set(name, { code: Number(code), stdout: open.lines.join('\n').trim(), error });
        open = undefined;
      } else open?.lines.push(line);
    }
  }
  return responses;
}
