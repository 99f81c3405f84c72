import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import type { ClientConnectConfig } from '@temporalio/envconfig';
import { ifDefined } from '../../domain/if-defined.ts';

export type TlsSettings = ClientConnectConfig['connectionOptions']['tls'];

/** The result of one TLS handshake with Temporal. No request or API key is sent. */
export interface Handshake {
  /** The server's certificate. Absent if the server does not use TLS or did not respond. */
  server?: X509Certificate;
  /** Node's error code if the certificate is not trusted. */
  distrust?: string;
  /** The Node or OpenSSL error code that closed the connection. */
  ended?: string;
}

const HANDSHAKE_TIMEOUT_MS = 3000;
/** With TLS 1.3, a server rejects a client certificate only after the handshake. */
const REFUSAL_MS = 1000;

export function probeTls(address: string, settings: TlsSettings): Promise<Handshake> {
  const seen: Handshake = {};
  return new Promise((resolve) => {
    let socket: TLSSocket | undefined;
    const end = (ended?: string) => {
      clearTimeout(timer);
      socket?.destroy();
      resolve({ ...seen, ...ifDefined({ ended }) });
    };
    let timer = setTimeout(end, HANDSHAKE_TIMEOUT_MS, 'ETIMEDOUT');
    try {
      socket = connect(optionsFor(address, settings));
    } catch (error) {
      return end(codeOf(error));
    }
    socket.on('error', (error) => end(codeOf(error)));
    socket.on('close', () => end('ECONNRESET'));
    socket.on('data', () => end());
    socket.on('secureConnect', () => {
      const server = socket?.getPeerX509Certificate();
      if (server) seen.server = server;
      // Typed as an Error, but actually an error code.
      const distrust = socket?.authorizationError as unknown as string | undefined;
      if (distrust) seen.distrust = distrust;
      clearTimeout(timer);
      timer = setTimeout(end, REFUSAL_MS);
    });
  });
}

function optionsFor(address: string, settings: TlsSettings): ConnectionOptions {
  const { host, port } = parseAddress(address);
  const tls = typeof settings === 'object' && settings !== null ? settings : {};
  const name = tls.serverNameOverride ?? host;
  const pair = tls.clientCertPair;
  return {
    host,
    port,
    ALPNProtocols: ['h2'],
    // Complete the handshake even with an invalid certificate, to report what is wrong with it.
    rejectUnauthorized: false,
    ...(isIP(name) === 0 ? { servername: name } : {}),
    ...(tls.serverRootCACertificate ? { ca: Buffer.from(tls.serverRootCACertificate) } : {}),
    ...(pair ? { cert: Buffer.from(pair.crt), key: Buffer.from(pair.key) } : {}),
  };
}

export function parseAddress(address: string): { host: string; port: number } {
  const { hostname, port } = new URL(`tcp://${address}`);
  return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port) || 7233 };
}

/** Returns the first certificate in the file, which is the client's own. */
export function clientCertificate(settings: TlsSettings): X509Certificate | undefined {
  const pair = typeof settings === 'object' ? settings?.clientCertPair : undefined;
  return pair && new X509Certificate(Buffer.from(pair.crt));
}

function codeOf(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  return code ?? message;
}
