import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  cannotInstall,
  type Machine,
  missingPackages,
  unsupportedHostReason,
} from '../../../lab/host/requirements.ts';

const supported: Machine = { platform: 'linux', uid: 0, has: () => true, kernelProblem: () => undefined };

describe("the lab's host requirements", () => {
  it('are met on Linux as root with every command installed', () => {
    assert.equal(unsupportedHostReason(supported), undefined);
    assert.equal(missingPackages(supported).size, 0);
  });

  it('include Linux', () => {
    assert.match(
      unsupportedHostReason({ ...supported, platform: 'darwin' }) ?? '',
      /requires Linux.*is darwin\. Use a Linux machine/,
    );
  });

  it('include apt-get', () => {
    assert.match(
      unsupportedHostReason({ ...supported, has: () => false }) ?? '',
      /requires Debian or Ubuntu/,
    );
  });

  it('include root', () => {
    assert.match(
      unsupportedHostReason({ ...supported, uid: 1000 }) ?? '',
      /requires root.*Run the same command as root/,
    );
  });

  it('include the features of the kernel', () => {
    const limited = { ...supported, kernelProblem: () => 'overlayfs cannot be mounted' };
    assert.match(unsupportedHostReason(limited) ?? '', /because overlayfs cannot be mounted\. Use a machine/);
  });

  it('list a missing package once, even if it provides several commands', () => {
    const bare: Machine = { ...supported, has: (command) => !['ip', 'ssh', 'ssh-keygen'].includes(command) };
    assert.deepEqual([...missingPackages(bare).keys()], ['iproute2', 'openssh-client']);
  });

  it('explain why a package is needed if it cannot be installed', () => {
    const bare: Machine = { ...supported, has: (command) => command !== 'ip' };
    assert.match(
      cannotInstall(missingPackages(bare)),
      /^Missing: ip for the nodes' network \(Debian package iproute2\)/,
    );
  });
});
