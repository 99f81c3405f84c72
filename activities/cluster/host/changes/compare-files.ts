import type { Baseline, FileChange, FileRole } from '../../../../domain/cluster/host/changes.ts';
import { isComponent, type Program } from '../../../../domain/cluster/host/programs.ts';
import { redact, verbatim } from '../../../common/redact.ts';
import { redactedDiff } from './diff.ts';
import { settingsOf } from './manifest-settings.ts';
import type { Entry, Listing, NodeFile } from './report.ts';
import { type NodeState, type Rollback, rollbackBlocker } from './rollback-blocker.ts';

interface Comparison {
  current: Listing;
  recorded: Listing;
  copyOf: (recorded: Entry) => NodeFile | undefined;
  backups: Map<string, string>;
  /** A file that is not in the record counts as changed if it was written after this. */
  sinceMs: number;
  /** Whether operators generate the files, in which case cpr must not roll them back. */
  isGenerated: boolean;
  node: NodeState;
}

type Earlier = Pick<Rollback, 'restored' | 'before' | 'predatesUpgrade'> & Pick<Baseline, 'origin'>;
type Subject = Pick<Rollback, 'role' | 'readBy' | 'current'>;

const noFile: NodeFile = {
  path: '',
  sha256: 'missing',
  changedMs: 0,
  isSymbolicLink: false,
  text: '',
  publicParts: '',
  masked: '',
};
const secretRoles = new Set<FileRole>(['credential', 'kubeconfig', 'encryption configuration']);
/** An observation is stored in Temporal, so only the latest changes keep their diffs. */
const MAX_DIFFS = 20;

export function compareFiles(comparison: Comparison): FileChange[] {
  const { current, recorded } = comparison;
  const byPath = Map.groupBy([...recorded.entries, ...current.entries], ({ path }) => path);
  const changes = [...byPath.keys()]
    .toSorted()
    .flatMap((path) => changeOf(byPath.get(path)!, comparison) ?? []);
  const latestFirst = changes
    .filter(({ diff }) => diff)
    .toSorted((one, other) => (other.at ?? '').localeCompare(one.at ?? ''));
  for (const change of latestFirst.slice(MAX_DIFFS)) delete change.diff;
  // Credentials depend on each other: a certificate does not work without its key, or after its CA was replaced. If one
  // of them cannot be restored, none is.
  const credentials = changes.filter(
    ({ role, baseline }) => baseline && (role === 'credential' || role === 'kubeconfig'),
  );
  const blocked = credentials.find((change) => change.rollbackBlocker);
  if (blocked)
    for (const change of credentials)
      change.rollbackBlocker ??= `it may depend on ${blocked.path}, which cannot be restored`;
  return changes;
}

/** Returns how one file has changed, if it has. All `entries` have the same path. */
function changeOf(entries: Entry[], comparison: Comparison): FileChange | undefined {
  const { path, role } = entries.find((entry) => secretRoles.has(entry.role)) ?? entries[0]!;
  const current = comparison.node.files.get(path);
  if (!current) throw new Error(`the node script did not report ${path}`);
  const readBy = [...new Set(entries.flatMap(({ program }) => program ?? []))].toSorted();
  const subject = { role, readBy, current };
  const recorded = fromRecord(subject, comparison);
  const isRecent = current.sha256 !== 'missing' && current.changedMs > comparison.sinceMs;
  if (recorded ? recorded.restored.sha256 === current.sha256 : !isRecent) return undefined;
  const earlier = recorded ?? fromBackup(subject, comparison);
  return {
    path: verbatim(path),
    readBy,
    role,
    ...(current.sha256 === 'missing'
      ? { change: 'removed' }
      : {
          change: recorded?.restored === noFile ? 'added' : 'modified',
          at: new Date(current.changedMs).toISOString(),
        }),
    sha256: current.sha256,
    isSymbolicLink: current.isSymbolicLink,
    ...(earlier && withBaseline({ ...subject, ...earlier }, comparison)),
  };
}

function fromRecord(subject: Subject, comparison: Comparison): Earlier | undefined {
  const { recorded, copyOf, backups, node } = comparison;
  const { current, readBy } = subject;
  const entries = recorded.entries.filter(({ path }) => path === current.path);
  const known = entries.filter(({ sha256 }) => sha256 !== 'unknown');
  const entry = known.find(({ sha256 }) => sha256 !== current.sha256) ?? known[0];
  const wasMissing = entry?.sha256 === 'missing' || (entries.length === 0 && isAdded(subject, recorded));
  const restored = wasMissing ? noFile : entry && copyOf(entry);
  const backup = node.files.get(backups.get(current.path) ?? '');
  const predatesUpgrade = backup !== undefined && backup.changedMs > (recorded.startedMs.get(readBy[0]) ?? 0);
  return restored && { origin: 'record', restored, before: recorded.facts, predatesUpgrade };
}

/**
 * Whether a file that is not in the record was added since. This is known only for a file that a program reads because
 * it is in a certain directory. A file that a changed flag names may always have existed.
 */
function isAdded({ role, readBy: [program], current }: Subject, { startedMs }: Listing): boolean {
  const readMs = startedMs.get(program);
  if (readMs === undefined) return false;
  if (role === 'manifest') return true;
  const isDropIn = /\.d\/[^/]+$/.test(current.path);
  const isOverride = current.path.startsWith('/etc/');
  return role === 'unit'
    ? isDropIn || isOverride
    : role === 'configuration' && isDropIn && current.changedMs > readMs;
}

function fromBackup({ current, readBy }: Subject, { backups, node }: Comparison): Earlier | undefined {
  const restored = node.files.get(backups.get(current.path) ?? '');
  if (restored?.text === undefined || restored.sha256 === current.sha256) return undefined;
  const component = readBy.find(isComponent);
  const versions = component ? { [component]: redact(settingsOf(component, restored.text).image) } : {};
  return { origin: 'kubeadm backup', restored, before: { versions }, predatesUpgrade: true };
}

function withBaseline(rollback: Subject & Earlier, comparison: Comparison): Partial<FileChange> {
  const {
    role,
    current,
    restored,
    origin,
    before,
    readBy: [program],
  } = rollback;
  // If the rollback removes a component's second manifest, the original manifest applies again, so compare with that.
  const effective =
    (role === 'manifest' && restored === noFile && recordedManifest(program, comparison)) || restored;
  const blocker = blockerOf({ ...rollback, restored: effective }, comparison);
  const diff = diffOf(role, effective, current);
  const ranWith = program && before.versions[program];
  return {
    ...(diff && { diff }),
    baseline: {
      origin,
      sha256: restored.sha256,
      ...(restored !== noFile && { copy: verbatim(restored.path) }),
      ...(ranWith && { ranWith }),
    },
    ...(blocker && { rollbackBlocker: redact(blocker) }),
  };
}

/**
 * Returns the redacted diff of a file. Secret files have none, except that a change of a kubeconfig's server is shown.
 */
function diffOf(role: FileRole, before: NodeFile, after: NodeFile): string[] | undefined {
  const isKubeconfig = role === 'kubeconfig';
  const [old, current] = [before, after].map(({ text, publicParts }) =>
    isKubeconfig ? publicParts?.match(/^server.*/gm)?.join('\n') : text,
  );
  const isWithheld = isKubeconfig ? old === current : secretRoles.has(role);
  return isWithheld || old === undefined || current === undefined ? undefined : redactedDiff(old, current);
}

function recordedManifest(
  component: Program | undefined,
  { recorded, copyOf }: Comparison,
): NodeFile | undefined {
  const entry =
    component && recorded.entries.find(({ program, role }) => program === component && role === 'manifest');
  return entry && copyOf(entry);
}

function blockerOf(rollback: Rollback, { isGenerated, recorded, node }: Comparison): string | undefined {
  if (isGenerated) return 'an operator owns the file';
  const entries = recorded.entries.filter(({ path }) => path === rollback.current.path);
  const isShared = new Set(entries.map(({ sha256 }) => sha256)).size > 1;
  return (
    rollbackBlocker(rollback, node) ??
    (isShared ? 'the programs that read it last worked with different versions of it' : undefined)
  );
}
