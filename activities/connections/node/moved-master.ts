import { isIP } from 'node:net';
import type { CommandResult } from '../../../lib/command-limits.ts';
import { createBudget } from '../api/budget.ts';
import { withApi } from '../api/cluster-api.ts';
import { type CommandLimits, lastLine } from '../bounded-command.ts';
import { type ClusterConnection, masterOf } from '../cluster.ts';
import { listMachines } from '../objects/platform-reads.ts';
import { readNode } from '../objects/reads.ts';
import type { ClassifiedResult, SshLimits } from './run-ssh.ts';
import { classifyScriptError, readValues } from './script-result.ts';
import type { NodeTransport } from './transport.ts';

/** Tracks a master's candidate addresses, and where it was found after an address change. */
export interface MasterAddresses {
  /** The last known address, or else the inventory's. Throws `UnknownNode`. */
  first(node: string): string;
  /**
   * Yields all addresses except `tried`, most likely first. Addresses from the API are omitted if it does not respond
   * in time.
   */
  others(
    node: string,
    tried: string,
    limits: Pick<CommandLimits, 'signal' | 'timeoutMs'>,
  ): AsyncIterable<string>;
  /** Records whether the master responded at this address. */
  note(node: string, address: string, isThere: boolean): void;
}

/** Cached per process, so that the next script does not wait for the old address to time out. */
const lastFound = new Map<string, string>();

/** Each address costs a connection attempt. */
const MAX_ADDRESSES = 3;
/** Four calls are needed. The rest allow failover through one of three masters if the endpoint is also down. */
const budgetLimits = { apiCalls: 30, bytes: 8 * 1024 * 1024 };

export function createMasterAddresses(
  cluster: ClusterConnection,
  { findAddresses, moved = lastFound }: { findAddresses?: FindAddresses; moved?: Map<string, string> },
): MasterAddresses {
  const keyOf = (node: string) =>
    JSON.stringify([cluster.name, cluster.api.kubeconfig, node, masterOf(cluster, node).address]);
  return {
    first: (node) => moved.get(keyOf(node)) ?? masterOf(cluster, node).address,
    async *others(node, tried, { signal, timeoutMs }) {
      const { address } = masterOf(cluster, node);
      if (address !== tried) yield address;
      const either = AbortSignal.any([AbortSignal.timeout(timeoutMs), ...(signal ? [signal] : [])]);
      const found = await findAddresses?.(node, either).catch(() => signal?.throwIfAborted());
      for (const next of found ?? []) if (next !== tried && next !== address) yield next;
    },
    note(node, address, isThere) {
      if (isThere && address !== masterOf(cluster, node).address) moved.set(keyOf(node), address);
      else if (isThere || moved.get(keyOf(node)) === address) moved.delete(keyOf(node));
    },
  };
}

type SendTo = (address: string, limits: SshLimits) => Promise<ClassifiedResult>;

/**
 * Tries each address in turn until the script starts on the right machine. Once started there, it is never sent again,
 * whatever the outcome. If it starts nowhere, returns the first address's result with the errors from all addresses.
 * All attempts and the search for addresses share one script timeout.
 */
export async function sendToMaster(
  addresses: MasterAddresses,
  { node, limits }: { node: string; limits: SshLimits },
  sendTo: SendTo,
): Promise<ClassifiedResult> {
  const deadline = Date.now() + limits.timeoutMs;
  const remaining = () => ({ ...limits, timeoutMs: Math.max(deadline - Date.now(), 1) });
  const attempt = async (address: string) => {
    const { take } = limits;
    let taken = false;
    const watched = take && {
      take: (chunk: Buffer) => {
        taken = true;
        return take(chunk);
      },
    };
    const end = await sendTo(address, { ...remaining(), ...watched });
    // A script prints its start marker before it does anything else.
    const begun = taken || /^@@cpr-begin /m.test(end.stdout);
    const isThere = begun && !isOtherMachine(end);
    const isElsewhere = !isThere && (begun || hasNoResponse(end));
    if (isThere || isElsewhere) addresses.note(node, address, isThere);
    return { end, isThere, isElsewhere };
  };
  const firstAddress = addresses.first(node);
  const { end, isElsewhere } = await attempt(firstAddress);
  if (!isElsewhere) return end;
  const errors = [end.stderr.trim()];
  let { reason } = end;
  for await (const address of addresses.others(node, firstAddress, remaining())) {
    if (Date.now() >= deadline) break;
    const other = await attempt(address);
    if (other.isThere) return other.end;
    errors.push(`at ${address}: ${describeFailure(other.end)}`);
    // The reason remains `NoResponse` only if none of the master's addresses responded.
    if (reason === 'NoResponse') reason = other.end.reason ?? 'ConnectionFailed';
  }
  return { ...end, ...(reason && { reason }), stderr: errors.filter((error) => error !== '').join('; ') };
}

function describeFailure(end: CommandResult): string {
  if (isOtherMachine(end)) return 'a different machine responded';
  return lastLine(end.stderr) || (end.cut ?? 'no response');
}

/** 255 is the exit code of ssh itself. Any other code, such as from a denied sudo, comes from the right machine. */
function hasNoResponse({ code, cut }: CommandResult): boolean {
  return code === 255 || cut !== undefined;
}

/** `cpr::expect_node` found a different node name and did nothing: the address now belongs to another machine. */
function isOtherMachine({ stdout }: CommandResult): boolean {
  const [, encoded = ''] = /^@@cpr-result \S+ \S+ \S+ precondition (\S*)\r?$/m.exec(stdout) ?? [];
  return classifyScriptError(readValues(encoded) ?? {}).reason === 'WrongNodeName';
}

/** Finds other addresses for a master that does not respond at its inventory address. Throws only on abort. */
export type FindAddresses = (node: string, signal?: AbortSignal) => Promise<string[]>;

/** Reads the addresses from the API: first the Node's, then its Machine's. */
export function findAddressesInCluster(
  cluster: ClusterConnection,
  transport: Pick<NodeTransport, 'dial'>,
): FindAddresses {
  return async (node, signal) => {
    try {
      const addresses = await withApi(
        { cluster, transport, signal },
        async (api) => {
          const { status } = await readNode(api, node);
          // Without a Machine, or permission to read it, only the Node's addresses are available.
          const machines = (await listMachines(api).catch(() => undefined)) ?? [];
          const own = machines.filter((machine) => machine.status?.nodeRef?.name === node);
          return [status, ...own.map((machine) => machine.status)].flatMap((one) => one?.addresses ?? []);
        },
        { budget: createBudget(budgetLimits) },
      );
      // The API accepts any text as an address, and ssh passes it to a shell if a ProxyCommand is configured.
      const internal = addresses.flatMap(({ type, address = '' }) =>
        type === 'InternalIP' && isIP(address) !== 0 ? [address] : [],
      );
      return [...new Set(internal)].slice(0, MAX_ADDRESSES);
    } catch {
      signal?.throwIfAborted();
      return [];
    }
  };
}
