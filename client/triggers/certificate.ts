import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { Server } from 'node:https';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import type { Triggers } from '../../worker/config/site.ts';
import type { Logger } from '../../worker/logger.ts';
import { failure } from '../failure.ts';

type Files = Pick<Triggers, 'certificate' | 'key' | 'clientAuthorities'>;

/** Throws `BadConfiguration` if the files are unreadable or do not match. */
export async function readCertificate(files: Files): Promise<SecureContextOptions> {
  const { certificate, key, clientAuthorities } = files;
  const pem = {
    cert: await read('certificate', certificate),
    key: await read('key', key),
    ...(clientAuthorities === undefined ? {} : { ca: await read('clientAuthorities', clientAuthorities) }),
  };
  const context: SecureContextOptions = { minVersion: 'TLSv1.2', ...pem };
  try {
    requireUsable(pem);
    createSecureContext(context);
  } catch (error) {
    throw failure('BadConfiguration', {
      what: `Cannot use the server certificate: ${(error as Error).message}.`,
      where: [certificate, key, clientAuthorities].filter((file) => file !== undefined).join(', '),
      next: 'All files must be in PEM format, and the key must match the first certificate.',
      cause: error,
    });
  }
  return context;
}

/**
 * Node treats an empty file as absent, so the server would have no key or would trust every public CA. A file is
 * briefly empty while it is being written.
 */
function requireUsable({ cert, key, ca }: { cert: string; key: string; ca?: string }): void {
  const isPair = new X509Certificate(cert).checkPrivateKey(createPrivateKey(key));
  if (!isPair) throw new Error('the key does not match the certificate');
  // oxlint-disable-next-line no-new -- The constructor throws if the file has no certificate.
  if (ca !== undefined) new X509Certificate(ca);
}

async function read(name: string, file: string): Promise<string> {
  return readFile(file, 'utf8').catch((error: unknown) => {
    throw failure('BadConfiguration', {
      what: `Cannot read the \`triggers.${name}\` file: ${(error as Error).message}`,
      next: 'Fix the path in the inventory, or make the file readable for this user.',
      cause: error,
    });
  });
}

/**
 * Reloads the files periodically, because certificates are renewed while the server runs. If they are unusable, such as
 * when only one has been replaced so far, the server keeps its current certificate. Returns a function that stops this.
 */
export function watchCertificate(
  server: Server,
  files: Files,
  { used, everyMs, log }: { used: SecureContextOptions; everyMs: number; log: Logger },
): () => void {
  let inUse = JSON.stringify(used);
  let lastError = '';
  const reload = async () => {
    try {
      const context = await readCertificate(files);
      const found = JSON.stringify(context);
      lastError = '';
      if (found === inUse) return;
      server.setSecureContext(context);
      inUse = found;
      log.info({ certificate: files.certificate }, 'certificate renewed');
    } catch (error) {
      const { message } = error as Error;
      if (message !== lastError) log.error(`${message} The server continues to use its current certificate.`);
      lastError = message;
    }
  };
  const timer = setInterval(() => void reload(), everyMs);
  timer.unref();
  return () => clearInterval(timer);
}
