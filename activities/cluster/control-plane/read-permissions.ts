import {
  bootstrapNamespace,
  bootstrapRequester,
  clientSigner,
} from '../../../domain/cluster/kubelet/names.ts';
import type { Permissions } from '../../../domain/cluster/observation.ts';
import { failure } from '../../common/failure.ts';
import { verbatim } from '../../common/redact.ts';
import type { Kubernetes } from '../../connections/api/kubernetes.ts';

export interface ResourceAttributes {
  group: string;
  resource: string;
  verb: string;
  subresource?: string;
  namespace?: string;
  name?: string;
}

const csrs = { group: 'certificates.k8s.io', resource: 'certificatesigningrequests' };

/** Reads cpr's own username and permissions. These reviews create no objects. */
export async function readPermissions(api: Kubernetes): Promise<Permissions> {
  const [username, mint, file, approve, sign] = await Promise.all([
    readUsername(api),
    canI(api, {
      group: '',
      resource: 'serviceaccounts',
      subresource: 'token',
      verb: 'create',
      namespace: bootstrapNamespace,
      name: bootstrapRequester.split(':').at(-1) ?? '',
    }),
    canI(api, { ...csrs, verb: 'create' }),
    canI(api, { ...csrs, subresource: 'approval', verb: 'update' }),
    canI(api, { group: csrs.group, resource: 'signers', verb: 'approve', name: clientSigner }),
  ]);
  return { username, mintBootstrapToken: mint, fileRequests: file, approveRequests: approve && sign };
}

/** The identity that the API server assigns to cpr's credential. */
export async function readUserInfo(api: Kubernetes): Promise<{ username?: string; groups?: string[] }> {
  const { status } = await api.review<{ status?: { userInfo?: { username?: string; groups?: string[] } } }>(
    '/apis/authentication.k8s.io/v1/selfsubjectreviews',
    { apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview' },
  );
  return status?.userInfo ?? {};
}

async function readUsername(api: Kubernetes): Promise<string> {
  const username = (await readUserInfo(api)).username ?? '';
  if (username === '') throw failure('ApiUnreachable', 'SelfSubjectReview: the response has no username');
  return verbatim(username);
}

export async function canI(api: Kubernetes, resourceAttributes: ResourceAttributes): Promise<boolean> {
  const { status } = await api.review<{ status?: { allowed?: boolean } }>(
    '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews',
    {
      apiVersion: 'authorization.k8s.io/v1',
      kind: 'SelfSubjectAccessReview',
      spec: { resourceAttributes },
    },
  );
  return status?.allowed === true;
}
