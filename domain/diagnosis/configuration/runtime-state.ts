import { isCrioStorageError } from '../../cluster/host/error-classes.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { hasOwnFiles } from '../../platform/index.ts';
import { shellWord } from '../../shell.ts';
import type { Explanation } from '../definition.ts';

/** Faults in what the runtime stores. */
export function explainRuntimeState(
  master: MasterObservation,
  error: string,
  observation: Observation,
): Partial<Explanation> | undefined {
  if (valueOf(master.host)?.units.runtime.name !== 'crio') return explainContainerd(master.name, error);
  if (!isCrioStorageError(error)) return undefined;
  const obstacle = whyNotWiped(master, observation);
  return {
    misconfiguration: { kind: 'storage-damaged', unit: 'crio' },
    headline: `CRI-O's storage on ${master.name} is damaged`,
    sentence: `CRI-O on ${master.name} cannot create containers, because its storage of images is damaged`,
    fix: `${obstacle ? `cpr does not wipe it, because ${obstacle}. ` : ''}Make sure that the node can pull every image again, and drain it if you can. Then wipe the storage, on one master at a time.`,
    commands: [
      'sudo systemctl stop kubelet',
      'sudo crictl --timeout 2m rmp -fa',
      'sudo systemctl stop crio',
      'sudo crio wipe -f',
      // That deletes only the images of existing containers, so the damaged layers would stay.
      'sudo umount -R /var/lib/containers/storage/overlay',
      "sudo sh -c 'rm -rf /var/lib/containers/storage/overlay*'",
      'sudo systemctl start kubelet',
    ],
  };
}

/** Undefined if every image is known to be available, and the registry cannot depend on this master alone. */
export function whyNotWiped(
  { unavailableImages }: MasterObservation,
  observation: Observation,
): string | undefined {
  if (hasOwnFiles(observation)) return 'it does so only on OpenShift';
  if (observation.masters.length === 1) return 'this is the only master, and its registry may depend on it';
  if (!unavailableImages) return 'the images were not checked';
  if (!unavailableImages.known) return `the images could not be checked: ${unavailableImages.why}`;
  const [first] = unavailableImages.value;
  return first && `${first.image} cannot be pulled again: ${first.error}`;
}

/** No runbook repairs these, because the images may exist nowhere else. */
function explainContainerd(node: string, error: string): Partial<Explanation> | undefined {
  const [, image] = /failed to get sandbox image "([^"]+)"/.exec(error) ?? [];
  if (image)
    return {
      headline: `${node} lacks the sandbox image`,
      sentence: `no pod can start on ${node}, because the sandbox image ${image} is not on the node and could not be pulled`,
      fix: 'Restore access to its registry, or export the image on another node and import it here.',
      commands: [`sudo crictl pull ${shellWord(image)}`, 'sudo ctr -n k8s.io images import pause.tar'],
    };
  const fault = storageFault(node, error);
  if (!fault) return undefined;
  return {
    ...fault,
    fix: 'Make sure that the node can pull or import every image again. Then move its data aside, and reboot.',
    commands: [
      'sudo systemctl stop kubelet containerd',
      // The directory itself is often a mount point.
      "sudo sh -c 'cd /var/lib/containerd && mkdir old && mv io.* old'",
      'sudo reboot',
    ],
  };
}

export function isStorageError(error: string): boolean {
  return isCrioStorageError(error) || storageFault('', error) !== undefined;
}

function storageFault(node: string, error: string): Pick<Explanation, 'headline' | 'sentence'> | undefined {
  if (/failed to reserve \w+ name.* is reserved for/.test(error) && error.includes('failed to recover state'))
    return {
      headline: `containerd's database on ${node} is inconsistent`,
      sentence: `containerd on ${node} cannot start, because its database has the same name for two sandboxes or containers`,
    };
  if (/content digest \S+ not found|missing parent .*bucket|failed to stat parent/.test(error))
    return {
      headline: `containerd on ${node} has lost image data`,
      sentence: `containerd on ${node} cannot create containers, because the layers or snapshots of images that it lists are missing from its store`,
    };
  const corrupt =
    /Page expected to be|invalid (freelist page|page type|database)|page \d+ already freed|freepages: failed/;
  if (!corrupt.test(error)) return undefined;
  return {
    headline: `containerd's database on ${node} is corrupt`,
    sentence: `containerd on ${node} cannot open its metadata database, which a power loss can damage`,
  };
}
