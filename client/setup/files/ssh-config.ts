import { ifDefined } from '../../../domain/if-defined.ts';
import { setupRefused } from '../error.ts';

/** User-supplied SSH settings for the masters. Undefined values use the `ssh` defaults. */
export interface SshSettings {
  identity?: string | undefined;
  /** As for `ssh -J`: `core@bastion.example:2222`, or several with commas. */
  jump?: string | undefined;
}

const madeBy = '# Made by `cpr setup ';

/** Self-contained, so that personal SSH settings never affect how a master is reached (docs/node-access.md). */
export function sshConfigText(
  cluster: string,
  masters: readonly string[],
  { identity, jump, knownHosts }: SshSettings & { knownHosts: string },
): string {
  const lines = [
    `${madeBy}${cluster}\`, which writes it again.`,
    ...masters.flatMap((name) => [`Host ${name}`, `  HostKeyAlias ${name}`]),
    ...(jump === undefined ? [] : [`Host ${masters.join(' ')}`, `  ProxyJump ${jump}`]),
    'Host *',
    ...(identity === undefined ? [] : [`  IdentityFile ${quoted(identity)}`, '  IdentitiesOnly yes']),
    `  UserKnownHostsFile ${quoted(knownHosts)}`,
    // The global file may list another cluster's master-0.
    '  GlobalKnownHostsFile /dev/null',
  ];
  return `${lines.join('\n')}\n`;
}

export function isOwnSshConfig(text: string): boolean {
  return text.startsWith(madeBy);
}

/** Reads the settings of an earlier setup. */
export function settingsIn(text: string): SshSettings {
  if (!isOwnSshConfig(text)) return {};
  const identity = /^ {2}IdentityFile "(.*)"$/m.exec(text)?.[1]?.replaceAll('%%', '%');
  const jump = /^ {2}ProxyJump (.*)$/m.exec(text)?.[1];
  return { ...ifDefined({ identity, jump }) };
}

/** Parses the jump hosts, nearest first. */
export function hopsIn(jump: string | undefined): { host: string; port: string }[] {
  return (jump?.split(',') ?? []).map((hop) => {
    const match = /^(?:[\w.-]+@)?([A-Za-z0-9][\w.-]*|\[[0-9a-f:]+\])(?::(\d{1,5}))?$/i.exec(hop);
    if (!match) {
      throw setupRefused(
        `'${hop}' is not a valid jump host.`,
        'Use `bastion.example`, `user@bastion.example:2222`, or a comma-separated list.',
      );
    }
    const [, host = '', port = '22'] = match;
    return { host: host.replace(/^\[|\]$/g, ''), port };
  });
}

/** ssh_config cannot escape quotes or line breaks inside a quoted value. */
function quoted(path: string): string {
  if (/["\n\r]/.test(path)) throw setupRefused(`ssh cannot use a path that contains quotes: ${path}`);
  return `"${path.replaceAll('%', '%%')}"`;
}
