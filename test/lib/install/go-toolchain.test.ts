import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { goProblem, goVersionIn } from '../../../lib/install/go-toolchain.ts';

describe('Go', () => {
  it('is accepted if it is new enough for the module', () => {
    for (const version of ['1.24', '1.24.0', '1.24.11', '1.26.8', '2.0']) {
      assert.equal(goProblem('it', '1.24.0', version), undefined, version);
    }
  });

  it('is rejected if it is too old, with both versions and the fix', () => {
    assert.equal(
      goProblem("the lab's Kubernetes", '1.24.0', '1.19.8'),
      "Go 1.24 or newer is needed to build the lab's Kubernetes; the Go on the PATH is 1.19.8. " +
        'Install it from https://go.dev/dl and put its bin directory on the PATH.',
    );
  });

  it('is reported with the fix if it is missing', () => {
    assert.match(goProblem('it', '1.24.0', undefined) ?? '', /^Go 1\.24 .*none was found/);
  });

  it('has its required version read from go.mod', () => {
    assert.equal(goVersionIn('module lab.test/x\n\ngo 1.24.0\n\ngodebug default=go1.24\n'), '1.24.0');
  });
});
