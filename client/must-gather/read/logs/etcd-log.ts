import type { EtcdHost, EtcdLogSignature } from '../../../../domain/cluster/etcd/observation.ts';
import { quorumOf } from '../../../../domain/cluster/topology.ts';

/** The same number of lines that a node inspection reads per container. Fatal errors are at the end of the log. */
const lastLines = 100;

export function keepLast(lines: string[], line: string): void {
  lines.push(line);
  if (lines.length > 2 * lastLines) lines.splice(0, lines.length - lastLines);
}

/** These errors also abort startup, but do not indicate corrupt data. */
const environmentErrors =
  /already locked|permission denied|"error":"timeout"|no space left on device|too many open files/;

const corrupt = [
  /crc mismatch|failed to (?:open|read|repair) WAL|failed to recover (?:from snapshot|v3 backend|store from backend)|failed to restore mvcc store/,
  /failed to open (?:database|snapshot backend)|invalid database|failed to find database snapshot|database file .*(?:is corrupt|is missing|does not match with snapshot)/,
];
const alwaysCorrupt = [
  /Was the raft log corrupted|state.commit \d+ is out of range|failed to unmarshal mvccpb|unmarshal should never fail|read members from backend|unexpected fault address/,
  /panic: .*(?:freepages|invalid page|invalid freelist page|invalid meta pages|already freed|cannot free page|above high water mark|bucket header|free (?:page )?ID: |pgids not sorted|leading element count|unexpected page|assertion failed: Page|zero-length (?:inode|node) key)/,
];

const signatures: [Exclude<EtcdLogSignature, 'dataCorrupt'>, RegExp][] = [
  ['dataDestroyed', /dataDir has been destroyed/],
  ['addressRefused', /[Ee]xpected .* to be \S+ got /],
  [
    'certificateUnusable',
    /private key does not match public key|failed to find any PEM data|failed to find certificate PEM|\.(?:crt|key): no such file or directory|x509: malformed/,
  ],
  [
    'certificateRejected',
    /bad certificate|certificate has expired|certificate is valid for .*, not |certificate signed by unknown authority/,
  ],
  ['removed', /permanently removed from the cluster/],
  ['diskFull', /no space left on device/],
];

const startedEmpty =
  /has already been bootstrapped|member count is unequal|tocommit\(\d+\) is out of range \[lastIndex\(\d\d?\)/;

/**
 * Counts the same log signatures as `observe-etcd.sh` does on the node. `masters` is needed because a member whose data
 * differs from its peers' is corrupt only if a majority differs from it.
 */
export function countSignatures(logs: string[][], masters: number): EtcdHost['log'] {
  const counts: EtcdHost['log'] = {
    dataDestroyed: 0,
    dataCorrupt: 0,
    addressRefused: 0,
    certificateUnusable: 0,
    certificateRejected: 0,
    removed: 0,
    diskFull: 0,
  };
  const majority = masters < 3 ? Infinity : quorumOf(masters);
  let differing = 0;
  for (const line of logs.flatMap((lines) => lines.slice(-lastLines))) {
    if (line.includes('found different hash values from remote peer')) differing += 1;
    const isInconsistent = line.includes('found data inconsistency with peers');
    if (isCorrupt(line) || (isInconsistent && differing >= majority)) counts.dataCorrupt += 1;
    if (isInconsistent) differing = 0;
    for (const [signature, pattern] of signatures) if (pattern.test(line)) counts[signature] += 1;
    if (startedEmpty.test(line)) counts.startedEmpty = (counts.startedEmpty ?? 0) + 1;
  }
  return counts;
}

function isCorrupt(line: string): boolean {
  if (alwaysCorrupt.some((pattern) => pattern.test(line))) return true;
  return !environmentErrors.test(line) && corrupt.some((pattern) => pattern.test(line));
}
