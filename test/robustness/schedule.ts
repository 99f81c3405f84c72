import { createHash } from 'node:crypto';
import { predictableFaultsOf } from '../../lab/faults/index.ts';
import { MASTERS } from '../../lab/settings.ts';
import { KUBERNETES_MINORS, type KubernetesMinor } from '../../lib/lab-variants.ts';

const DRAWN_DISRUPTIONS = [
  'kill-worker',
  'kill-temporal',
  'cut-ssh',
  'partition',
  'reboot',
  'fill-disk',
  'abort',
  'interrupt-worker',
] as const;

/** `second-fault` kills the worker, and a master loses power while the worker is down. */
export const DISRUPTIONS = [...DRAWN_DISRUPTIONS, 'second-fault'] as const;

export interface Disruption {
  kind: (typeof DISRUPTIONS)[number];
  node: string;
  /** Selects a step of the first approved plan: 0 is the first, and 0.99 the last. */
  position: number;
  /** From the start of that step. */
  delayMs: number;
  seconds: number;
}

export const RANDOM_EDIT = 'random-edit';
/** The machine is gone for good, so only a blank one can take its place. */
export const LOST_MASTER = 'node-lost';

export interface InjectedFault {
  name: string;
  node: string;
  /** Selects the mistake of a random edit. */
  seed?: number;
}

export interface Round {
  mode: 'site' | 'rescue';
  faults: InjectedFault[];
  disruption?: Disruption;
  /** How long the screens may offer nothing that helps. */
  patienceMs?: number;
}

export interface Schedule extends Round {
  seed: number;
  kubernetes: KubernetesMinor;
  masters: 1 | 3;
}

/** Consecutive seeds share a lab, which takes a minute to start. */
const ROUNDS_PER_LAB = 4;

/**
 * The rounds of a lab with three masters, and then of one with a single master. The order is fixed, so that a short
 * campaign has every kind. A random edit or a lost master comes late, because the repair may change the lab for good.
 */
const KINDS = [
  ['faults', 'second-fault', RANDOM_EDIT, LOST_MASTER],
  ['faults', 'second-fault', 'faults', RANDOM_EDIT],
].flat();

/** Faults are injected in this order, because each needs what a later one breaks. */
const LAYERS = [
  /^certificates-expiring$/,
  /^etcd-(no-space|full)/,
  /^etcd-learner-left$/,
  /^(etcd|power-cut)-/,
  /^certificates-expired/,
  /^kubelet-certificate-/,
  /^(kubelet|runtime)-/,
  /^(ssh|node)-/,
];

export const layerOf = ({ name }: { name: string }) => LAYERS.findIndex((layer) => layer.test(name));

export const cutsAccess = (fault: InjectedFault) => layerOf(fault) === LAYERS.length - 1;

/** Pairs that the lab cannot inject, or whose second fault undoes the first. */
const CONFLICTS = [
  /^certificates-\S+ certificates-/,
  /^(etcd|power-cut)-\S+ certificates-expired$/,
  /^etcd-(no-space|full)\S* power-cut-/,
  /^etcd-learner-left etcd-split$/,
  /^certificates-expired-after-shutdown kubelet-(hung|certificate)/,
];

function canCombine(first: InjectedFault, second: InjectedFault): boolean {
  if (CONFLICTS.some((pair) => pair.test(`${first.name} ${second.name}`))) return false;
  const isSameNode = first.node === second.node;
  if (layerOf(first) === layerOf(second)) return !isSameNode && /^(kubelet|runtime)-/.test(first.name);
  // Without a certificate, the kubelet has no process that could hang.
  return !(isSameNode && first.name.startsWith('kubelet-certificate-') && second.name === 'kubelet-hung');
}

/** Everything that is random about a round. */
export function scheduleOf(seed: number): Schedule {
  let draws = 0;
  const random = () => createHash('sha256').update(`${seed}/${draws++}`).digest().readUInt32BE() / 2 ** 32;
  const pick = <T>(choices: readonly T[]) => choices[Math.floor(random() * choices.length)]!;
  const block = Math.floor(seed / ROUNDS_PER_LAB);
  const masters = block % 2 === 0 ? 3 : 1;
  const nodes = MASTERS.slice(0, masters);
  const drawFault = () => {
    const { name, onlyOn } = pick(predictableFaultsOf({ platform: 'kubeadm', masters: nodes }));
    return { name, node: onlyOn ?? pick(nodes) };
  };
  const kind = KINDS[seed % KINDS.length]!;
  const length = pick([1, 2, 2]);
  const drawFaults = (): InjectedFault[] => {
    const faults = Array.from({ length }, drawFault).toSorted((a, b) => layerOf(a) - layerOf(b));
    // An unreachable machine alone leads to no run that could be disrupted.
    if (faults.every(cutsAccess)) return drawFaults();
    return length === 1 || canCombine(faults[0]!, faults[1]!) ? faults : drawFaults();
  };
  const faults = [RANDOM_EDIT, LOST_MASTER].includes(kind)
    ? [{ name: kind, node: pick(nodes), ...(kind === RANDOM_EDIT && { seed: Math.floor(random() * 1e9) }) }]
    : drawFaults();
  const disruption: Disruption = {
    kind: pick(DRAWN_DISRUPTIONS),
    // The master under repair is the more interesting target.
    node: pick([faults[0]!.node, pick(nodes)]),
    position: random(),
    delayMs: pick([0, 200, 500, 1000]),
    seconds: pick([3, 10, 30]),
  };
  if (kind === 'second-fault') {
    disruption.kind = kind;
    disruption.node = pick(nodes.filter((node) => masters === 1 || node !== faults[0]!.node));
  }
  return {
    seed,
    kubernetes: KUBERNETES_MINORS[block % KUBERNETES_MINORS.length]!,
    masters,
    // Each kind alternates between the two.
    mode: (seed + Math.floor(seed / KINDS.length)) % 2 === 0 ? 'site' : 'rescue',
    faults,
    disruption,
  };
}

export function describeSchedule({ seed, kubernetes, masters, mode, faults, disruption }: Schedule): string {
  return [
    `Seed ${seed}: Kubernetes ${kubernetes}, ${masters === 1 ? 'one master' : 'three masters'}, ${mode}`,
    ...faults.map(({ name, node }) => `  fault       ${name} on ${node}`),
    ...(disruption ? [`  disruption  ${disruption.kind}`] : []),
  ].join('\n');
}
