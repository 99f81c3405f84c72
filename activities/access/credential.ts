import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { type Check, good, warning, wrong } from '../../domain/check.ts';
import { isExpiringSoon, isTokenExpired, type OwnToken } from '../../domain/cluster/own-token.ts';
import { loadKubeconfig } from '../connections/api/kubeconfig.ts';
import { readOwnToken } from '../connections/api/own-token.ts';
import type { ClusterConnection } from '../connections/cluster.ts';

type Validity = Pick<OwnToken, 'from' | 'until'>;

/** Checks when the kubeconfig's credential expires. Returns no check if it never expires or is renewed externally. */
export async function checkCredential({ name, api }: ClusterConnection): Promise<Check[]> {
  const token = await readOwnToken(api);
  const validity = token ?? certificateValidity(api);
  if (!validity) return [];
  const what = `The worker's ${token ? 'token' : 'client certificate'}`;
  const end = validity.until.replace(/:\d\d\.\d+Z$/, 'Z');
  const why = token ? "The worker's log shows why it was not renewed. " : '';
  const remedy = `${why}\`cpr setup ${name}\` creates a new one.`;
  const now = new Date().toISOString();
  if (isTokenExpired(validity, now)) return [wrong('credential', `${what} expired at ${end}`, remedy)];
  if (isExpiringSoon(validity, now)) return [warning('credential', `${what} expires at ${end}`, remedy)];
  return [good('credential', `${what} is valid until ${end}`)];
}

/** An unreadable file is reported by the API check. */
function certificateValidity({ kubeconfig, context }: ClusterConnection['api']): Validity | undefined {
  try {
    const { certData, certFile } = loadKubeconfig(kubeconfig, context).getCurrentUser() ?? {};
    const pem = certData ? Buffer.from(certData, 'base64') : certFile && readFileSync(certFile);
    if (!pem) return undefined;
    const { validFromDate, validToDate } = new X509Certificate(pem);
    return { from: validFromDate.toISOString(), until: validToDate.toISOString() };
  } catch {
    return undefined;
  }
}
