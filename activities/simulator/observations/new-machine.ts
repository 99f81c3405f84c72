import type { MasterSettings, NewMachine } from '../../../domain/cluster/host/new-machine.ts';
import { components } from '../../../domain/cluster/host/programs.ts';

const version = 'v1.34.3';

export function defaultSettings(address: string): MasterSettings {
  return {
    version,
    images: components.map((component) => `registry.k8s.io/${component}`),
    address,
    ports: { api: 6443, client: 2379, peer: 2380 },
    directories: {
      data: '/var/lib/etcd',
      wal: '/var/lib/etcd/member/wal',
      certificates: '/etc/kubernetes/pki',
    },
    endpoint: 'api.example.net:6443',
    cgroupDriver: 'systemd',
    allowsSwap: false,
    requiredPaths: [],
    otherManifests: [],
  };
}

export function blankMachine(hostname: string, address: string): NewMachine {
  return {
    id: 'b1'.repeat(32),
    hostname,
    addresses: [address],
    sourceAddress: address,
    state: [],
    missingPrograms: [],
    missingPaths: [],
    missingImages: [],
    versions: { kubeadm: version, kubelet: version },
    hasSwap: false,
    freeBytes: 40 * 2 ** 30,
    clockAheadMs: 0,
    preflight: [],
    ports: {},
  };
}
