import type { BlockedPort } from '../../../domain/cluster/host/host.ts';
import { redact } from '../../common/redact.ts';

/** Finds the ports that the output of `iptables -S` certainly closes. Whatever it does not understand may be open. */

interface Packet {
  port: number;
  /** Whether it comes from the master itself. */
  isLocal: boolean;
}

/** The rule that drops the packet, or what else happens to it. */
type Verdict = { rule: string } | 'may pass' | 'returns';

/** iptables refuses loops, but its output is not trusted. */
const MAX_DEPTH = 20;

export function parseBlockedPorts(listing: string, ports: number[]): BlockedPort[] {
  const lines = listing.split('\n');
  const chains = Map.groupBy(
    lines.filter((line) => line.startsWith('-A ')),
    (line) => line.split(' ')[1],
  );
  const follow = (chain: string, packet: Packet, depth: number): Verdict => {
    if (depth > MAX_DEPTH) return 'may pass';
    for (const rule of chains.get(chain) ?? []) {
      const { conditions, target } = partsOf(rule);
      const matches = conditions.map((condition) => isMet(condition, packet));
      if (matches.includes(false)) continue;
      const isCertain = !matches.includes(undefined);
      const verdict = chains.has(target) ? follow(target, packet, depth + 1) : verdictOf(target, rule);
      if (target === 'RETURN') return isCertain ? 'returns' : 'may pass';
      if (verdict === 'may pass' || (verdict !== 'returns' && isCertain)) return verdict;
    }
    return 'returns';
  };
  const ruleAgainst = (packet: Packet) => {
    const verdict = follow('INPUT', packet, 0);
    if (verdict === 'returns') return lines.find((line) => line === '-P INPUT DROP');
    return verdict === 'may pass' ? undefined : verdict.rule;
  };
  return ports.flatMap((port) => {
    const [local, remote] = [true, false].map((isLocal) => ruleAgainst({ port, isLocal }));
    const rule = local ?? remote;
    return rule === undefined ? [] : { port, rule: redact(rule, 200), isLocal: local !== undefined };
  });
}

function partsOf(rule: string): { conditions: string[]; target: string } {
  const [matches = '', jump, target = ''] = rule
    .replaceAll(
      / --comment (?:"(?:[^"\\]|\\.)*"|\S+)| -m (?:tcp|comment|multiport|conntrack|state|addrtype)\b/g,
      '',
    )
    .split(/ -([jg]) (\S+)/);
  const conditions = matches.match(/(?<= )(?:! )?-\S+(?: [^\s!-]\S*)*/g) ?? [];
  return { conditions, target: jump === 'g' ? 'ACCEPT' : target };
}

function verdictOf(target: string, rule: string): Verdict {
  if (target === 'DROP' || target === 'REJECT') return { rule };
  // Other targets only log or mark, or are chains without rules.
  return /^(ACCEPT|(NF)?QUEUE)$/.test(target) ? 'may pass' : 'returns';
}

/** Whether the packet meets a rule's condition. Undefined if that depends on the client. */
function isMet(condition: string, packet: Packet): boolean | undefined {
  const [option = '', value = ''] = condition.replace('! ', '').split(' ');
  const result = tests[option]?.(value, packet);
  return result === undefined || !condition.startsWith('!') ? result : !result;
}

const hasPort = (list: string, { port }: Packet) =>
  list
    .split(',')
    .some((range) => port >= Number(range.split(':')[0]) && port <= Number(range.split(':').at(-1)));
const isNew = (states: string) =>
  /\b[DS]NAT\b/.test(states) ? undefined : states.split(',').includes('NEW');

const tests: Record<string, (value: string, packet: Packet) => boolean | undefined> = {
  '-p': (protocol) => protocol === 'tcp' || protocol === '6',
  '-i': (name, { isLocal }) => (name === 'lo' ? isLocal : isLocal && !name.endsWith('+') ? false : undefined),
  '--dport': hasPort,
  '--dports': hasPort,
  '--state': isNew,
  '--ctstate': isNew,
  '--dst-type': (types) => types.split(',').includes('LOCAL'),
};
