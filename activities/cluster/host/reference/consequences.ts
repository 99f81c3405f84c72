import type { Difference, Reference } from '../../../../domain/cluster/host/differences.ts';
import { isComponent } from '../../../../domain/cluster/host/programs.ts';
import { hostPathOf, settingsOf } from '../changes/manifest-settings.ts';
import { isNewer, isSameImage } from '../changes/rollback-blocker.ts';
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

export function riskOf(reversal: Reversal, sources: Sources): Risk {
  return (
    emptyClusterRisk(reversal, sources) ??
    dataRisk(reversal, sources) ??
    imageRisk(reversal, sources) ??
    encryptionKeyRisk(reversal, sources) ??
    securityRisk(reversal, sources) ??
    proxyRisk(reversal) ??
    {}
  );
}

/** A key is often rotated with a file of a similar name, which must not be taken for a misspelling. */
function encryptionKeyRisk({ file, current, reverted }: Reversal, { missing }: Sources): Risk | undefined {
  if (file.role !== 'manifest' || !file.readBy.includes('kube-apiserver')) return undefined;
  const [used, restored] = [current, reverted].map((text) =>
    hostPathOf(settingsOf('kube-apiserver', text), 'encryption-provider-config'),
  );
  if (!used || !restored || used === restored || missing.has(used)) return undefined;
  return {
    consequence: `data that was encrypted with the keys in ${used} could become unreadable`,
    advice: `To keep those keys, correct ${used} instead.`,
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
function emptyClusterRisk({ file, origin, reverted }: Reversal, { settings }: Sources): Risk | undefined {
  const isEtcd = file.role === 'manifest' && file.readBy.includes('etcd');
  // A record is a reference only if its own data directory has data.
  if (!isEtcd || origin === 'record' || settings.etcdData.length > 0) return undefined;
  if (settingsOf('etcd', reverted).flags.get('initial-cluster-state') === 'existing') return undefined;
  return {
    consequence: 'no etcd data was found on this master, so etcd could start a new, empty cluster',
    advice: "If etcd's disk is only unmounted, mount it. If the data is lost, restore a backup.",
  };
}

function dataRisk({ file, current, reverted }: Reversal, { settings }: Sources): Risk | undefined {
  if (file.role !== 'manifest' || !file.readBy.includes('etcd')) return undefined;
  const [now, then] = [current, reverted].map((text) => settingsOf('etcd', text));
  const [used, restored] = [now!, then!].map((pod) => hostPathOf(pod, 'data-dir'));
  if (now!.flags.get('wal-dir') !== then!.flags.get('wal-dir'))
    return { consequence: "it would change the location of etcd's WAL" };
  // If the current manifest does not show which data directory it uses, any other directory may hold newer data.
  const other = settings.etcdData.find((one) => one !== restored && (used === undefined || one === used));
  if (then!.isPartial || used === restored || other === undefined) return undefined;
  return {
    consequence: `etcd would use the data in ${restored}, and not that in ${other}, which may be the one that you want`,
    advice: `To use ${other}, set --data-dir, and both the mountPath and the hostPath of the volume etcd-data, to it.`,
  };
}

function imageRisk({ file, current, reverted }: Reversal, { settings }: Sources): Risk | undefined {
  const component = file.role === 'manifest' ? file.readBy.find(isComponent) : undefined;
  if (!component) return undefined;
  const [now = '', then = ''] = [current, reverted].map((text) => settingsOf(component, text).image);
  if (now === then) return undefined;
  // Only an image that is on the node can have run.
  const mayHaveRun = settings.images?.filter((image) => now === '' || isSameImage(image, now)) ?? [now];
  const newer = mayHaveRun.find((image) => isNewer(image, then));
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
