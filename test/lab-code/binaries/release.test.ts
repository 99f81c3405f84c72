import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { kubernetesVersion } from '../../../lab/binaries/ensure.ts';
import { releaseArchive } from '../../../lab/binaries/release.ts';

describe("the lab's Kubernetes release", async () => {
  const version = await kubernetesVersion();

  it('has a checksum for both architectures', () => {
    for (const processor of ['x64', 'arm64'])
      assert.match(releaseArchive(version, {}, processor).digest, /^sha512:[0-9a-f]{128}$/);
  });

  it('is downloaded from the official URL, or from CPR_KUBERNETES_MIRROR', () => {
    const name = `${version}/kubernetes-server-linux-amd64.tar.gz`;
    assert.equal(releaseArchive(version, {}, 'x64').url, `https://dl.k8s.io/${name}`);
    const env = { CPR_KUBERNETES_MIRROR: 'http://mirror.test/kubernetes/' };
    assert.equal(releaseArchive(version, env, 'x64').url, `http://mirror.test/kubernetes/${name}`);
  });

  it('is rejected if its checksum is unknown or the mirror is invalid', () => {
    assert.throws(
      () => releaseArchive(version, {}, 'riscv64'),
      /for riscv64: no checksum is known\. Build it with --build/,
    );
    assert.throws(
      () => releaseArchive('v1.99.0', {}, 'x64'),
      /Kubernetes v1\.99\.0 for x64: no checksum is known/,
    );
    const env = { CPR_KUBERNETES_MIRROR: 'mirror.test' };
    assert.throws(() => releaseArchive(version, env, 'x64'), /CPR_KUBERNETES_MIRROR: expected a URL/);
  });
});
