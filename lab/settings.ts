import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { cacheDirectory } from '../lib/files.ts';

/** The lab's location on this machine, and the names used to find its resources after a crash. */
export interface LabSettings {
  name: string;
  /** Contains all of this lab's state. `lab down` removes it. */
  dir: string;
  /** Prefix of its cgroups and network namespaces. */
  prefix: string;
  /** The host's interface in the lab's network. */
  hostInterface: string;
  /** First three octets of its /24: the host is .1, and `KNOWN_NODES` start at .11. */
  subnet: string;
  /** Policy routing table, and the preference of its rule, that keep the lab's packets inside the lab. */
  routingTable: number;
  domain: string;
}

const DEFAULT_SUBNET = '10.78.0';
const FIRST_TABLE = 7000;

export const MASTERS = ['master-0', 'master-1', 'master-2'] as const;
/** Hosts the API endpoint. Not a cluster node. */
export const INFRA = 'infra';
/** The nodes of a lab with three masters. */
export const NODES = [...MASTERS, INFRA] as const;
/** Exists only after `lab up --worker`, but every lab reserves its name, address and SSH key. */
export const WORKER = 'worker-0';
/** Exist only with `--masters 5`. */
export const MORE_MASTERS = ['master-3', 'master-4'] as const;
/** In the order of their addresses. */
export const KNOWN_NODES = [...NODES, WORKER, ...MORE_MASTERS] as const;
/** The login user of OpenShift's nodes. */
export const LOGIN_USER = 'core';

/** Set `CPR_LAB_NAME` and `CPR_LAB_SUBNET` to run a second lab next to the first. */
export function labSettings(env: NodeJS.ProcessEnv = process.env): LabSettings {
  const name = checkedName(env['CPR_LAB_NAME'] || 'lab');
  return {
    name,
    dir: join(cacheDirectory(env), 'lab', name),
    prefix: `cpr-${name}`,
    hostInterface: `cpr-${name}0`,
    subnet: checkedSubnet(env['CPR_LAB_SUBNET'] || DEFAULT_SUBNET),
    routingTable: FIRST_TABLE + hashOf(name, 1000),
    domain: 'lab.test',
  };
}

export function addressOf(settings: LabSettings, node: string): string {
  const index = (KNOWN_NODES as readonly string[]).indexOf(node);
  if (index < 0) throw new Error(`The lab has no node ${node}. Its nodes are ${KNOWN_NODES.join(', ')}.`);
  return `${settings.subnet}.${11 + index}`;
}

/** The node that serves a kubeadm lab's API endpoint. A single master has a load balancer only if it is customized. */
export function endpointNode(masters: readonly string[], customized = false): string {
  return masters.length === 1 && !customized ? MASTERS[0] : INFRA;
}

export function apiIntName(settings: LabSettings): string {
  return `api-int.${settings.domain}`;
}

export function inventoryPath(settings: LabSettings): string {
  return join(settings.dir, 'clusters.yaml');
}

export function nodeDir(settings: LabSettings, node: string): string {
  return join(settings.dir, 'nodes', node);
}

/** The name becomes part of a network interface name, which is limited to 15 characters. */
function checkedName(text: string): string {
  if (/^[a-z][a-z0-9]{0,8}$/.test(text)) return text;
  throw new Error(
    `CPR_LAB_NAME: expected a lowercase letter and up to 8 more letters and digits, got ${text}.`,
  );
}

function hashOf(text: string, below: number): number {
  return createHash('sha256').update(text).digest().readUInt32BE() % below;
}

function checkedSubnet(text: string): string {
  const parts = text.split('.');
  const ok = parts.length === 3 && parts.every((part) => /^\d{1,3}$/.test(part) && Number(part) < 256);
  if (ok) return text;
  throw new Error(
    `CPR_LAB_SUBNET: expected the first three octets of a private /24, such as 10.78.0, got ${text}.`,
  );
}

/** etcdctl and etcdutl on a node, for the lab's own use. Not on the PATH of SSH sessions or node scripts. */
export const ETCD_TOOLS = '/opt/lab/images/bin';
