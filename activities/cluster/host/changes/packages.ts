import type { PackageChange } from '../../../../domain/cluster/host/changes.ts';
import { redact } from '../../../common/redact.ts';
import { linesOf } from '../../../connections/node/script-values.ts';

/** Parses lines of dpkg.log and dnf.rpm.log. dpkg logs local times, and `zone` is the node's offset: `+01:00`. */
export function parsePackages(log: string, zone: string, sinceMs: number): PackageChange[] {
  const lines = linesOf(log).map((line) => redact(line));
  return lines
    .flatMap((line, index) => fromDpkg(line, zone) ?? fromDnf(line, lines.slice(index)) ?? [])
    .filter(({ at }) => Date.parse(at) > sinceMs)
    .map((change) => Object.assign(change, { at: new Date(change.at).toISOString() }));
}

function fromDpkg(line: string, zone: string): PackageChange | undefined {
  const [, day, time, action, name, from = '', to = ''] =
    /^(\S+) (\S+) (install|upgrade|remove) ([^\s:]+)\S* (\S+) (\S+)$/.exec(line) ?? [];
  if (!name) return undefined;
  return {
    name,
    at: `${day}T${time}${zone}`,
    ...(action !== 'install' && { from }),
    ...(action !== 'remove' && { to }),
  };
}

/** dnf logs `Upgrade` with the new version, and later `Upgraded` with the old one. */
function fromDnf(line: string, following: string[]): PackageChange | undefined {
  const { at, action, name, version } = fieldsOfDnf(line);
  if (!name || action.endsWith('graded')) return undefined;
  if (action === 'Erase') return { name, at, from: version };
  const from = following
    .map(fieldsOfDnf)
    .find((one) => one.name === name && one.action === `${action}d`)?.version;
  return { name, at, ...(from && { from }), to: version };
}

function fieldsOfDnf(line: string) {
  const [, at = '', action = '', name = '', version = ''] =
    /^(\S+) \w+ (\w+): (\S+)-([^-]+-[^-]+)\.\w+$/.exec(line) ?? [];
  return { at, action, name, version };
}
