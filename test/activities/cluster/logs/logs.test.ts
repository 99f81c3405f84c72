import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createErrorLog, recentErrors, recordError } from '../../../../activities/cluster/logs/error-log.ts';
import { exitErrorIn } from '../../../../activities/cluster/logs/exit-error.ts';

const klog = (level: string, text: string, caller = 'run.go:72') =>
  `${level}0304 09:58:00.000000       1 ${caller}] ${text}`;

describe('the error that explains an exit', () => {
  const cases: [name: string, log: string[], error: string | undefined][] = [
    [
      'a klog error before shutdown messages',
      [klog('E', String.raw`"command failed" err="open \"a\": denied"`), klog('I', 'done')],
      'command failed: open "a": denied',
    ],
    [
      'a flag error before the usage text',
      ['flag provided but not defined: -x', ...Array<string>(200).fill('  --flag')],
      'flag provided but not defined: -x',
    ],
    [
      'a panic before its stack trace',
      ['panic: nil map', 'goroutine 1 [running]:', 'main.main()'],
      'panic: nil map',
    ],
    [
      'a zap line that was truncated',
      ['{"level":"fatal","msg":"discovery failed","error":"bad CRC","stacktrace":"go.etc'],
      'discovery failed: bad CRC',
    ],
    [
      'a logrus line',
      ['time="2025-03-04T09:58:00Z" level=fatal msg="validating config: bad key"'],
      'validating config: bad key',
    ],
    ['a shell error', ['/bin/sh: exec: etcd: not found'], '/bin/sh: exec: etcd: not found'],
    [
      'a lost Lease, with its reason',
      [
        klog('E', 'Failed to update lock: timeout', 'leaderelection.go:4'),
        klog('E', '"leaderelection lost"'),
      ],
      'leaderelection lost: Failed to update lock: timeout',
    ],
    [
      'a secret, which is redacted',
      ['Error: dial https://admin:hunter2@kms: refused'],
      'Error: dial https://admin:[redacted]@kms: refused',
    ],
    [
      'not an error from long before the exit',
      [klog('E', 'old'), ...Array<string>(20).fill(klog('I', 'serving'))],
      undefined,
    ],
    [
      'about an object named like a secret',
      ['Error: key "/secrets/db-password": identity failed'],
      'Error: key "/secrets/db-password": identity failed',
    ],
    [
      'about a bearer token',
      ['Error: [invalid bearer token, expired]'],
      'Error: [invalid bearer token, expired]',
    ],
    [
      'the whole of a value that klog wrote on several lines',
      [
        'E0101 13:09:00.000001 7 run.go:72] "command failed" err=<',
        '\tunknown "a"',
        '\tuse b',
        ' > n=1',
        'bye',
      ],
      'command failed: unknown "a" use b n=1',
    ],
    [
      'such a value although the log ends within it',
      ['E0101 13:09:00.000001 7 run.go:72] "command failed" err=<', '\tunknown', '\tlabels'],
      'command failed: unknown labels',
    ],
    [
      'a later line if such a value was filtered out',
      ['E0101 13:09:00.000001 7 run.go:72] "retrying" err=<', 'panic: boom'],
      'panic: boom',
    ],
    [
      'an error with the reasons below it',
      ['Error: yaml: unmarshal errors:', '  line 3: key "a" already set', 'Usage:', '  kubelet [flags]'],
      'Error: yaml: unmarshal errors: line 3: key "a" already set',
    ],
  ];
  for (const [name, log, error] of cases) it(`is ${name}`, () => assert.equal(exitErrorIn(log), error));

  it('keeps the end of a long error', () => {
    assert.match(
      exitErrorIn([`Error: ${'while starting: '.repeat(200)}no such file`]) ?? '',
      /^Error: .{500,590}no such file$/,
    );
  });
});

const errorsAt = (untilSeconds: number, lines: [seconds: number, text: string][]) => {
  const log = createErrorLog('kube-scheduler');
  for (const [seconds, text] of lines) recordError(log, new Date(seconds * 1000).toISOString(), text);
  return recentErrors(log, { fromMs: 10_000, untilMs: untilSeconds * 1000 });
};

describe('the recent errors of a log', () => {
  const retries = [5, 12, 14, 18, 26].map((seconds): [number, string] => [
    seconds,
    klog('E', `attempt at ${seconds}`),
  ]);

  it('keep a slow webhook among the timeouts that it causes', () => {
    const [log, at] = [createErrorLog('kube-apiserver'), new Date(0).toISOString()];
    for (let line = 0; line < 20; line++)
      recordError(log, at, klog('E', 'Handler timeout', `writers.go:${line}`));
    recordError(log, at, klog('W', 'Failed calling webhook, failing open a.test'));
    assert.match(recentErrors(log, { fromMs: 0, untilMs: 1000 })[0]!.message, /a\.test/);
  });

  it('omit the warning that etcd logs for each request of cpr', () => {
    const [log, at] = [createErrorLog('etcd'), new Date(0).toISOString()];
    for (const msg of ['slow fdatasync', 'ignoring common name in gRPC-gateway proxy request'])
      recordError(log, at, JSON.stringify({ level: 'warn', ts: at, caller: `${msg.length}.go:1`, msg }));
    assert.deepEqual(
      recentErrors(log, { fromMs: 0, untilMs: 1000 }).map(({ message }) => message),
      ['slow fdatasync'],
    );
  });

  it('merge the lines of one statement, within the window', () => {
    const errors = errorsAt(30, [...retries, [27, klog('I', 'fine', 'other.go:1')]]);
    assert.deepEqual(
      errors.map(({ message, count }) => [message, count]),
      [['attempt at 26', 4]],
    );
  });

  it('are ongoing until the next retry is overdue', () => {
    assert.deepEqual(
      [42, 43].map((seconds) => errorsAt(seconds, retries)[0]?.ongoing),
      [true, false],
    );
  });

  it('list an error of a known class before newer ones', () => {
    const newer = Array.from({ length: 50 }, (_, line): [number, string] => [
      25,
      klog('W', 'noise', `a.go:${line}`),
    ]);
    const [first] = errorsAt(30, [[20, klog('E', 'error retrieving resource lock: forbidden')], ...newer]);
    assert.match(first?.message ?? '', /resource lock/);
  });
});
