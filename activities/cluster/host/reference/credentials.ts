import { createPublicKey, type KeyObject, type X509Certificate } from 'node:crypto';
import type { Program } from '../../../../domain/cluster/host/programs.ts';
import { certificatesIn } from '../../../../lib/pem.ts';
import type { KubeadmConfig } from './kubeadm-config.ts';
import type { Settings } from './settings.ts';

/** One entry of `lib/reference/public-parts.sh`. */
export interface Credential {
  path: string;
  sha256: string;
  changedMs: number;
  readBy: Program[];
  certificates: X509Certificate[];
  key: KeyObject | undefined;
  /** Only a kubeconfig that can be loaded has a server and authorities. */
  server: string | undefined;
  authorities: X509Certificate[];
  /** The kubeconfig authenticates with a token or a program. */
  hasOtherUser: boolean;
}

export function parseCredentials(text: string, { files }: Settings): Map<string, Credential> {
  const entries = [...text.matchAll(/^==> (\w+) (\d+) (.+)\n((?:(?!==> ).*\n)*)/gm)];
  return new Map(
    entries.map(([, sha256 = '', seconds, path = '', parts = '']) => {
      const [, trusted = '', own = parts] = /^authority\n(.*?)^(?:client|other)\n(.*)/ms.exec(parts) ?? [];
      const [key] = /-----BEGIN PUBLIC KEY-----.*?-----END PUBLIC KEY-----/s.exec(own) ?? [];
      const credential = {
        path,
        sha256,
        changedMs: Number(seconds) * 1000,
        readBy: files.find((file) => file.path === path)?.readBy ?? [],
        certificates: certificatesIn(own),
        key: key === undefined ? undefined : createPublicKey(key),
        server: /^server (.*)/.exec(parts)?.[1],
        authorities: certificatesIn(trusted),
        hasOtherUser: /^other$/m.test(parts),
      };
      return [path, credential];
    }),
  );
}

/** The names in the API server's current certificate, which a new one must keep. */
export function serverNamesIn(all: Map<string, Credential>, { pki }: KubeadmConfig): string[] {
  const names = all.get(`${pki}/apiserver.crt`)?.certificates[0]?.subjectAltName ?? '';
  return [...names.matchAll(/(?:DNS|IP Address):([\w.:*-]+)/g)].map(([, name = '']) => name);
}

export function matches({ certificates: [certificate] }: Credential, { key }: Credential): boolean {
  return key !== undefined && certificate?.publicKey.equals(key) === true;
}

export function unusable({ sha256 }: Credential, what: string): string {
  return sha256 === 'missing' ? 'is missing' : `is not a valid ${what}`;
}

export function pairProblem(file: Credential, key: Credential): { defect: string } | undefined {
  if (file.certificates.length === 0) return { defect: unusable(file, 'certificate') };
  if (!key.key) return { defect: `has no key: ${key.path} ${unusable(key, 'private key')}` };
  return matches(file, key) ? undefined : { defect: `does not match its key, ${key.path}` };
}
