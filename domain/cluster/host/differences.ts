import type { Program } from './programs.ts';

/** How a master's files differ from what they should be. Source: `activities/cluster/host/reference/`. */
export interface MasterDifferences {
  items: Difference[];
  /** Why some files could not be compared. */
  incomplete?: string;
  /** On OpenShift, the rendered MachineConfig on the node. */
  machineConfig?: {
    name: string;
    /** The MachineConfig that the daemon last began to apply, if that is another one. */
    updatingTo?: string;
    /** Those of its files that the kubelet or the runtime reads. */
    files: string[];
  };
}

/** Where the expected content comes from. With `defaults`, most differences are deliberate. */
export type Reference =
  | 'record'
  | 'installer'
  | 'machine config'
  | 'revision'
  | 'last working pod'
  | 'another master'
  | 'package'
  | 'copy'
  | 'certificates'
  | 'nearest valid file'
  | 'defaults';

/** One setting, block or whole file that can be reverted by itself. A difference is not necessarily a fault. */
export interface Difference {
  /** The ID stays the same when other parts of the file change. */
  id: string;
  path: string;
  /** The hash of the file's current content, or `missing`. */
  sha256: string;
  readBy: Program[];
  /** When the file was last written, by the node's clock. Absent if it is missing. */
  at?: string;
  reference: Reference;
  /** The number of the static pod's revision, if that is the reference. */
  revision?: number;
  /** `tuned`: a number other than a port has changed. */
  change: 'changed' | 'removed' | 'added' | 'tuned';
  /** A flag, or the path of a key: `--etcd-servers`, `spec.hostNetwork`. Absent for a whole file. */
  setting?: string;
  line?: number;
  /** The lines on the node and in the reference, redacted. Both are empty for a whole file. */
  found: string[];
  expected: string[];
  /** What is wrong with the file because of this difference, whatever the logs say: `is missing`. */
  defect?: string;
  /** A property of the whole file that is unusual, but may be deliberate: `is not valid for 10.0.0.1`. */
  doubt?: string;
  /** `new`: the pod last worked without it. `deliberate`: it worked with it, or a healthy master has it too. */
  history?: 'new' | 'deliberate';
  /** Text that identifies an error as caused by this difference, in addition to the words in its lines. */
  symptoms?: string[];
  /** How cpr would revert it, as a clause: `kubeadm issues a new certificate and key`. Absent if it cannot. */
  correction?: string;
  /** What reverting it would risk, as a clause. It is then only reverted if a person chooses that. */
  consequence?: string;
  /** What a person can do instead, in complete sentences. */
  advice?: string;
  /** What the user chose for this difference. It comes from the request, not from the observation. */
  choice?: 'keep' | 'revert';
}

/** The smallest set of a master's differences that explains its failure. */
export interface Blame {
  blamed: Difference[];
  /** The remaining differences, which a repair does not revert. */
  others: Difference[];
  /** A file has a defect, or an error points to the difference. Otherwise it is only the most likely one. */
  isCertain: boolean;
}

/** The usual value of `correction`: only the differing setting is reverted. */
export const onlyThis = 'only this is changed';

/** The `setting` of a line that has no key or flag. */
export const unnamedSetting = 'a line';

export const referenceNames: Record<Reference, string> = {
  record: 'the last known good file',
  installer: "kubeadm's configuration",
  'machine config': "the node's MachineConfig",
  revision: 'the installed revision',
  'last working pod': 'the last working pod',
  'another master': 'a healthy master',
  package: "the package's file",
  copy: 'a copy on the node',
  certificates: "the cluster's certificates",
  'nearest valid file': 'the nearest valid file',
  defaults: 'the default',
};

/** Whether the difference is a missing etcd manifest. Reverting it starts a member that someone may have stopped. */
export function isMissingEtcdManifest({ path, sha256 }: Difference): boolean {
  return sha256 === 'missing' && /\/etcd(-pod)?\.yaml$/.test(path);
}
