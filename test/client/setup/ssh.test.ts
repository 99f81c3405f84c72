import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fingerprint, hostKeysIn } from '../../../activities/connections/node/host-key.ts';
import { hopsIn, settingsIn, sshConfigText } from '../../../client/setup/files/ssh-config.ts';

const settings = { identity: '/etc/cpr/100% ours/id', jump: 'core@bastion.example:2222' };

test('the SSH configuration lists each master and preserves the setup options', () => {
  const text = sshConfigText('prod', ['cp-a', 'cp-b'], {
    ...settings,
    knownHosts: '/etc/cpr/prod.known_hosts',
  });
  assert.match(text, /^Host cp-a\n {2}HostKeyAlias cp-a$/m);
  assert.match(text, /^Host cp-a cp-b\n {2}ProxyJump core@bastion\.example:2222$/m);
  assert.match(text, /IdentityFile "\/etc\/cpr\/100%% ours\/id"/);
  assert.deepEqual(settingsIn(text), settings);
});

test('no settings are read from a configuration that setup did not write', () => {
  assert.deepEqual(settingsIn('Host *\n  IdentityFile "/home/anna/id"\n'), {});
});

test('jump hosts must be hosts, never ssh options', () => {
  assert.deepEqual(hopsIn('a,core@b:2222,[fd00::1]:22'), [
    { host: 'a', port: '22' },
    { host: 'b', port: '2222' },
    { host: 'fd00::1', port: '22' },
  ]);
  for (const jump of ['-oProxyCommand=id', 'a b', 'a\nLocalCommand id', 'a,,b', 'a:b'])
    assert.throws(() => hopsIn(jump), { kind: 'refused', message: /jump host/ }, jump);
});

test('a fingerprint matches the output of ssh-keygen -l', () => {
  const line =
    'cp-a,10.0.0.1 ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl github';
  const keys = hostKeysIn(`# comment\n${line}\n@revoked x ssh-rsa AAAA\n`);
  assert.deepEqual(
    keys.map(({ name }) => name),
    ['cp-a', '10.0.0.1'],
  );
  assert.deepEqual(
    keys.map((key) => fingerprint(key)),
    Array(2).fill('ED25519 SHA256:+DiY3wvvV6TuJJhbpZisF/zLDA0zPMSvHdkr4UvCOqU'),
  );
});
