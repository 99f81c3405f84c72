import type { Difference, Reference } from '../../../../domain/cluster/host/differences.ts';
import { type Component, isComponent } from '../../../../domain/cluster/host/programs.ts';
import {
  encryptionChange,
  isNewer,
  isSameImage,
  movesWal,
  rotatedSigningFlag,
  signingKeysOf,
} from '../changes/manifest-hazards.ts';
import { hostPathOf, type ManifestSettings, settingsOf } from '../changes/manifest-settings.ts';
import { type Edit, isTypo, keyOf } from './edits.ts';
import { purposeOf } from './protected-settings.ts';
import type { Sources } from './references.ts';
import type { TrackedFile } from './settings.ts';

/** Finds the risks of reverting an edit. An edit with a risk is reverted only if a person selects it. */

type Risk = Pick<Difference, 'consequence' | 'advice'>;

export interface Reversal {
  file: TrackedFile;
  edit: Edit;
  setting: string;
  origin: Reference;
  /** The program last worked without the edit. */
  isNew?: boolean;
  /** The file before and after. */
  current: string;
  reverted: string;
}

/** A reversal in the manifest of a component. */
interface ManifestReversal extends Reversal {
  component: Component;
  now: ManifestSettings;
  next: ManifestSettings;
}

export function riskOf(reversal: Reversal, sources: Sources): Risk {
  return manifestRisk(reversal, sources) ?? securityRisk(reversal, sources) ?? proxyRisk(reversal) ?? {};
}

function manifestRisk(reversal: Reversal, sources: Sources): Risk | undefined {
  const { file, current, reverted } = reversal;
  const component = file.role === 'manifest' ? file.readBy.find(isComponent) : undefined;
  if (!component) return undefined;
  const change = {
    ...reversal,
    component,
    now: settingsOf(component, current),
    next: settingsOf(component, reverted),
  };
  if (component === 'etcd')
    return emptyClusterRisk(change, sources) ?? dataRisk(change, sources) ?? imageRisk(change, sources);
  return imageRisk(change, sources) ?? encryptionKeyRisk(change, sources) ?? signingKeyRisk(change, sources);
}

/** A key is often rotated with a file of a similar name, which must not be taken for a misspelling. */
function encryptionKeyRisk({ now, next }: ManifestReversal, { missing }: Sources): Risk | undefined {
  const { used, restored } = encryptionChange(now, next) ?? {};
  if (!used || !restored || missing.has(used)) return undefined;
  return {
    consequence: `data that was encrypted with the keys in ${used} could become unreadable`,
    advice: `To keep those keys, correct ${used} instead.`,
  };
}

function signingKeyRisk({ now, next, isNew }: ManifestReversal, { missing }: Sources): Risk | undefined {
  // A misspelled flag names a key that stays in use.
  const kept = new Set(signingKeysOf(next));
  const flag = rotatedSigningFlag(now, next, (path) => missing.has(path) || kept.has(path));
  if (flag === undefined || isNew) return undefined;
  return {
    consequence: `it could undo the rotation of a signing key (--${flag})`,
    advice: `To keep that key, correct ${hostPathOf(now, flag) ?? 'the flag'} instead.`,
  };
}

function securityRisk({ edit, setting, isNew }: Reversal, { missing }: Sources): Risk | undefined {
  const purpose = purposeOf([setting, ...edit.found.map(keyOf)].join());
  if (purpose === undefined || protectsNothingMore(edit, missing)) return undefined;
  // Reverting to what the pod last worked with is safe, except for encryption: an API server encrypts data from its
  // first write, even if it never becomes ready.
  if (isNew && edit.expected.length > 0 && purpose !== 'encryption') return undefined;
  const article = /^[ae]/.test(purpose) ? 'an' : 'a';
  return {
    consequence: `it would drop ${article} ${purpose} setting`,
    advice: `To keep ${setting}, correct it or the file that it names.`,
  };
}

/** True for a misspelling of the reference's setting, a file that does not exist, or a part of the reference's list. */
function protectsNothingMore(edit: Edit, missing: Set<string>): boolean {
  const [found, expected] = [edit.found.join('\n'), edit.expected.join('\n')];
  if (found === '' || expected === '') return found === '';
  const value = found.replace(/^[^=:]*[=:]\s*/, '');
  const isKept = value.split(',').every((item) => expected.split(/[=,\s]/).includes(item));
  return isKept || isTypo(found, expected) || missing.has(value);
}

/** The kubelets delete their pods when they find an API without any. */
function emptyClusterRisk({ origin, next }: ManifestReversal, { settings }: Sources): Risk | undefined {
  // A record is a reference only if its own data directory has data.
  if (origin === 'record' || settings.etcdData.length > 0) return undefined;
  if (next.flags.get('initial-cluster-state') === 'existing') return undefined;
  return {
    consequence: 'no etcd data was found on this master, so etcd could start a new, empty cluster',
    advice: "If etcd's disk is only unmounted, mount it. If the data is lost, restore a backup.",
  };
}

function dataRisk({ now, next }: ManifestReversal, { settings }: Sources): Risk | undefined {
  if (movesWal(now, next)) return { consequence: "it would change the location of etcd's WAL" };
  const [used, restored] = [hostPathOf(now, 'data-dir'), hostPathOf(next, 'data-dir')];
  // If the current manifest does not show which data directory it uses, any other directory may hold newer data.
  const other = settings.etcdData.find((one) => one !== restored && (used === undefined || one === used));
  if (next.isPartial || used === restored || other === undefined) return undefined;
  return {
    consequence: `etcd would use the data in ${restored}, and not that in ${other}, which may be the one that you want`,
    advice: `To use ${other}, set --data-dir, and both the mountPath and the hostPath of the volume etcd-data, to it.`,
  };
}

function imageRisk({ component, now, next }: ManifestReversal, { settings }: Sources): Risk | undefined {
  if (now.image === next.image) return undefined;
  // Only an image that is on the node can have run.
  const mayHaveRun = settings.images?.filter((image) => now.image === '' || isSameImage(image, now.image));
  const newer = (mayHaveRun ?? [now.image]).find((image) => isNewer(image, next.image));
  return newer === undefined
    ? undefined
    : { consequence: `it could downgrade ${component}, because ${newer} may have run` };
}

function proxyRisk({ edit: { found, expected } }: Reversal): Risk | undefined {
  if (!/\bhttps?_proxy\b/i.test(found.join()) || expected.length > 0) return undefined;
  return {
    consequence: 'the proxy would no longer be used, for example to pull images',
    advice:
      "To keep the proxy, add the API endpoint and the masters' addresses to NO_PROXY there. Then run `sudo systemctl daemon-reexec` and `sudo systemctl restart kubelet`.",
  };
}
