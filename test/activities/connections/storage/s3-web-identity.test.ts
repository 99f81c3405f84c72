import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempDisposable, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { devNull, tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { s3Store } from '../../../../activities/connections/storage/s3.ts';

const ROLE = 'arn:aws:iam::111122223333:role/cpr-backups';
const REJECTIONS: Record<string, number> = { InvalidIdentityToken: 400, AccessDenied: 403 };

/** STS and S3 on loopback, and the variables that EKS gives a pod. STS rejects a token that is the name of an error. */
async function startPod() {
  const stack = new AsyncDisposableStack();
  const tokenFile = join(stack.use(await mkdtempDisposable(join(tmpdir(), 'cpr-irsa-'))).path, 'token');
  const sessions: unknown[] = [];
  const server = createServer((request, response) => {
    if (request.method === 'POST') {
      return void text(request).then((body) => {
        const [status, xml] = assumeRole(new URLSearchParams(body));
        return response.writeHead(status).end(xml);
      });
    }
    sessions.push(request.headers['x-amz-security-token']);
    return void response.end('<ListBucketResult></ListBucketResult>');
  });
  await once(stack.use(server).listen(0, '127.0.0.1'), 'listening');
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  stack.adopt(process.env, (before) => void (process.env = before));
  process.env = {
    AWS_ROLE_ARN: ROLE,
    AWS_WEB_IDENTITY_TOKEN_FILE: tokenFile,
    // These keep the SDK from the user's credentials, and from every other server.
    AWS_ENDPOINT_URL: endpoint,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: devNull,
    AWS_SHARED_CREDENTIALS_FILE: devNull,
  };
  async function listWith(token: string | undefined): Promise<void> {
    await (token === undefined ? rm(tokenFile, { force: true }) : writeFile(tokenFile, token));
    using store = s3Store({ bucket: 'backups', prefix: '', endpoint });
    await store.list('');
  }
  return Object.assign(stack, { sessions, listWith });
}

function assumeRole(form: URLSearchParams): [number, string] {
  const token = form.get('WebIdentityToken') ?? '';
  const status = REJECTIONS[token];
  if (status)
    return [
      status,
      `<ErrorResponse><Error><Code>${token}</Code><Message>no</Message></Error></ErrorResponse>`,
    ];
  return [
    200,
    `<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
      <AccessKeyId>key</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
      <SessionToken>${form.get('RoleArn')} for ${token}</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
    </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`,
  ];
}

test("a bucket without a credentials file uses the service account's role and its current token", async () => {
  await using pod = await startPod();
  await pod.listWith('first');
  await pod.listWith('rotated');
  assert.deepEqual(pod.sessions, [`${ROLE} for first`, `${ROLE} for rotated`]);
});

test('a role that cannot be assumed is named, and is not reported as an outage of S3', async () => {
  await using pod = await startPod();
  for (const token of [...Object.keys(REJECTIONS), undefined]) {
    const message = new RegExp(`${ROLE}.*${token ?? 'ENOENT'}`);
    await assert.rejects(pod.listWith(token), { kind: 'denied', message });
  }
  assert.deepEqual(pod.sessions, []);
});
