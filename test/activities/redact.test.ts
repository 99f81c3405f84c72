import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { redact, verbatim } from '../../activities/common/redact.ts';
import { certificate, token } from './support/certificates.ts';

describe('redact', () => {
  const jwt = token({ sub: 'x', exp: 5 });
  const cases: [string, string, string][] = [
    ['keeps plain text', 'connection refused', 'connection refused'],
    ['removes a token', `invalid ${jwt} here`, 'invalid [redacted] here'],
    ['removes a truncated token', `invalid ${jwt.slice(0, 40)}`, 'invalid [redacted]'],
    ['removes a bearer token', 'Authorization: Bearer abc.def', 'Authorization: [redacted]'],
    ['removes a bootstrap token', 'token abcdef.0123456789abcdef', 'token [redacted]'],
    ['removes a kubeconfig token field', 'user: {token: hunter2, x: y}', 'user: {token: [redacted], x: y}'],
    ['keeps the status of a request to a token path', 'POST cpr/token: 403 no', 'POST cpr/token: 403 no'],
    ['removes a long opaque string', `body ${'QUJD'.repeat(100)}`, 'body [redacted]'],
    ['strips colors', '\u001b[31mred\u001b[0m', 'red'],
    ['strips a terminal title sequence', '\u001b]0;owned\u0007x', 'x'],
    ['joins lines', 'one\ntwo\r\nthree', 'one two three'],
    ['strips a right-to-left override', 'a\u202eb', 'a b'],
    ['keeps an empty string', '', ''],
  ];
  for (const [name, text, shown] of cases) {
    it(name, () => assert.equal(redact(text), shown));
  }

  it('removes a private key', async () => {
    const { key } = await certificate('CN=x');
    assert.equal(redact(`before ${key} after`), 'before [redacted] after');
    assert.equal(redact(key.slice(0, 90)), '[redacted]');
  });

  it('truncates to the limit', () => {
    assert.equal(redact('word '.repeat(1000), 50).length, 50);
  });

  it('handles a megabyte of adversarial input quickly', () => {
    for (const nonsense of [
      'eyJ'.repeat(400_000),
      'token='.repeat(200_000),
      '-----BEGIN PRIVATE KEY'.repeat(50_000),
    ]) {
      assert.ok(redact(nonsense).length <= 400);
    }
  });
});

describe('verbatim', () => {
  for (const text of [
    'system:node:master-1 ',
    ' system:node:master-1',
    'system:node:master-1\u0000',
    'system:node:master-1\n',
    'system:\u200bnode:master-1',
  ]) {
    it(`never normalizes a lookalike: ${JSON.stringify(text)}`, () => {
      assert.notEqual(verbatim(text), 'system:node:master-1');
    });
  }
  for (const text of [
    'system:node:master-1',
    'system:node:master.openshiftcluster',
    'https://token:6443',
    `system:node:${'a'.repeat(240)}`,
  ]) {
    it(`keeps ordinary text: ${text.slice(0, 40)}`, () => assert.equal(verbatim(text), text));
  }
  it('still removes secrets', () => {
    assert.doesNotMatch(verbatim('eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJ4In0.c2ln'), /c2ln/);
    assert.doesNotMatch(verbatim('-----BEGIN PRIVATE KEY-----\nMIIE'), /MIIE/);
  });
});
