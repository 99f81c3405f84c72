import { type ClientConnectConfig, loadClientConnectConfig } from '@temporalio/envconfig';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { adviceOnKey } from '../../domain/did-you-mean.ts';
import { findProfile, type ProfileSearch, selectedProfile, type WrittenProfile } from './temporal-file.ts';

export interface TemporalProfile extends ClientConnectConfig {
  name: string;
  /** For messages: "profile prod from the inventory". */
  label: string;
  /** The `temporal` CLI invocation for the same server: `temporal --profile prod`. */
  cli: string;
  /** One warning per setting that the `temporal` CLI uses but `cpr` ignores. */
  ignored: string[];
  /** Why localhost is used when no server is configured. */
  assumed?: string;
}

/** Reads connection settings from one `temporal.toml` profile and `TEMPORAL_*`. Other profiles are not validated. */
export function readTemporalProfile(search: ProfileSearch): TemporalProfile {
  const { env } = search;
  const found = findProfile(search);
  const written = found && 'settings' in found ? found : undefined;
  // With an explicit server address, the inventory's profile need not exist.
  const used = written ? search : { ...search, inventoryProfile: undefined };
  const name = profileName(used);
  const { connectionOptions, namespace } = loadClientConnectConfig({
    ...sourceOf(name, written),
    overrideEnvVars: variablesIn(env),
  });
  const address = addressIn(connectionOptions, namespace, search);
  return {
    connectionOptions: address ? { ...connectionOptions, address } : connectionOptions,
    ...(namespace ? { namespace } : {}),
    name,
    label: written ? profileLabel(search) : 'no profile',
    cli: cliFor(used),
    ignored: ignoredIn(written?.settings ?? {}, env),
    ...(address || search.address ? {} : { assumed: whyAssumed(found) }),
  };
}

function whyAssumed(found: ReturnType<typeof findProfile>): string {
  return found && 'assumed' in found ? found.assumed : 'no server is configured';
}

function sourceOf(name: string, written: WrittenProfile | undefined) {
  if (!written) return { disableFile: true };
  refuseUnknownKeys(name, written);
  return { profile: name, configSource: { data: written.text } };
}

/** The `temporal` CLI reads the same file and environment variables. */
function cliFor({ profile, inventoryProfile, address, env }: ProfileSearch): string {
  const chosen = profile || (env['TEMPORAL_PROFILE'] ? undefined : inventoryProfile);
  const words = ['temporal'];
  if (chosen) words.push(`--profile ${chosen}`);
  if (address) words.push(`--address ${address}`);
  return words.join(' ');
}

function addressIn(
  { address, apiKey, tls }: ClientConnectConfig['connectionOptions'],
  namespace = 'default',
  search: ProfileSearch,
): string | undefined {
  if (!address && !search.address && (apiKey || tls))
    throw new Error('it has credentials or TLS settings but no address');
  // Same substitution as the `temporal` CLI.
  return address?.replaceAll('${namespace}', namespace);
}

export function profileName(search: ProfileSearch): string {
  return selectedProfile(search) || search.inventoryProfile || 'default';
}

function profileLabel(search: ProfileSearch): string {
  const label = `profile ${profileName(search)}`;
  if (search.profile) return label;
  if (selectedProfile(search)) return `${label} from TEMPORAL_PROFILE`;
  return search.inventoryProfile ? `${label} from the inventory` : label;
}

/** The `temporal` CLI still accepts these legacy names, and they take precedence. */
const legacyVariables = {
  TEMPORAL_TLS_CERT: 'TEMPORAL_TLS_CLIENT_CERT_PATH',
  TEMPORAL_TLS_CERT_DATA: 'TEMPORAL_TLS_CLIENT_CERT_DATA',
  TEMPORAL_TLS_KEY: 'TEMPORAL_TLS_CLIENT_KEY_PATH',
  TEMPORAL_TLS_KEY_DATA: 'TEMPORAL_TLS_CLIENT_KEY_DATA',
  TEMPORAL_TLS_CA: 'TEMPORAL_TLS_SERVER_CA_CERT_PATH',
  TEMPORAL_TLS_CA_DATA: 'TEMPORAL_TLS_SERVER_CA_CERT_DATA',
};

function variablesIn(env: NodeJS.ProcessEnv): Record<string, string> {
  const older = Object.entries(legacyVariables).map(
    ([name, usual]) => [usual, env[name] || undefined] as const,
  );
  return Object.fromEntries([...Object.entries(env), ...older].filter(isSet));
}

function isSet(entry: readonly [string, string | undefined]): entry is [string, string] {
  return entry[1] !== undefined;
}

const profileKeys = ['address', 'namespace', 'api_key', 'tls', 'grpc_meta', 'codec', 'authority', 'oauth'];
const tlsKeys = [
  'disabled',
  'server_name',
  'disable_host_verification',
  ...['client_cert', 'client_key', 'server_ca_cert'].flatMap((one) => [`${one}_path`, `${one}_data`]),
];

function refuseUnknownKeys(name: string, { path, text, settings }: WrittenProfile): void {
  const tables: [string, Record<string, unknown>, string[]][] = [
    [`profile.${name}`, settings, profileKeys],
    [`profile.${name}.tls`, fieldsOf(settings['tls']) ?? {}, tlsKeys],
  ];
  for (const [table, fields, known] of tables) {
    const unknownKey = Object.keys(fields).find((key) => !known.includes(key));
    if (unknownKey === undefined) continue;
    const advice = adviceOnKey(unknownKey, known);
    const line = text.split('\n').findIndex((each) => each.trim().startsWith(unknownKey)) + 1;
    throw new Error(`${path}:${line}: unknown key '${unknownKey}' in ${table}; ${advice}`);
  }
}

function ignoredIn(
  { tls, codec, authority, oauth }: Record<string, unknown>,
  env: NodeJS.ProcessEnv,
): string[] {
  const isUnchecked = fieldsOf(tls)?.['disable_host_verification'] === true;
  const hasCodec =
    codec !== undefined || Boolean(env['TEMPORAL_CODEC_ENDPOINT'] || env['TEMPORAL_CODEC_AUTH']);
  return [
    (isUnchecked || env['TEMPORAL_TLS_DISABLE_HOST_VERIFICATION'] === 'true') &&
      'disable_host_verification has no effect: the certificate must be valid for the address or tls.server_name',
    oauth !== undefined && 'oauth has no effect: the profile needs an api_key or a client certificate',
    authority !== undefined && 'authority has no effect',
    hasCodec &&
      'codec has no effect: cpr stores its payloads in Temporal unencrypted, and runs cannot read those that the `temporal` CLI encodes',
  ].filter((warning) => warning !== false);
}
