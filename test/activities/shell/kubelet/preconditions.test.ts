import { hash, X509Certificate } from 'node:crypto';
import { describe, it } from 'node:test';
import { bootstrapRequester } from '../../../../domain/cluster/kubelet/names.ts';
import { certificate, type KeyedCertificate, token } from '../../support/certificates.ts';
import { accept, admins, adminSubject, nodeSubject, pemOf, pki } from '../../support/credentials.ts';
import {
  bootstrapFile,
  fakeNode,
  type FakeNode,
  kubeconfigText,
  nodeServer,
} from '../../support/fakes/node.ts';
import { assertRefused, fakeCommand } from '../../support/refused-script.ts';

const run = 'var/lib/kubelet-recovery/r1';
const bootstrap = 'etc/kubernetes/kubeconfig';
const kubeconfig = 'var/lib/kubelet/kubeconfig';
const current = `${pki}/kubelet-client-current.pem`;
const older = `${pki}/kubelet-client-1.pem`;
const adminFile = `${admins}/lb-int.kubeconfig`;
const key = `${run}/own/key.pem`;

const own = await certificate(nodeSubject);
const foreign = await certificate('O=system:nodes, CN=system:node:other');
const expired = await certificate(nodeSubject, { notAfter: new Date(Date.now() - 60_000) });
const adminPair = await certificate(adminSubject);
const admin = kubeconfigText(nodeServer, { 'client-certificate-data': btoa(adminPair.pem) });
const temporary = bootstrapFile(token({ sub: bootstrapRequester, exp: 4e9 }));

const sum = (text: string | Buffer) => hash('sha256', text);
const keySum = ({ pem }: KeyedCertificate) =>
  sum(new X509Certificate(pem).publicKey.export({ type: 'spki', format: 'pem' }));
const installed = (text: string) => ({ [bootstrap]: text, [`${run}/installed`]: sum(text) });
const lend = `install-admin /${adminFile} ${sum(admin)}`;
const install = `install-certificate ${keySum(own)}`;
const restart = 'restart-kubelet 1 none';
const restartWaiting = 'restart-waiting-kubelet 1 invocation-0';

/** Files to write, or to remove if null. */
type Change = Record<string, string | null> | ((on: FakeNode) => void);
type Case = [command: string, message: RegExp, change: Change, input?: string];

const needBackup = [
  'install-admin a b c d',
  'install-bootstrap a',
  'install-certificate a',
  'issue-kubelet-certificate a b',
  'make-kubelet-key',
  'relink-certificate a b',
  `${restart} none`,
  'withdraw-admin none',
];
const abortable = [
  ...needBackup,
  'keep-kubelet-traces',
  'restart-runtime 1 well',
  'restart-stalled-kubelet 1 well',
];
const mutating = [
  ...abortable,
  restartWaiting,
  'back-up-kubelet',
  'restore-kubelet',
  'conclude-run healed',
  'back-up-certificates',
  'renew-certificates',
  'renew-kubelet',
  'restart-control-plane well',
];
const readOnly = [
  'read-bootstrap',
  'await-certificate client none 0',
  'examine-kubelet',
  'inspect-certificates',
  'check-renewal',
];
const each = (commands: string[], message: RegExp, change: Change) =>
  commands.map((command): Case => [command, message, change]);

const cases: Case[] = [
  ...each([...mutating, ...readOnly, 'probe-controller', 'read-leases'], /is named 'other'/, (on) =>
    on.unit({ Environment: 'KUBELET_NODE_NAME=other' }),
  ),
  ...each(mutating, /has held the lock/, (on) => fakeCommand(on, 'flock', 'exit 1')),
  ...each(abortable, /was aborted/, { [`${run}/aborted`]: '' }),
  ...each(needBackup, /has no backup/, { [`${run}/manifest.sha256`]: null }),
  ...each([`${restart} none`, restartWaiting], /kubelet.service does not exist/, (on) =>
    on.unit({ LoadState: 'not-found' }),
  ),
  ...each(
    ['kubelet', 'runtime', 'stalled-kubelet', 'waiting-kubelet'].map((what) => `restart-${what} ../1 a b`),
    /is not a number/,
    {},
  ),
  ['restart-waiting-kubelet 1 a/b', /valid InvocationID/, {}],

  ...[pemOf(foreign), pemOf(expired), own.pem + foreign.key].map((text): Case => [
    `${restart} certificate`,
    /not contain a valid certificate/,
    { [current]: text },
  ]),
  [`${restart} certificate`, /not contain a valid certificate/, {}],
  [
    `${restart} certificate`,
    /no kubeconfig on/,
    { [current]: pemOf(own), [kubeconfig]: null, [bootstrap]: null },
  ],
  ...Object.entries({
    200: /did not return Node/,
    401: /401 for its own/,
    403: /403 for its own/,
    404: /404 for its own/,
    500: /could not query/,
  }).map(([status, message]): Case => [
    `${restart} certificate`,
    message,
    (on) => [on.write(current, pemOf(own)), fakeCommand(on, 'curl', `printf ${status}`)],
  ]),
  [`${restart} bootstrap`, /does not accept .* does not exist/, { [bootstrap]: null }],
  [`${restart} bootstrap`, /could not query/, { 'fake/http-6443': null, 'fake/api-down': 'down' }],
  [`${restart} other`, /valid kubelet credential/, {}],

  ...each(
    [`/${bootstrap}`, `/${admins}/../a.kubeconfig`].map((file) => `install-admin ${file} a bootstrap b`),
    /not one of the master's/,
    {},
  ),
  [`${lend} elsewhere a`, /valid destination/, {}],
  [`${lend} kubeconfig a`, /changed since approval/, { [adminFile]: 'edited' }],
  [`${lend} bootstrap a`, /its replacement/, { [adminFile]: admin }],
  [`${lend} kubeconfig a`, /does not accept/, { [adminFile]: admin }],
  [
    `${lend} kubeconfig a`,
    /could not query/,
    { [adminFile]: admin, 'fake/http-6443': null, 'fake/api-down': 'down' },
  ],
  ['install-bootstrap a', /no kubeconfig was sent/, {}],
  [
    'install-bootstrap a',
    /its replacement/,
    { [bootstrap]: 'b', [`${run}/bootstrap-kubeconfig`]: 'b' },
    temporary,
  ],
  [
    `install-bootstrap ${sum('a')}`,
    /its replacement/,
    { [bootstrap]: 'b', [`${run}/bootstrap-kubeconfig`]: 'a' },
    temporary,
  ],

  [install, /no longer exists/, {}, own.pem],
  [install, /not for the approved key/, { [key]: own.key }, foreign.pem],
  [`install-certificate ${keySum(foreign)}`, /wrong subject/, { [key]: foreign.key }, foreign.pem],
  [install, /does not match the certificate/, { [key]: foreign.key }, own.pem],
  [install, /does not accept/, { [key]: own.key, 'fake/accepted-certificates': '' }, own.pem],
  ...[install, `relink-certificate /${current} ${sum(pemOf(own))}`].map((command): Case => [
    command,
    /already exists/,
    (on) => {
      apply(on, { [key]: own.key, [older]: 'other', [current]: pemOf(own) });
      fakeCommand(on, 'date', 'echo 1');
    },
    own.pem,
  ]),
  [`relink-certificate /${bootstrap} a`, /not a kubelet client certificate/, {}],
  [`relink-certificate /${older} a`, /changed since approval/, { [older]: pemOf(own) }],
  [`relink-certificate /${older} ${sum(pemOf(foreign))}`, /not contain a valid/, { [older]: pemOf(foreign) }],

  ['withdraw-admin none', /could not regenerate/, { [kubeconfig]: admin, [bootstrap]: 'damaged' }],
  ['withdraw-admin none', /also contains a cluster-admin/, { [kubeconfig]: admin, [bootstrap]: admin }],
  ['withdraw-admin bootstrap', /does not accept/, { [kubeconfig]: admin }],
  ['withdraw-admin bootstrap', /does not accept/, { [older]: pemOf(adminPair) }],
  ['restore-kubelet', /does not match its manifest/, { [`${run}/absent`]: 'edited' }],
  [
    'restore-kubelet',
    /previously contained a cluster-admin/,
    { ...installed(temporary), [`${run}/not-copied`]: 'bootstrap-kubeconfig' },
  ],
  ['conclude-run healed', /temporary credential is still/, installed(temporary)],
  ['conclude-run healed', /still contains a cluster-admin/, installed(admin)],
  ['conclude-run other', /run outcome/, {}],

  ...each(['read-bootstrap /etc/other', `read-bootstrap /${admins}/../a.kubeconfig`], /valid source/, {}),
  ['read-bootstrap', /cannot read the server/, { [kubeconfig]: null }],
  ['read-bootstrap', /cannot be read/, { [kubeconfig]: 'damaged' }],
  ['read-bootstrap', /specifies no CA/, { [kubeconfig]: temporary.replace(/.*authority-data.*\n/, '') }],
];

function apply(on: FakeNode, change: Change): void {
  if (typeof change === 'function') change(on);
  else
    for (const [file, text] of Object.entries(change)) {
      if (text === null) on.remove(file);
      else on.write(file, text);
    }
}

describe('the kubelet and certificate scripts refuse, and change nothing', { concurrency: 4 }, () => {
  for (const [index, [command, message, change, input]] of cases.entries())
    it(`${index + 1}. ${command.split(' ')[0]}: ${message.source}`, async (t) => {
      const on = fakeNode(t);
      apply(on, { [`${run}/absent`]: '', [`${run}/manifest.sha256`]: `${sum('')}  absent\n` });
      accept(on, own, foreign, expired);
      apply(on, change);
      await assertRefused(on, command, message, input);
    });
});
