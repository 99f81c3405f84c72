import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  cannotInstall,
  type Machine,
  missingPackages,
  unsupportedHostReason,
} from '../../../lab/host/requirements.ts';

const fit: Machine = { platform: 'linux', uid: 0, has: () => true };

describe('what a machine lacks for the lab', () => {
  it('is nothing on Linux as root with every command', () => {
    assert.equal(unsupportedHostReason(fit), undefined);
    assert.equal(missingPackages(fit).size, 0);
  });

  it('is Linux, on another system', () => {
    assert.match(
      unsupportedHostReason({ ...fit, platform: 'darwin' }) ?? '',
      /needs Linux.*runs darwin\. Use a Linux machine/,
    );
  });

  it('is Debian, on a Linux without apt-get', () => {
    assert.match(unsupportedHostReason({ ...fit, has: () => false }) ?? '', /needs Debian or Ubuntu/);
  });

  it('is root, for anybody else', () => {
    assert.match(
      unsupportedHostReason({ ...fit, uid: 1000 }) ?? '',
      /needs root.*run the same command as root/,
    );
  });

  it('is the package that brings a missing command, named once for several', () => {
    const bare: Machine = { ...fit, has: (command) => !['ip', 'ssh', 'ssh-keygen'].includes(command) };
    assert.deepEqual([...missingPackages(bare).keys()], ['iproute2', 'openssh-client']);
  });

  it('is reported with the reason where it cannot be installed', () => {
    const bare: Machine = { ...fit, has: (command) => command !== 'ip' };
    assert.match(
      cannotInstall(missingPackages(bare)),
      /^Missing: ip for the nodes' network \(Debian package iproute2\)/,
    );
  });
});
