import { parseLossless } from '../../../activities/cluster/etcd/parse/lossless.ts';
import { fieldsOf } from '../../../domain/approvals/input.ts';
import { isNodeName } from '../node-name.ts';
import type { Collected } from '../read/collect.ts';
import { objectsOf } from './objects.ts';

/** What must-gather-clean writes for every address with the replacement type `Static`. */
const placeholder = /xxx(?:\.xxx){3}|\[?xxxx(?::xxxx){7}\]?/;
/** With `Consistent`, an IPv6 address becomes a name, which is not valid between the brackets of a URL. */
const bracketedName = /\[(x+-ipv6-\d+-x+)\]/g;

type Fields = Record<string, unknown>;

/**
 * Makes an obfuscated must-gather usable. Members are matched with masters by address, so if obfuscation made
 * all addresses equal, each one is replaced with the name of its node. An address change cannot be detected
 * in that case.
 */
export function resolveObfuscation(collected: Collected, damaged: (what: string) => void): void {
  const { etcd } = collected;
  for (const [name, text] of etcd) etcd.set(name, text.replaceAll(bracketedName, '$1'));
  const nodes = objectsOf(collected, 'Node').flatMap(({ metadata }) => metadata?.name ?? []);
  if (nodes.some((name) => placeholder.test(name))) {
    etcd.clear();
    return damaged('node names: obfuscation made them equal; run must-gather-clean with the type Consistent');
  }
  renameInNodesAndMachines(collected);
  renameInPods(collected);
  if (placeholder.test(etcd.get('member_list') ?? '')) renameInResponses(etcd, nodes);
}

function renameInNodesAndMachines(collected: Collected): void {
  for (const { metadata, status } of objectsOf(collected, 'Node'))
    rename(status?.addresses, 'address', metadata?.name);
  for (const { status } of objectsOf(collected, 'Machine'))
    rename(status?.addresses, 'address', status?.nodeRef?.name);
}

function renameInPods(collected: Collected): void {
  for (const { spec, status } of objectsOf(collected, 'Pod')) {
    rename(status?.podIPs, 'ip', spec?.nodeName);
    // These variables list the addresses of all masters, which obfuscation has made identical.
    for (const variable of recordsIn(spec?.containers?.[0]?.env))
      if (placeholder.test(String(variable.value))) delete variable.value;
  }
}

function rename(list: unknown, field: string, node: string | undefined): void {
  for (const one of recordsIn(list))
    if (isNodeName(node) && placeholder.test(String(one[field]))) one[field] = node;
}

function renameInResponses(etcd: Collected['etcd'], nodes: string[]): void {
  const parse = (name: string) => parseOrNothing(etcd.get(name));
  const response = fieldsOf(parse('member_list'));
  if (!response) return;
  const members = recordsIn(response.members);
  for (const member of members) {
    const { name } = member;
    // A member that has not started has no name.
    if (!isNodeName(name)) continue;
    const host =
      nodes.find((node) => node === name) ?? nodes.find((node) => node.startsWith(`${name}.`)) ?? name;
    for (const key of ['peerURLs', 'clientURLs'])
      member[key] = [member[key] ?? []]
        .flat()
        .map((url) => (typeof url === 'string' ? url.replace(placeholder, host) : url));
  }
  etcd.set('member_list', JSON.stringify(response));
  const health = attributed(
    recordsIn(parse('endpoint_health')),
    members,
    recordsIn(parse('endpoint_status')),
  );
  if (health) etcd.set('endpoint_health', JSON.stringify(health));
  else etcd.delete('endpoint_health');
}

/**
 * Assigns each health result to a member. The results have no member ID, and etcdctl lists them in the order
 * in which they arrive. They can be assigned only if they all agree, or if the number of failures equals the
 * number of members without a status. Otherwise, returns undefined.
 */
function attributed(results: Fields[], members: Fields[], statuses: Fields[]): Fields[] | undefined {
  const started = members.filter(({ name }) => isNodeName(name));
  if (results.length !== started.length) return undefined;
  const responded = new Set(statuses.map(({ Status }) => fieldsOf(fieldsOf(Status)?.header)?.member_id));
  const silent = started.filter(({ ID }) => !responded.has(ID));
  const failed = results.filter(({ health }) => health !== true);
  if (![0, results.length, silent.length].includes(failed.length)) return undefined;
  const ordered = [...failed, ...results.filter(({ health }) => health === true)];
  const owners = [...silent, ...started.filter(({ ID }) => responded.has(ID))];
  for (const [index, { clientURLs }] of owners.entries())
    ordered[index]!.endpoint = (clientURLs as unknown[])[0];
  return ordered;
}

function parseOrNothing(text = ''): unknown {
  try {
    return parseLossless(text);
  } catch {
    return undefined;
  }
}

function recordsIn(list: unknown): Fields[] {
  return Array.isArray(list) ? list.map(fieldsOf).filter((one) => one !== undefined) : [];
}
