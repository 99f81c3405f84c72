import { readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, request as forward } from 'node:https';
import type { AddressInfo } from 'node:net';
import { parse, stringify } from 'yaml';
import type { Lab } from '../../../../lab/lab.ts';
import { apiIntName } from '../../../../lab/settings.ts';
import { SubjectAlternativeNameExtension, X509CertificateGenerator } from '../../../../lib/x509.ts';

/** A proxy for the lab's API that can withhold a response. It forwards the caller's bearer token. */
export interface ApiProxy extends AsyncDisposable {
  /** The text of a kubeconfig that points to the proxy, with the identity from the original kubeconfig. */
  kubeconfig: string;
  /** Withholds the response to the next matching request, after the API server has applied it. */
  holdNext(method: string, path: RegExp): HeldResponse;
}

export interface HeldResponse {
  /** The status of the withheld response, or undefined if there is none yet. */
  status(): number | undefined;
  /** Closes the connection, which loses the response. */
  cut(): void;
}

interface Trap {
  method: string;
  path: RegExp;
  spring(response: ServerResponse, status: number): void;
}

export async function startApiProxy(lab: Lab, kubeconfigFile: string): Promise<ApiProxy> {
  const traps: Trap[] = [];
  const identity = await selfSigned();
  const upstream = new URL(lab.apiUrl);
  const ca = lab.pki.read('kube-apiserver-server-ca.crt');
  const target = { host: upstream.hostname, port: upstream.port, servername: apiIntName(lab.settings), ca };

  const server = createServer(identity, (request, response) => {
    const { method = '', url = '', headers } = request;
    const out = forward({ ...target, agent: false, method, path: url, headers }, (upstreamResponse) => {
      const trap = traps.findIndex((candidate) => candidate.method === method && candidate.path.test(url));
      if (trap < 0) return relay(upstreamResponse, response);
      upstreamResponse.resume();
      traps.splice(trap, 1)[0]?.spring(response, upstreamResponse.statusCode ?? 0);
    });
    out.on('error', () => response.destroy());
    request.pipe(out);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  return {
    kubeconfig: pointedAt(readFileSync(kubeconfigFile, 'utf8'), port, identity.cert),
    holdNext: (method, path) => {
      let held: { response: ServerResponse; status: number } | undefined;
      const spring: Trap['spring'] = (response, status) => {
        held = { response, status };
      };
      traps.push({ method, path, spring });
      return { status: () => held?.status, cut: () => held?.response.destroy() };
    },
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

function relay(upstreamResponse: IncomingMessage, response: ServerResponse): void {
  response.writeHead(upstreamResponse.statusCode ?? 502, upstreamResponse.headers);
  upstreamResponse.pipe(response);
}

function pointedAt(kubeconfig: string, port: number, cert: string): string {
  const config = parse(kubeconfig) as { clusters: { cluster: object }[] };
  for (const entry of config.clusters) {
    entry.cluster = {
      server: `https://127.0.0.1:${port}`,
      'certificate-authority-data': Buffer.from(cert).toString('base64'),
    };
  }
  return stringify(config, { lineWidth: 0 });
}

async function selfSigned(): Promise<{ cert: string; key: string }> {
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
  const keys = await crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const certificate = await X509CertificateGenerator.createSelfSigned({
    name: 'CN=proxy of a test',
    keys,
    signingAlgorithm: algorithm,
    extensions: [new SubjectAlternativeNameExtension([{ type: 'ip', value: '127.0.0.1' }])],
  });
  const key = Buffer.from(await crypto.subtle.exportKey('pkcs8', keys.privateKey)).toString('base64');
  return {
    cert: certificate.toString('pem'),
    key: `-----BEGIN PRIVATE KEY-----\n${key}\n-----END PRIVATE KEY-----\n`,
  };
}
