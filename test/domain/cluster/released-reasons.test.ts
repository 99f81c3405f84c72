import assert from 'node:assert/strict';
import { it } from 'node:test';
import { hasTimedOut } from '../../../domain/cluster/cost.ts';
import { classificationOf, failedWith, unknown } from '../../../domain/cluster/reading.ts';

const ssh = 'master-1 is unreachable via ssh: exit code 255:';
const noRoute = `${ssh} ssh: connect to host 10.0.0.12 port 22: No route to host`;

it('a reading that 0.4.0 stored gets the reason that its message stands for', () => {
  const expected = {
    [noRoute]: { reason: 'NoResponse' },
    [`${noRoute}; at 10.0.0.22: a different machine responded`]: {},
    [`${ssh} Connection timed out during banner exchange`]: {},
    [`${ssh} Host key verification failed.`]: { reason: 'HostKeyUnknown' },
    'it was reset or reinstalled': { reason: 'MachineBlank' },
    "master-1: observe-kubelet: the machine at this address is named 'a', not 'master-1'": {
      reason: 'WrongNodeName',
      found: 'a',
    },
    'master-1: observe-kubelet: this node runs k3s, which cpr does not support': {
      reason: 'OtherPlatform',
      found: 'k3s',
    },
    'GET /version: 401 Unauthorized': { reason: 'Unauthorized' },
    'GET /api/v1/nodes/master-1: 404 nodes "master-1" not found': { reason: 'ObjectNotFound' },
    'this platform has none': { reason: 'NotOnPlatform' },
    'master-1: the diagnosis timed out': { reason: 'TimedOut' },
  };
  for (const [why, classification] of Object.entries(expected))
    assert.deepEqual(classificationOf(unknown(why, '')), classification, why);
});

it('the message is ignored if the reading has a reason', () => {
  assert.ok(
    !failedWith(unknown(noRoute, '', 'NodeUnreachable', { reason: 'ConnectionFailed' }), 'NoResponse'),
  );
});

it('a result that 0.4.0 stored has timed out only if that was the limit', () => {
  const cost = { apiCalls: 1, bytes: 1, milliseconds: 1 };
  assert.ok(hasTimedOut({ ...cost, cutShort: 'the diagnosis timed out' }));
  assert.ok(!hasTimedOut({ ...cost, cutShort: 'the limit of 100 API calls was reached' }));
});
