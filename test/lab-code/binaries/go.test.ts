import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { versionVariables } from '../../../lab/binaries/ensure.ts';
import {
  buildFlags,
  compiledPackage,
  compileProgress,
  downloadedModule,
  networkErrorOf,
  requiredVersion,
  spaceFor,
} from '../../../lib/install/go.ts';

describe('the output of go build -v', () => {
  it('yields the package name from a package line', () => {
    for (const line of [
      'runtime',
      'internal/goarch',
      'k8s.io/api/core/v1',
      'gopkg.in/yaml.v3',
      'a.b/c~d/e+f',
    ]) {
      assert.equal(compiledPackage(line), line);
    }
  });

  it('yields no package name from other lines', () => {
    for (const line of ['', 'go: downloading k8s.io/api v0.34.4', '# k8s.io/api', 'x.go:3:1: undefined: y']) {
      assert.equal(compiledPackage(line), undefined, line);
    }
  });

  it('yields the name of a downloaded module', () => {
    assert.equal(downloadedModule('go: downloading k8s.io/api v0.34.4'), 'k8s.io/api v0.34.4');
    assert.equal(downloadedModule('k8s.io/api'), undefined);
  });
});

describe('a network failure during a build', () => {
  it('is distinguished from a compile error', () => {
    const offline = new Error(
      'go list … exited with code 1\ngo: downloading a.test/b v1\na.test/b@v1: Get "https://proxy.test/a.test/b/@v/v1.zip": dial tcp: lookup proxy.test: no such host',
    );
    assert.equal(networkErrorOf(offline), 'dial tcp: lookup proxy.test: no such host');
    assert.equal(
      networkErrorOf(new Error('go build … exited with code 1\nx.go:3:1: undefined: y')),
      undefined,
    );
  });
});

describe('build progress', () => {
  it('shows the current package and the total', () => {
    assert.equal(compileProgress(811, 1947), 'compiling package 812 of 1947');
  });

  it('shows "linking" after the last package', () => {
    assert.equal(compileProgress(1947, 1947), 'linking');
  });
});

describe('a build', () => {
  it('uses the pinned module versions and does not modify module files', () => {
    assert.deepEqual(buildFlags({ 'k8s.io/x.gitVersion': 'v1.34.4' }), [
      '-mod=readonly',
      '-buildvcs=false',
      '-trimpath',
      '-gcflags=all=-l -dwarf=false',
      '-ldflags',
      '-s -w -X k8s.io/x.gitVersion=v1.34.4',
    ]);
  });

  it('of a Kubernetes binary sets the version that `--version` and client-go report', () => {
    const variables = versionVariables('v1.34.4');
    assert.equal(variables['k8s.io/component-base/version.gitVersion'], 'v1.34.4');
    assert.equal(variables['k8s.io/client-go/pkg/version.gitMajor'], '1');
    assert.equal(variables['k8s.io/client-go/pkg/version.gitMinor'], '34');
  });

  it('needs gigabytes from scratch, but only space for the binary if all packages are cached', () => {
    assert.ok(spaceFor(1947, 5) > 2e9);
    assert.ok(spaceFor(0, 1) < 3e8);
  });
});

describe('the version that a go.mod requires', () => {
  const goMod = 'require k8s.io/kubernetes v1.34.4\n\nrequire (\n\tk8s.io/cri-api v0.34.4 // indirect\n)\n';

  it('is found in single-line and block requirements', () => {
    assert.equal(requiredVersion(goMod, 'k8s.io/kubernetes'), 'v1.34.4');
    assert.equal(requiredVersion(goMod, 'k8s.io/cri-api'), 'v0.34.4');
  });

  it('is an error if the module is not required', () => {
    assert.throws(() => requiredVersion(goMod, 'k8s.io/cri'), /does not require k8s\.io\/cri/);
  });
});
