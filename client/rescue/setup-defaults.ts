import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { authoritiesIn } from '../../lib/pem.ts';
import { sharesAuthority } from './discovery/machine.ts';
import { parseDestination, type Route, settingsOf } from './ssh/routes.ts';
import { listRescues, type RescueRecord } from './state.ts';

/** Resolves aliases, because the SSH configuration that `cpr setup` writes does not include the user's. */
export async function sshSettingsOf(route: Route): Promise<RescueRecord['ssh']> {
  if (route.host === undefined) return {};
  const { user = [], identityfile = [], proxyjump = [] } = await settingsOf(route);
  // Several identity files are either ssh's defaults or alternatives that only ssh can choose from, so none
  // is saved.
  const identity = route.identity?.[0] ?? (identityfile.length === 1 ? identityfile[0] : undefined);
  const hops = (proxyjump[0]?.split(',') ?? []).map(async (hop) => {
    const hopRoute = parseDestination(hop.replace(/^(ssh:\/\/)?/, 'ssh://'), { sshConfig: route.sshConfig });
    const settings = await settingsOf(hopRoute);
    const [login, host = '', port] = ['user', 'hostname', 'port'].map((name) => settings[name]?.[0]);
    return `${login}@${host.includes(':') ? `[${host}]` : host}:${port}`;
  });
  return {
    user: user[0],
    identity: identity && resolve(identity.replace(/^~(?=\/)/, homedir())),
    jump: (await Promise.all(hops).catch(() => [])).join() || undefined,
  };
}

/** The SSH settings with which the cluster that has this CA bundle was rescued, if exactly one was. */
export async function rescuedWith(
  env: NodeJS.ProcessEnv,
  bundle: string,
): Promise<RescueRecord['ssh'] | undefined> {
  const authorities = authoritiesIn(bundle);
  // Ignore errors, because these settings are only defaults for setup.
  const rescues = await listRescues(env).catch(() => []);
  const [only, another] = rescues.filter(({ record }) => sharesAuthority(record, { authorities }));
  return another ? undefined : only?.record.ssh;
}
