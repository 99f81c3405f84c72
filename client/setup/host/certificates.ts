import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { mustRun } from '../../../lib/process.ts';
import { readIfExists } from '../files/replace-file.ts';
import { needsChange, type Step, upToDate, writeStep } from '../step.ts';
import { type HostFile, writeHostFile } from './files.ts';
import { TEMPORAL_USER } from './layout.ts';

/** A certificate and its key share one file, so that an interrupted renewal cannot leave a mismatched pair. */
interface Certificate extends Pick<HostFile, 'owner'> {
  name: string;
  /** The certificate is replaced if it is not for this host name. */
  host?: string;
  extensions: string[];
}

export interface Authority extends Certificate {
  issues: Certificate[];
}

const DAY_MS = 86_400_000;
const RENEW_DAYS = 60;

export const temporalAuthority: Authority = {
  name: 'temporal-ca',
  extensions: [],
  issues: [
    {
      name: 'temporal',
      host: 'localhost',
      owner: { user: 'root', group: TEMPORAL_USER },
      extensions: ['extendedKeyUsage=serverAuth,clientAuth'],
    },
    // The worker reads it as the owner, and the server through the group.
    {
      name: 'client',
      owner: { user: 'cpr', group: 'cpr-serve' },
      extensions: ['extendedKeyUsage=clientAuth'],
    },
  ],
};

/**
 * The CA for the approval page. Approvers' devices trust it, so it is separate from Temporal's CA and is
 * restricted to this host name.
 */
export function pageAuthority(host: string): Authority {
  const owner = { user: 'root', group: 'cpr-serve' };
  const noAddresses = 'excluded;IP:0.0.0.0/0.0.0.0,excluded;IP:::/::';
  return {
    name: 'page-ca',
    host,
    extensions: [`nameConstraints=critical,permitted;DNS:${host},${noAddresses}`],
    issues: [{ name: 'page', host, owner, extensions: ['extendedKeyUsage=serverAuth'] }],
  };
}

/** Creates or renews NAME.pem for a CA and what it issues, and NAME.crt with only the CA's certificate. */
export async function certificateSteps(directory: string, ca: Authority, now: number): Promise<Step[]> {
  const caFile = join(directory, `${ca.name}.pem`);
  const caStep = await certificateStep(
    caFile,
    (found) => problemOf(found, ca, now),
    () => issue(caFile, ca),
  );
  const issuer = needsChange(caStep) ? undefined : new X509Certificate(await readFile(caFile));
  const issued = ca.issues.map((wanted) => {
    const path = join(directory, `${wanted.name}.pem`);
    const check = (found: X509Certificate) =>
      issuer && found.verify(issuer.publicKey) ? problemOf(found, wanted, now) : 'its CA has changed';
    return certificateStep(path, check, () => issue(path, wanted, caFile));
  });
  return [caStep, await publishStep(caFile, issuer), ...(await Promise.all(issued))];
}

async function certificateStep(
  path: string,
  check: (found: X509Certificate) => string | undefined,
  apply: Step['apply'],
): Promise<Step> {
  const pem = await readIfExists(path);
  if (!pem) return writeStep(path, false, [], apply);
  const found = parsePair(pem);
  const problem = found ? check(found) : 'not a certificate with its key';
  return problem === undefined ? upToDate(path) : writeStep(path, true, [problem], apply);
}

function parsePair(pem: Buffer): X509Certificate | undefined {
  try {
    const certificate = new X509Certificate(pem);
    return certificate.checkPrivateKey(createPrivateKey(pem)) ? certificate : undefined;
  } catch {
    return undefined;
  }
}

function problemOf(found: X509Certificate, { host }: Certificate, now: number): string | undefined {
  if (host !== undefined && !found.checkHost(host)) return `not valid for ${host}`;
  if (found.validToDate.getTime() - now > RENEW_DAYS * DAY_MS) return undefined;
  return `valid only until ${found.validToDate.toISOString().slice(0, 10)}`;
}

async function publishStep(caFile: string, unchanged: X509Certificate | undefined): Promise<Step> {
  const path = caFile.replace(/\.pem$/, '.crt');
  const current = (await readIfExists(path))?.toString('utf8');
  if (unchanged && current === unchanged.toString()) return upToDate(path);
  return writeStep(path, current !== undefined, [], async () =>
    writeHostFile({ path }, new X509Certificate(await readFile(caFile)).toString()),
  );
}

/** Without `caFile`, creates a CA. */
async function issue(
  path: string,
  { name, host, owner, extensions }: Certificate,
  caFile?: string,
): Promise<void> {
  const role = caFile
    ? ['basicConstraints=critical,CA:FALSE', 'keyUsage=critical,digitalSignature']
    : ['basicConstraints=critical,CA:TRUE,pathlen:0', 'keyUsage=critical,keyCertSign'];
  const names = host === undefined ? [] : [`subjectAltName=DNS:${host}`];
  const { stdout } = await mustRun(
    [
      ['openssl', 'req', '-x509', '-config', '/dev/null', '-subj', `/CN=cpr ${name}`],
      ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-noenc', '-keyout', '-'],
      caFile ? ['-CA', caFile, '-CAkey', caFile, '-days', '365'] : ['-days', '3650'],
      [...role, ...names, ...extensions].flatMap((extension) => ['-addext', extension]),
    ].flat(),
  );
  await writeHostFile({ path, owner, mode: owner ? 0o440 : 0o400 }, stdout);
}
